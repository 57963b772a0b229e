using Cairn.Cli.Commands.Admin;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class StatusTextTests
{
    private static readonly DateTimeOffset Noon = new(2030, 1, 2, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Idle_jobs_are_counted_unless_they_have_something_to_report()
    {
        string text = Write(
            new JobReport { Name = "heal", Drive = "d1", State = "idle", Ended = Noon },
            new JobReport { Name = "heal", Drive = "d2", State = "idle" },
            new JobReport { Name = "init", State = "idle", Error = "no such file", ErrorAt = Noon },
            new JobReport { Name = "heal", Drive = "d3", State = "running", Progress = 0.25, RemainingSeconds = 90 },
            new JobReport { Name = "settle", State = "failing", Error = "no room", ErrorAt = Noon, SetAsideRecords = ["b/k: strange"] });
        string[] lines = LinesOf(text);
        Assert.Contains("Idle and without errors: 2 background jobs. Use --json to see all jobs.", lines);
        Assert.DoesNotContain(lines, line => line.StartsWith("node1 heal d1", StringComparison.Ordinal));
        Assert.Contains("node1 init - idle - - - 2030-01-02 12:00:00 no such file", lines);
        Assert.Contains("node1 heal d3 running 25 % 90 s - -", lines.Select(line => line.Replace("25%", "25 %", StringComparison.Ordinal)));
        Assert.Contains("node1 settle - failing - - - 2030-01-02 12:00:00 no room", lines);
        Assert.Contains("Skipped by a background job: b/k: strange", lines);
    }

    [Fact]
    public void A_rebuilt_drive_says_what_it_waits_for()
    {
        DriveStatus drive = new()
        {
            Id = "d1",
            State = "recovering",
            Healing = "rebuilding",
            HealRemainingSeconds = 42,
            HealWaitsFor = "operations that may have begun with its predecessor",
        };
        string text = Write([drive]);
        Assert.Contains(
            "Drive d1 is waiting 42.0 s for operations that may have begun with its predecessor", text, StringComparison.Ordinal);
        Assert.DoesNotContain("rebuilding", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_drive_is_shown_with_its_path_and_room_and_why_it_is_not_used()
    {
        string[] lines = LinesOf(Write(
        [
            new DriveStatus
            {
                Id = "d1", State = "online", Healing = "idle", Path = "/mnt/d1", UsedBytes = 3 << 20, FreeBytes = 1 << 20, IsFull = true,
            },
            new DriveStatus { Id = "d2", State = "offline", Healing = "idle", Path = "/mnt/d2", Problem = "The drive at /mnt/d2 is gone." },
        ]));
        Assert.Contains("d1 node1 /mnt/d1 online, full 3.0 MiB 1.0 MiB - - -", lines);
        Assert.Contains("d2 node1 /mnt/d2 offline - - - - -", lines);
        Assert.Contains("The drive at /mnt/d2 is gone.", lines);
    }

    [Fact]
    public void Refused_writes_are_said_beside_whole_with_their_reason()
    {
        string[] lines = LinesOf(Write([], canWrite: false));
        Assert.Contains("Layout 1: 2+2, reduced 3+1; healthy as far as this node knows; writes are refused", lines);
        Assert.Contains("Full drives: 4 of 4.", lines);
    }

    // As a node of the first release answers.
    [Fact]
    public void A_node_that_tells_nothing_of_jobs_is_shown_without_them() =>
        Assert.DoesNotContain("JOB", Write([]), StringComparison.Ordinal);

    [Theory]
    [InlineData(null, null, null)]
    [InlineData("photos", "photos", null)]
    [InlineData("photos/", "photos", null)]
    [InlineData("photos/2024/a", "photos", "2024/a")]
    public void Heal_takes_a_bucket_and_a_prefix(string? target, string? bucket, string? prefix)
    {
        HealRequest request = HealCommand.RequestOf(target, verify: true);
        Assert.Equal((bucket, prefix, true), (request.Bucket, request.Prefix, request.Verify));
    }

    private static string[] LinesOf(string text) =>
        [.. text.Split('\n').Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))];

    private static string Write(params JobReport[] jobs) => Write([], jobs);

    private static string Write(DriveStatus[] drives, JobReport[]? jobs = null, bool canWrite = true)
    {
        using StringWriter output = new();
        StatusText.Write(
            new ClusterStatus
            {
                Deployment = "1",
                AnsweredBy = "node1",
                Instance = "2",
                IsWhole = true,
                CanWrite = canWrite,
                Reasons = canWrite ? [] : [new ReadinessReason("full", false, "Full drives: 4 of 4.")],
                QueuedRepairs = 0,
                Layout = new LayoutStatus(1, 4, 2, 1),
                Nodes = [new NodeStatus { Name = "node1", State = "active", Drives = drives, Jobs = jobs }],
            },
            verdict: null,
            output);
        return output.ToString();
    }
}
