using Cairn.Admin.Metrics;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;
using Cairn.Telemetry.Metrics;
using Cairn.UnitTests.Objects.Safety;
using Xunit;

namespace Cairn.UnitTests.Api.Admin;

public sealed class CodeChangeReportTests
{
    private static readonly StoreLayout Grown =
        SafetyLayouts.Create(width: 4, parity: 2, "node", "node", "node", "node");

    [Theory]
    [InlineData(CodeChangeStage.Announced)]
    [InlineData(CodeChangeStage.Encoding)]
    [InlineData(CodeChangeStage.Joint)]
    public void Store_that_grows_from_one_drive_has_no_redundancy_until_the_change_ends(CodeChangeStage stage)
    {
        StoreLayout layout = Grown.From(new(1, 0), stage);
        VerdictReport verdict = Judge(layout);
        Assert.Equal("noRedundancy", verdict.Code);
        Assert.Equal(["noRedundancy", "codeChanging"], verdict.Advice.Select(advice => advice.Code));
        Assert.Equal(0, CodeChangeReports.GetStandardParity(Describe(layout, "online")));
        Assert.Equal("well", Judge(Grown).Code);
    }

    [Theory]
    [InlineData(false, null, "codeChanging")]
    [InlineData(false, "A drive is full.", "codeChangeStuck")]
    [InlineData(true, "A drive is full.", "codeChangePaused")]
    public void Verdict_says_whether_the_change_is_running(bool isPaused, string? obstacle, string code)
    {
        StoreLayout layout = Grown.From(new(3, 1), CodeChangeStage.Encoding);
        layout = CodeSteps.MarkDone(layout.With(layout.Progress with { IsStopped = isPaused }), [1, 2, 3]);
        Advice advice = Assert.Single(Judge(layout, obstacle).Advice);
        Assert.Equal(code, advice.Code);
        Assert.Contains("from 3+1 to 2+2", advice.Message, StringComparison.Ordinal);
        Assert.Contains("3 of 1024 partitions", advice.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("online", 0)]
    [InlineData("offline", 1)]
    public void Metrics_show_the_codes_the_stage_and_the_progress(string state, int stuck)
    {
        MetricText text = new();
        StoreLayout layout = CodeSteps.MarkDone(Grown.From(new(1, 0), CodeChangeStage.Encoding), [7]);
        CodeChangeExposition.Write(text, Describe(layout, state));
        string[] expected =
        [
            "cairn_code_change_stage{stage=\"announced\"} 0",
            "cairn_code_change_stage{stage=\"encoding\"} 1",
            "cairn_code_change_stage{stage=\"joint\"} 0",
            "cairn_code_change_paused 0",
            $"cairn_code_change_stuck {stuck}",
            "cairn_code_change_partitions_done 1",
            "cairn_code_change_info{from=\"1+0\",to=\"2+2\"} 1",
        ];
        Assert.Equal(expected, text.ToString().Split('\n').Where(line => line.StartsWith('c')));
    }

    [Fact]
    public void Doctor_advises_a_wider_code_unless_an_administrator_has_chosen_the_present_one()
    {
        StoreLayout layout = SafetyLayouts.Create(4, 2, [.. Enumerable.Range(0, 8).Select(node => $"node{node}")]);
        Advice advice = Assert.Single(SafetyAdvice.FindOutgrownCode(layout));
        Assert.Contains(
            "4+4. Change the code with 'cairn admin layout apply --code auto'", advice.Message, StringComparison.Ordinal);
        Assert.Empty(SafetyAdvice.FindOutgrownCode(layout.WithCodeFixed(true)));
        Assert.Empty(SafetyAdvice.FindOutgrownCode(Grown));
    }

    private static LayoutStatus Describe(StoreLayout layout, string driveState)
    {
        DriveStatus drive = new() { Id = layout.Drives[3].Id.ToString(), State = driveState, Healing = "idle" };
        return new LayoutStatus(layout.Epoch, layout.Width, layout.StandardParity, layout.ReducedParity)
        {
            CodeChange = CodeChangeReports.Describe(
                layout, [new NodeStatus { Name = "node", State = "active", Drives = [drive] }]),
        };
    }

    private static VerdictReport Judge(StoreLayout layout, string? obstacle = null)
    {
        StoreSafety safety = new()
        {
            Layout = layout,
            Quorum = new QuorumStatus(2, 3, StoreLayout.PartitionCount, 0, 0),
            IsComplete = true,
        };
        NodeAdvice node = new([], new Dictionary<string, string>()) { CodeChangeWaitsFor = obstacle };
        return ClusterVerdict.Of(new VerdictFacts(safety, new([("node", node)], []), []), DateTimeOffset.UnixEpoch);
    }
}
