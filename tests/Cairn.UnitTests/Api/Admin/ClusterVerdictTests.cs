using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Federation;
using Cairn.Federation.Reporting;
using Cairn.Http.Tracing;
using Cairn.Objects;
using Cairn.Objects.Healing;
using Cairn.Telemetry.Metrics;
using Xunit;

namespace Cairn.UnitTests.Api.Admin;

public sealed class ClusterVerdictTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(60);

    private static readonly QuorumStatus Whole = new(2, 3, 1_024, 0, 0) { Drives = 4, ParityShards = 2, SpareShards = 2 };

    private static readonly DriveStatus Drive = new()
    {
        Id = "d1", State = "online", Healing = "idle", Path = "/data1", UsedBytes = 10, FreeBytes = 90,
    };

    [Theory]
    [InlineData(0, 0, 0, "well")]
    [InlineData(7, 0, 0, "writesAtRisk")]
    [InlineData(7, 212, 0, "writesFail")]
    [InlineData(7, 212, 3, "readsFail")]
    public void Worst_that_is_true_is_the_verdict(int atRisk, int unwritable, int unreadable, string code) => Assert.Equal(
        code, Judge(new QuorumStatus(2, 3, 1_024, unreadable, unwritable) { AtRisk = atRisk, AbsentDrives = 1 }, Drive).Code);

    [Fact]
    public void Site_that_refuses_writes_is_not_well()
    {
        SiteStatus site = new()
        {
            Own = new MemberStatus(new SiteMember(1, "north", [], "", 1, default), default),
            Mode = ReplicationMode.Quorum,
            Problems = ["The clock of south is ahead."],
        };
        VerdictReport verdict = ClusterVerdict.Of(Read(Whole, [Drive]) with { Site = site }, [], Now);
        Assert.Equal(["siteQuorumLost", "siteQuorumLost", "siteProblem"], [verdict.Code, .. verdict.Advice.Select(advice => advice.Code)]);
        Assert.Equal("well", ClusterVerdict.Of(Read(Whole, [Drive]) with { Site = site with { HasQuorum = true } }, [], Now).Code);
    }

    [Fact]
    public void Well_store_needs_nobody() => Assert.Empty(Judge(Whole, Drive).Advice);

    [Fact]
    public void What_cannot_be_rebuilt_is_lost_only_once_every_drive_is_there()
    {
        DriveStatus rebuilt = Drive with { Unhealed = "photos/a" };
        VerdictReport lost = Judge(Whole, rebuilt);
        Assert.Equal(("dataLost", "photos/a", "bad"), (lost.Code, lost.Advice[0].Subject, lost.Advice[0].Urgency));
        Assert.Equal("well", Judge(Whole with { AbsentDrives = 1 }, rebuilt).Code);
        Assert.Equal("well", Judge(Whole, rebuilt with { HealFailures = 1 }).Code);
    }

    [Fact]
    public void Drives_of_a_node_that_was_stopped_are_away_and_do_not_fail()
    {
        MetricReading reading = Read(Whole, [Drive with { State = "offline" }]);
        NodeStatus stopped = reading.Cluster.Nodes[0] with { State = "leaving" };
        VerdictReport verdict = ClusterVerdict.Of(reading with { Cluster = reading.Cluster with { Nodes = [stopped] } }, [], Now);
        Assert.Equal("nodeAway", Assert.Single(verdict.Advice).Code);
        Assert.Equal(["node1"], verdict.Missing);
    }

    [Fact]
    public void Drives_are_named_with_what_is_wrong_and_the_most_urgent_comes_first()
    {
        VerdictReport verdict = Judge(
            Whole,
            Drive with { UsedBytes = 91, FreeBytes = 9 },
            Drive with { Path = "/data2", State = "poisoned", Problem = "A sync failed." },
            Drive with { Path = "/data3", IsFull = true });
        Assert.Equal(
            ["driveFailing node1 /data2", "driveFull node1 /data3", "driveFull node1 /data1"],
            verdict.Advice.Select(advice => $"{advice.Code} {advice.Subject}"));
        Assert.StartsWith("A sync failed.", verdict.Advice[0].Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(31, null)]
    [InlineData(9, "warn")]
    [InlineData(-1, "bad")]
    public void Certificate_is_named_a_month_before_its_end(int days, string? urgency)
    {
        VerdictReport verdict = ClusterVerdict.Of(Read(Whole, [Drive]) with { CertificateEnd = Now.AddDays(days) }, [], Now);
        Assert.Equal(urgency, verdict.Advice.SingleOrDefault()?.Urgency);
        Assert.Equal(urgency is null ? null : Now.AddDays(days), verdict.Advice.SingleOrDefault()?.Deadline);
    }

    private static VerdictReport Judge(QuorumStatus quorum, params DriveStatus[] drives) =>
        ClusterVerdict.Of(Read(quorum, drives), [], Now);

    private static MetricReading Read(QuorumStatus quorum, DriveStatus[] drives) => new(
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
        new ReadinessReport { IsReady = true, CanRead = quorum.CanRead, CanWrite = quorum.CanWrite, Reasons = [] },
        quorum,
        new HealStatus([], 0, 0, true),
        ProcessReading.Take())
    {
        Requests = new RequestMeter(TimeProvider.System, []),
    };
}
