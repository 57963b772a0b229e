using Cairn.Objects.Layout;
using Xunit;
using static Cairn.UnitTests.Objects.Layout.PlannedLayouts;

namespace Cairn.UnitTests.Objects.Layout;

/// <summary>
/// Plans that change the erasure code are as fair and as well spread as a first layout, and move little.
/// </summary>
[Trait("suite", "slow")]
public sealed class CodePlanTests
{
    private const int Samples = 24;

    [Fact]
    public void Four_nodes_of_four_drives_get_four_shards_each_without_a_move()
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 4, 4));
        LayoutPlan plan = ChangePlanner.Plan(layout, new LayoutChange { Code = new CodeChoice(16, 4, 2) });
        Assert.Empty(plan.Moves);
        Assert.False(plan.Layout.IsMoving);
        Assert.Equal(new ErasureCode(2, 2), plan.Layout.CodeChange!.OldStandard);
        Assert.All(
            FinalRows(plan.Layout), row => Assert.Equal([4, 4, 4, 4], Shape(plan.Layout, row, drive => drive.Node)));
    }

    [Theory]
    [InlineData(1, 1, 3, 1, 4, 0)]
    [InlineData(1, 4, 3, 4, 4, 3 * 1024)]
    [InlineData(3, 2, 5, 2, 8, 3 * 1024)]
    [InlineData(4, 1, 4, 1, 8, 0)]
    [InlineData(4, 1, 12, 1, 8, 2 * 1024)]
    public void Growth_moves_only_the_positions_that_must_move(
        int nodes, int drives, int addedNodes, int addedDrives, int width, int moves)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", nodes, drives));
        LayoutChange change =
            new() { Added = NewDrives("b", addedNodes, addedDrives), Code = new(width, (width / 2) - 1, 1) };
        LayoutPlan plan = ChangePlanner.Plan(layout, change);
        Assert.Equal(moves, plan.Moves.Count);
        AssertSound(layout, plan, "");
    }

    [Fact]
    public void Random_changes_end_as_well_as_a_first_layout()
    {
        for (int seed = 0; seed < Samples; seed++)
        {
            var random = new Random(seed);
            int zones = random.Next(2) * random.Next(2, 4);
            StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", random.Next(1, 7), random.Next(1, 4), zones));
            LayoutDrive[] added = NewDrives("b", random.Next(1, 7), random.Next(1, 5), zones);
            int drained = random.Next(3) == 0 ? 1 : 0;
            int width = random.Next(layout.Width, Math.Min(16, layout.Drives.Count + added.Length - drained) + 1);
            LayoutChange change = new()
            {
                Added = added,
                Drained = [.. layout.Drives.Take(drained).Select(drive => drive.Id)],
                Code = new CodeChoice(width, width / 2, 0),
            };
            AssertSound(layout, ChangePlanner.Plan(layout, change), $"seed {seed}");
        }
    }

    [Fact]
    public void Drives_can_be_added_and_drained_during_a_change_but_the_code_cannot_change_again()
    {
        StoreLayout first = LayoutPlanner.PlanFirst(NewDrives("a", 4, 1));
        CodeChoice code = new(8, 4, 2);
        StoreLayout layout =
            ChangePlanner.Plan(first, new LayoutChange { Added = NewDrives("b", 4, 1), Code = code }).Layout;
        LayoutChange swap = new() { Added = NewDrives("c", 1, 1), Drained = [layout.Drives[5].Id] };
        LayoutPlan plan = ChangePlanner.Plan(layout, swap with { Code = code });
        Assert.Equal(layout.CodeChange, plan.Layout.CodeChange);
        Assert.Equal(StoreLayout.PartitionCount, plan.Moves.Count);
        Assert.Equal(LayoutDuty.Left, Finish(plan.Layout).Drives[5].Duty);
        AssertRefused(layout, swap with { Code = new CodeChoice(8, 2, 1) }, "another layout change is in progress");
    }

    [Theory]
    [InlineData(2, 1, "cannot be reduced")]
    [InlineData(8, 4, "needs 8 drives, but the store would have 6")]
    [InlineData(18, 4, "at most 16")]
    [InlineData(6, 4, "at most 3 parity shards")]
    public void Code_that_does_not_fit_is_refused(int width, int parity, string reason)
    {
        LayoutChange change = new() { Added = NewDrives("b", 2, 1), Code = new CodeChoice(width, parity, 1) };
        AssertRefused(LayoutPlanner.PlanFirst(NewDrives("a", 4, 1)), change, reason);
    }

    private static void AssertRefused(StoreLayout layout, LayoutChange change, string reason)
    {
        ArgumentException refusal = Assert.Throws<ArgumentException>(() => ChangePlanner.Plan(layout, change));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static void AssertSound(StoreLayout before, LayoutPlan plan, string what)
    {
        StoreLayout after = plan.Layout;
        LayoutDrive[] active = [.. after.Drives.Where(drive => drive.Duty == LayoutDuty.Active)];
        StoreLayout fresh = LayoutPlanner.PlanFirst(active, CodeChoice.Of(after));
        ushort[][] rows = FinalRows(after);
        (int, int) freshSpread = FinalRows(fresh).Max(row => Spread(fresh, row));
        for (int partition = 0; partition < rows.Length; partition++)
        {
            ushort[] old = before.DrivesOf(partition).ToArray();
            ushort[] row = rows[partition];
            Assert.Equal(after.Width, row.Distinct().Count(drive => after.Drives[drive].Duty == LayoutDuty.Active));
            Assert.True(old.Index().All(held => !row.Contains(held.Item) || row[held.Index] == held.Item), what);
            Assert.True(Spread(after, row).CompareTo(freshSpread) <= 0, $"{what}: partition {partition}");
        }

        Assert.All(plan.Moves, move => Assert.InRange(move.Position, 0, before.Width - 1));
        int fullest = plan.Shares.Max(share => share.WillHold);
        int freshFullest = active.Max(drive => fresh.CountPartitions(drive.Id));
        Assert.True(
            fullest <= freshFullest * 1.02, $"{what}: {fullest} positions on a drive instead of {freshFullest}");
        int surplus = plan.Shares.Sum(share => Math.Max(0, share.Holds - share.WillHold));
        int crowded = FinalRows(before).Sum(row => row.Length - Shape(before, row, drive => drive.Node).Length);
        Assert.True(
            plan.Moves.Count <= (surplus * 1.05) + crowded + 8, $"{what}: {plan.Moves.Count} moves for {surplus}");
        Assert.Equal(rows, FinalRows(Finish(after)));
    }

    private static (int Zones, int Nodes) Spread(StoreLayout layout, ushort[] row) => (
        Shape(layout, row, drive => drive.Zone).Sum(count => count * count),
        Shape(layout, row, drive => drive.Node).Sum(count => count * count));

    private static int[] Shape(StoreLayout layout, ushort[] row, Func<LayoutDrive, string> unitOf) =>
        [.. row.CountBy(drive => unitOf(layout.Drives[drive])).Select(unit => unit.Value)];
}
