using System.Numerics;
using Cairn.Cluster.Questions;
using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Layout;
using Xunit;

namespace Cairn.UnitTests.Objects.Safety;

/// <remarks>
/// Method: the margins of small layouts are compared with a search through all failures, which asks the quorums of the
/// commit protocol. Not checked: moving positions.
/// </remarks>
public sealed class SafetyModelTests
{
    [Fact]
    public void Margins_in_every_stage_equal_those_found_by_trying_every_failure()
    {
        SimRandom random = new(1);
        for (int run = 0; run < 80; run++)
        {
            StoreLayout layout = CreateLayout(random);
            StorePlacement placement = Place(layout);
            bool[] isUp = [.. layout.Drives.Select(_ => random.Chance(0.93))];
            StoreSafety safety = Compute(placement, isUp, isComplete: true);

            Assert.Equal(Search(placement, isUp, CanRead), safety.Reads);
            Assert.Equal(Search(placement, isUp, CanWrite), safety.Writes);
            Assert.Equal(Search(placement, isUp, CanDelete), safety.Deletes);
            Assert.Equal(
                (safety.Reads is not null, safety.Writes is not null), (safety.Quorum.CanRead, safety.Quorum.CanWrite));
            Assert.Equal(safety.Reads?.Drives ?? -1, Math.Max(-1, safety.Quorum.ReadTolerance));
            foreach (MarginOfZone zone in safety.Zones)
            {
                bool[] rest = [.. isUp.Select((up, drive) => up && layout.Drives[drive].Zone != zone.Zone)];
                Assert.Equal(Holds(placement, rest, CanRead), zone.ReadsSurvive);
                Assert.Equal(Holds(placement, rest, CanWrite), zone.WritesSurvive);
            }
        }
    }

    [Fact]
    public void Margin_of_reads_is_never_too_large_whichever_writes_the_drives_have_missed()
    {
        SimRandom random = new(2);
        int claims = 0;
        for (int run = 0; run < 40; run++)
        {
            StorePlacement placement = Place(CreateLayout(random));
            bool[] isUp = [.. placement.Drives.Select(_ => true)];
            Margin? claimed = Compute(placement, isUp, isComplete: false).Reads;
            Assert.Equal(claimed, Margin.Min(claimed, Search(placement, isUp, CanReadAnyChosenValue)));
            claims += claimed?.Drives > 0 ? 1 : 0;
        }

        Assert.NotEqual(0, claims);
    }

    [Fact]
    public void Drives_on_one_disk_count_as_one()
    {
        SimRandom random = new(3);
        for (int run = 0; run < 20; run++)
        {
            // Each zone is one disk, so the search through the zones gives the expected margin.
            StorePlacement placement = Place(CreateLayout(random));
            StoreSpace space = new()
            {
                Drives = placement.Layout.Drives.ToDictionary(
                    drive => drive.Id,
                    drive => new DriveSpace(1, 1) { Location = new DriveLocation("", "", "", [drive.Zone]) }),
            };
            bool[] isUp = [.. placement.Drives.Select(_ => true)];
            Margin separate = Search(placement, isUp, CanRead)!.Value;
            StoreSafety safety = Compute(placement, isUp, isComplete: true, space);
            Assert.Equal(separate with { Drives = separate.Zones }, safety.Reads);
            Assert.Equal(separate.Drives, safety.SpareShards);
        }
    }

