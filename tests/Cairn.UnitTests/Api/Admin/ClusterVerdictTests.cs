using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Federation;
using Cairn.Federation.Reporting;
using Cairn.Http.Tracing;
using Cairn.Objects;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;
using Cairn.Primitives.Resources;
using Cairn.Telemetry.Metrics;
using Cairn.UnitTests.Objects.Safety;
using Xunit;

namespace Cairn.UnitTests.Api.Admin;

public sealed class ClusterVerdictTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(60);

    private static readonly QuorumStatus Whole = new(2, 3, 1_024, 0, 0) { Drives = 4, ParityShards = 2 };

    private static readonly StoreSafety Safe = new()
    {
        Layout = SafetyLayouts.Create(width: 4, parity: 2, "node1", "node1", "node1", "node1"),
        Quorum = Whole,
        Reads = new Margin(2, 0, 0),
        SpareShards = 2,
        Writes = new Margin(1, 0, 0),
        IsComplete = true,
    };

    private static readonly DriveStatus Drive = new()
    {
        Id = "d1", State = "online", Healing = "idle", Path = "/data1", UsedBytes = 10, FreeBytes = 90,
    };

    [Theory]
    [InlineData(0, 0, 0, "degraded")]
    [InlineData(7, 0, 0, "writesAtRisk")]
    [InlineData(7, 212, 0, "writesFail")]
    [InlineData(7, 212, 3, "readsFail")]
    public void Worst_that_is_true_is_the_verdict(int atRisk, int unwritable, int unreadable, string code)
    {
        QuorumStatus quorum = new(2, 3, 1_024, unreadable, unwritable) { AtRisk = atRisk, AbsentDrives = 1 };
        Assert.Equal(code, Judge(Read(Drive), Safe with { Quorum = quorum, IsComplete = false }).Code);
    }

    [Fact]
    public void Site_that_refuses_writes_is_not_well()
    {
        SiteStatus site = new()
        {
            Own = new MemberStatus(new SiteMember(1, "north", [], "", 1, default), default),
            Mode = ReplicationMode.Quorum,
            Problems = ["The clock of south is ahead."],
        };
        VerdictReport verdict = Judge(Read(Drive) with { Site = site });
        Assert.Equal(["siteQuorumLost", "siteQuorumLost", "siteProblem"], [verdict.Code, .. verdict.Advice.Select(advice => advice.Code)]);
        Assert.True(verdict.Safety is { Writes: null, Accepts.Standard: false, Reads.Drives: 2 });
        Assert.Equal("well", Judge(Read(Drive) with { Site = site with { HasQuorum = true } }).Code);
    }

    [Fact]
    public void Well_store_needs_nobody() => Assert.True(Judge(Read(Drive)) is { Code: "well", Advice.Count: 0, SpareShards: 2 });

    [Fact]
    public void What_cannot_be_rebuilt_is_lost_only_once_every_drive_is_there()
    {
        Advice lost = Assert.Single(LossAdvice.Describe(["photos/a"], areDrivesAbsent: false));
        Assert.Equal(("dataLost", "photos/a", "bad"), (lost.Code, lost.Subject, lost.Urgency));
        Assert.EndsWith(lost.Remedy!.CommandLine, lost.Message, StringComparison.Ordinal);
        Assert.Equal("dataUnreadable", Assert.Single(LossAdvice.Describe(["photos/a"], areDrivesAbsent: true)).Code);
    }

    [Fact]
    public void Drives_of_a_node_that_was_stopped_are_away_and_do_not_fail()
    {
        NodeStatus stopped = new() { Name = "node1", State = "leaving", Drives = [Drive with { State = "offline" }] };
        VerdictReport verdict = ClusterVerdict.Of(new VerdictFacts(Safe, new([], [new MissingNode("node1", false)]), [stopped]), Now);
        Assert.Equal(("degraded", "nodeAway"), (verdict.Code, Assert.Single(verdict.Advice).Code));
        Assert.Equal(["node1"], verdict.Missing);
    }

    [Fact]
    public void Running_node_that_does_not_report_is_not_healthy()
    {
        VerdictFacts facts = new(Safe, new([], [new MissingNode("node1", IsOlder: false)]), Read(Drive).Cluster.Nodes);
        VerdictReport verdict = ClusterVerdict.Of(facts, Now);
        Assert.Equal("unknown", verdict.Code);
        Assert.Contains("in time", Assert.Single(verdict.Advice).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Node_of_an_unsupported_release_is_named_with_the_remedy()
    {
        VerdictFacts facts = new(Safe, new([], [new MissingNode("node1", IsOlder: false)]), Read(Drive).Cluster.Nodes);
        VerdictReport verdict = ClusterVerdict.Of(facts with { UnsupportedNodes = ["node1"] }, Now);
        Advice advice = Assert.Single(verdict.Advice);
        Assert.Equal(("degraded", "nodeOlder", "node1"), (verdict.Code, advice.Code, advice.Subject));
        Assert.Contains("Upgrade through 0.3.0 or 0.4.0", advice.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "well", "resourceLow")]
    [InlineData(true, "resourceExhausted", "resourceExhausted")]
    public void Shortage_names_its_node_and_resource(bool isExhausted, string code, string advice)
    {
        VerdictReport verdict = Judge(Read(Drive) with { Shortages = [new ResourceShortage("inodes", "Delete objects.", isExhausted)] });
        Assert.Equal((code, advice, "node1 inodes"), (verdict.Code, verdict.Advice[0].Code, verdict.Advice[0].Subject));
    }

    [Fact]
    public void Missing_master_key_is_not_well_and_neither_is_an_unknown_one()
    {
        Assert.Equal("keyMissing", Judge(Read(Drive) with { Keys = new(["The key is missing."], null) }).Code);
        Assert.Equal("unknown", Judge(Read(Drive) with { Keys = new([], "The keys are being checked.") }).Code);
    }

    [Theory]
    [InlineData(1, 0, "node1 node1 node1 node1", "One lost drive loses data")]
    [InlineData(4, 2, "node1 node1 node1 node2", "Losing the node node1 loses data")]
    [InlineData(4, 2, "a/east b/east c/east d/west", "Losing the zone east loses data")]
    [InlineData(4, 2, "a b c d/west", "too many nodes have no zone")]
    [InlineData(4, 2, "a/east b/east c/west d/west", null)]
    [InlineData(1, 0, "node1", null)]
    public void Layout_that_one_failure_destroys_is_not_well(int width, int parity, string drives, string? warning)
    {
        VerdictReport verdict = Judge(Read(Drive), Safe with { Layout = SafetyLayouts.Create(width, parity, drives.Split(' ')) });
        Assert.Equal(warning is null ? "well" : "noRedundancy", verdict.Code);
        Assert.Contains(warning ?? "none", verdict.Advice.SingleOrDefault()?.Message ?? "none", StringComparison.Ordinal);
    }

    [Fact]
    public void Drives_are_named_with_what_is_wrong_and_the_most_urgent_comes_first()
    {
        VerdictReport verdict = Judge(Read(
            Drive with { UsedBytes = 91, FreeBytes = 9 },
            Drive with { Path = "/data2", State = "poisoned", Problem = "A sync failed." },
            Drive with { Path = "/data3", IsFull = true }));
        Assert.Equal(
            ["driveFailing node1 /data2", "driveFull node1 /data3", "driveFull node1 /data1"],
            verdict.Advice.Select(advice => $"{advice.Code} {advice.Subject}"));
        Assert.StartsWith("A sync failed.", verdict.Advice[0].Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(31, null, "well")]
    [InlineData(9, "warn", "well")]
    [InlineData(-1, "bad", "degraded")]
    public void Certificate_is_named_a_month_before_its_end(int days, string? urgency, string code)
    {
        VerdictReport verdict = Judge(Read(Drive) with { CertificateEnd = Now.AddDays(days) });
        Assert.Equal((code, urgency), (verdict.Code, verdict.Advice.SingleOrDefault()?.Urgency));
        Assert.Equal(urgency is null ? null : Now.AddDays(days), verdict.Advice.SingleOrDefault()?.Deadline);
    }

    [Fact]
    public void A_time_that_awaits_confirmation_degrades_the_verdict_and_names_the_command()
    {
        VerdictReport verdict = Judge(Read(Drive) with { ExpiryHeldAt = Now.AddDays(-200), ExpiryDelay = TimeSpan.FromDays(200) });
        Assert.Equal("degraded", verdict.Code);
        Assert.Equal("cairn admin clock confirm", Assert.Single(verdict.Advice).Remedy?.CommandLine);
    }

    [Fact]
    public void A_clock_that_is_far_behind_degrades_the_verdict_and_names_the_command()
    {
        VerdictReport verdict = Judge(Read(Drive) with { OverrulingFloor = Now.AddDays(30) });
        Assert.Equal("degraded", verdict.Code);
        Assert.Equal("cairn admin clock confirm", Assert.Single(verdict.Advice).Remedy?.CommandLine);
    }

    private static VerdictReport Judge(MetricReading reading, StoreSafety? safety = null)
    {
        NodeAdvice own = new([.. ClusterAdvice.FindOwn(reading, Now)], new Dictionary<string, string>());
        return ClusterVerdict.Of(new VerdictFacts(safety ?? Safe, new([("node1", own)], []), reading.Cluster.Nodes), Now);
    }

    private static MetricReading Read(params DriveStatus[] drives) => new(
        new ClusterStatus
        {
            Deployment = "",
            AnsweredBy = "node1",
            Instance = "",
            IsWhole = true,
            QueuedRepairs = 0,
            Layout = new LayoutStatus(1, 4, 2, 1),
            Nodes = [new NodeStatus { Name = "node1", State = "active", Drives = drives }],
        },
        new ReadinessReport { IsReady = true, CanRead = true, CanWrite = true, Reasons = [] },
        Whole,
        new HealStatus([], 0, 0, true),
        ProcessReading.Take())
    {
        Requests = new RequestMeter(TimeProvider.System, []),
    };
}
