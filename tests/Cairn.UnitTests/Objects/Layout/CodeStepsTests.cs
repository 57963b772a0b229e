using System.Text;
using System.Text.Json.Nodes;
using Cairn.Cluster.Transport;
using Cairn.Objects.Layout;
using Xunit;

namespace Cairn.UnitTests.Objects.Layout;

/// <summary>The steps of a change of the erasure code, and format 4 of the layout, which records them.</summary>
public sealed class CodeStepsTests
{
    private static readonly LayoutDrive[] Drives = PlannedLayouts.NewDrives("node", nodes: 7, drivesPerNode: 1);
    private static readonly int[] AllPartitions = [.. Enumerable.Range(0, StoreLayout.PartitionCount)];
    private static readonly CodeChoice Wide = new(6, 3, 1);

    // The table is spelled out, so that the golden file does not depend on the planner.
    private static readonly StoreLayout First = new(1, Drives[..4], 4, 2, 1, TableOf(0, 1, 2, 3));

    [Fact]
    public void Stages_switch_the_code_of_new_data_and_then_the_quorums()
    {
        QuorumRule old = new(4, 3);
        QuorumRule wide = new(6, 4);
        StoreLayout layout = Begin();
        Assert.Equal(ProtocolRange.WithCodeChanges, layout.LeastVersion);
        AssertStage(CodeChangeStage.Announced, "2+2", old);
        layout = Advance(layout);
        AssertStage(CodeChangeStage.Encoding, "3+3", old);
        layout = Advance(layout);
        AssertStage(CodeChangeStage.Joint, "3+3", old, wide);
        layout = Advance(layout);
        AssertStage(null, "3+3", wide);
        Assert.Equal(2, layout.Progress.CodeEpoch);

        void AssertStage(CodeChangeStage? stage, string code, params QuorumRule[] rules)
        {
            Assert.Equal(stage, layout.CodeChange?.Stage);
            Assert.Equal(stage is not null, layout.IsChanging);
            Assert.Equal(code, layout.FindWriteCode(StorageClasses.Standard).ToString());
            Assert.Equal(rules, layout.QuorumRules);
        }
    }

    [Fact]
    public void Stage_ends_only_with_its_floor_and_all_partitions_while_nothing_moves_or_is_stopped()
    {
        StoreLayout encoding = Advance(Begin());
        StoreLayout fenced = LayoutSteps.RaiseFloor(encoding, encoding.Epoch);
        StoreLayout ready = CodeSteps.MarkDone(CodeSteps.MarkDone(fenced, AllPartitions[1..]), [0]);
        Assert.True(CodeSteps.CanAdvance(ready));
        Assert.Empty(CodeSteps.Advance(ready).CodeChange!.Done);

        StoreLayout[] early =
        [
            First,
            Begin(),
            CodeSteps.MarkDone(encoding, AllPartitions),
            CodeSteps.MarkDone(fenced, AllPartitions[1..]),
            LayoutSteps.Stop(ready, isStopped: true),
            LayoutSteps.Begin(ready, [new PartitionMove(0, 0, 0, 6)]),
        ];
        Assert.All(early, layout => Assert.Throws<ArgumentException>(() => CodeSteps.Advance(layout)));
    }

    [Fact]
    public void Change_that_narrows_overlaps_another_or_reorders_drives_is_refused()
    {
        Assert.Throws<ArgumentException>(() => CodeSteps.Begin(First, Drives, new(2, 1, 1), TableOf(0, 1), default));
        Assert.Throws<ArgumentException>(() => Begin(Begin(), TableOf(0, 1, 2, 3, 4, 5)));
        Assert.Throws<ArgumentException>(() => Begin(First, TableOf(1, 0, 2, 3, 4, 5)));
        Assert.Throws<ArgumentException>(() => Begin(First, TableOf(0, 1, 2, 3, 4, 0)));
        Assert.Throws<ArgumentException>(() => Begin(First, TableOf(0, 1, 2, 3)));
    }

    [Fact]
    public void Document_keeps_every_stage_through_other_steps()
    {
        Random random = new(1);
        for (StoreLayout layout = Begin(); layout.IsChanging; layout = Advance(layout))
        {
            StoreLayout partial = CodeSteps.MarkDone(layout, AllPartitions.Where(_ => random.Next(2) == 0));
            StoreLayout changed = LayoutSteps.Stop(partial, isStopped: true)
                .ReplaceDrive(Drives[1].Id, PlannedLayouts.NewDrives("spare", 1, 1)[0])
                .ElectVoters(["node0"]);
            byte[] document = LayoutCodec.Encode(changed);
            StoreLayout again = LayoutCodec.Decode(document);
            Assert.Equal(partial.CodeChange, again.CodeChange);
            Assert.Equal(changed.Progress, again.Progress);
            Assert.Equal(document, LayoutCodec.Encode(again));
        }
    }

    [Fact]
    public void Document_of_format_4_has_the_bytes_of_its_golden_file()
    {
        StoreLayout layout = CodeSteps.MarkDone(Advance(Begin()), [0, 9, 1023]);
        byte[] golden = GoldenFile.Check("Objects/Layout/layout.v4", LayoutCodec.Encode(layout));
        Assert.Equal([0, 9, 1023], LayoutCodec.Decode(golden).CodeChange!.Done);
    }

    [Theory]
    [InlineData("stage", "0")]
    [InlineData("stage", "4")]
    [InlineData("stage", "\"joint\"")]
    [InlineData("since", "3")]
    [InlineData("since", "-1")]
    [InlineData("since", null)]
    [InlineData("width", "0")]
    [InlineData("width", "7")]
    [InlineData("width", "260")]
    [InlineData("standardParity", "3")]
    [InlineData("standardParity", "4")]
    [InlineData("reducedRedundancyParity", "-1")]
    [InlineData("done", "\"AAAA\"")]
    [InlineData("done", "\"?\"")]
    public void Document_with_a_bad_record_of_the_change_is_refused(string field, string? value)
    {
        JsonNode root = JsonNode.Parse(LayoutCodec.Encode(Begin()))!;
        root["codeChange"]![field] = value is null ? null : JsonNode.Parse(value);
        InvalidDataException refusal = Assert.Throws<InvalidDataException>(
            () => LayoutCodec.Decode(Encoding.UTF8.GetBytes(root.ToJsonString())));
        Assert.Contains("damaged", refusal.Message, StringComparison.Ordinal);
    }

    private static ushort[] TableOf(params ushort[] row) => [.. AllPartitions.SelectMany(_ => row)];

    private static StoreLayout Begin() => Begin(First, TableOf(0, 1, 2, 3, 4, 5));

    private static StoreLayout Begin(StoreLayout layout, ushort[] table) =>
        CodeSteps.Begin(layout, Drives, Wide, table, target: default);

    private static StoreLayout Advance(StoreLayout layout) =>
        CodeSteps.Advance(CodeSteps.MarkDone(LayoutSteps.RaiseFloor(layout, layout.Epoch), AllPartitions));
}