    [Fact]
    public void Four_shards_on_each_of_four_nodes_survive_four_drives_or_one_node()
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(PlannedLayouts.NewDrives("n", 4, 4), new CodeChoice(16, 4, 2));
        StoreSafety safety = Compute(Place(layout), [.. layout.Drives.Select(_ => true)], isComplete: true);
        Assert.Equal((new Margin(4, 1, 0), new Margin(4, 1, 0)), (safety.Reads, safety.Writes));
        Assert.Equal(new Margin(2, 0, 0), safety.ReducedReads);
        Assert.Empty(safety.Zones);
    }

    [Fact]
    public void Zone_with_two_of_four_shards_is_needed_for_writes_but_not_for_reads()
    {
        MarginsOfLayout margins =
            MarginsOfLayout.ComputePresent(SafetyLayouts.Create(4, 2, "n1/a", "n2/a", "n3/b", "n4/c"));
        Assert.Equal([new("a", true, false), new("b", true, true), new("c", true, true)], margins.Zones);
    }

    [Fact]
    public void Target_of_a_change_has_the_margins_of_the_new_code()
    {
        StoreLayout layout = SafetyLayouts.Create(4, 2, "n", "n", "n", "n").From(new(1, 0), CodeChangeStage.Joint);
        Assert.Equal(0, MarginsOfLayout.ComputePresent(layout).Reads.Drives);
        Assert.Equal(2, MarginsOfLayout.ComputeTarget(layout).Reads.Drives);
    }

    [Theory]
    [InlineData(100, 100, 102, "")]
    [InlineData(100, 200, 200, "a")]
    [InlineData(200, 100, 101, "bc")]
    [InlineData(100, 200, 0, "")]
    public void Zones_that_fill_up_first_limit_the_capacity(long a, long b, long c, string expected)
    {
        Dictionary<string, long?> sizes = new() { ["a"] = a, ["b"] = b, ["c"] = c == 0 ? null : c };
        StoreLayout layout = SafetyLayouts.Create(3, 1, "n1/a", "n2/b", "n3/c");
        Assert.Equal(expected, string.Concat(ZoneCapacity.FindPresentLimits(layout, drive => sizes[drive.Zone])));
    }

    private static StoreLayout CreateLayout(SimRandom random)
    {
        int width = random.Between(1, 7);
        string[] drives =
        [
            .. Enumerable.Range(0, random.Between(width, 7)).Select(_ => random.Next(5))
                .Select(node => $"n{node}/z{node % 3}"),
        ];
        StoreLayout layout = SafetyLayouts.Create(width, random.Next((width / 2) + 1), drives);
        int oldWidth = 1 + random.Next(width);
        int oldParity = random.Chance(0.5) ? oldWidth / 2 : random.Next((oldWidth / 2) + 1);
        int stage = random.Next(4);
        ErasureCode old = new((byte)(oldWidth - oldParity), (byte)oldParity);
        return stage == 0 ? layout : layout.From(old, (CodeChangeStage)stage);
    }

    // The model uses nothing of a drive but its number.
    private static StorePlacement Place(StoreLayout layout) =>
        new(layout, [.. layout.Drives.Select((drive, number) => new DriveHandle(number, drive.Id, null!, null!))]);

    private static StoreSafety Compute(StorePlacement placement, bool[] isUp, bool isComplete, StoreSpace? space = null)
    {
        Dictionary<string, DriveView> drives = placement.Drives.ToDictionary(
            drive => drive.Id.ToString(),
            drive => new DriveView(isUp[drive.Index], isUp[drive.Index], IsFull: false) { IsComplete = isComplete });
        NodeView view = new(drives, [], HasDamage: false, HasAbandonedWrites: false);
        IEnumerable<string> nodes = placement.Layout.Drives.Select(drive => drive.Node).Distinct();
        NodeAnswers<NodeView> answers = new([.. nodes.Select(node => (node, view))], []);
        return SafetyModel.Compute(placement, answers, space ?? new StoreSpace());
    }

    private static ErasureCode[] GetStoredCodes(StoreLayout layout) => layout.CodeChange switch
    {
        null => [layout.Standard],
        { Stage: CodeChangeStage.Announced } change => [change.OldStandard],
        var change => [change.OldStandard, layout.Standard],
    };

    private static bool CanRead(Partition partition, PositionSet up) => partition.Quorums.CanRead(up)
        && GetStoredCodes(partition.Layout).All(code => (up & PositionSet.First(code.Total)).Count >= code.DataShards);

    private static bool CanDelete(Partition partition, PositionSet up) =>
        CanRead(partition, up) && partition.Quorums.CanWrite(up);

    private static bool CanWrite(Partition partition, PositionSet up)
    {
        ErasureCode code = partition.Layout.FindWriteCode(StorageClasses.Standard)!.Value;
        return CanRead(partition, up)
            && partition.Quorums.CanWrite(up & PositionSet.First(code.Total), partition.Layout.LeastHolders);
    }

    // A value may have been chosen in any earlier stage, and those all use the older rule.
    private static bool CanReadAnyChosenValue(Partition partition, PositionSet up)
    {
        Quorums older = new([partition.Quorums.Rules[0]]);
        return partition.Quorums.CanRead(up) && GetStoredCodes(partition.Layout).All(code =>
            Enumerable.Range(0, 1 << code.Total).Select(bits => new PositionSet((uint)bits))
                .Where(holders => older.CanWrite(holders, code.DataShards))
                .All(holders => (holders & up).Count >= code.DataShards));
    }

    // The later partitions repeat the first ones.
    private static bool Holds(StorePlacement placement, bool[] isUp, Func<Partition, PositionSet, bool> works) =>
        placement.Partitions.Take(isUp.Length)
            .All(partition => works(partition, partition.Find(replica => isUp[replica.Members[0].Drive.Index])));

    private static Margin? Search(StorePlacement placement, bool[] isUp, Func<Partition, PositionSet, bool> works)
    {
        return Holds(placement, isUp, works)
            ? new Margin(
                CountSpare(drive => drive.Id.ToString()),
                CountSpare(drive => drive.Node),
                CountSpare(drive => drive.Zone))
            : null;

        int CountSpare(Func<LayoutDrive, string> unitOf)
        {
            List<string> units = [.. placement.Layout.Drives.Select(unitOf).Distinct()];
            int[] bits = [.. placement.Layout.Drives.Select(drive => 1 << units.IndexOf(unitOf(drive)))];
            return Enumerable.Range(0, 1 << units.Count)
                .Where(failed =>
                    !Holds(placement, [.. isUp.Select((up, drive) => up && (bits[drive] & failed) == 0)], works))
                .Min(failed => BitOperations.PopCount((uint)failed)) - 1;
        }
    }
}
