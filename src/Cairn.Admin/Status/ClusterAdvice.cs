using System.Globalization;
using Cairn.Client.Admin;
using Cairn.Federation.Reporting;

namespace Cairn.Admin.Status;

/// <summary>Finds what an operator should see to. What the store mends by itself is not among it.</summary>
internal static class ClusterAdvice
{
    private const string Bad = "bad";
    private const string Warn = "warn";

    /// <summary>Of a drive's file system. Writes go on to the end, but drives take time to buy.</summary>
    private const double FullShare = 0.9;

    private static readonly TimeSpan CertificateNotice = TimeSpan.FromDays(30);

    /// <summary>Nobody hears of the node, or only others do, or it was stopped and still has drives of the store.</summary>
    public static bool IsAway(NodeStatus node) => node.State is "failed" or "unknown" || node is { State: "leaving", Drives.Count: > 0 }
        || node.IsSuspect || node.IsUnreachable;

    /// <summary>The drive fails, and not with its node.</summary>
    public static bool IsFailing(NodeStatus node, DriveStatus drive) =>
        node.State == "active" && !IsAway(node) && drive is { State: "offline" or "poisoned", IsFull: false };

    /// <summary>
    /// An object of which too few shards are left, though every drive is there: a rebuild met it and went on without it. Null: there is
    /// none.
    /// </summary>
    public static string? FindLost(MetricReading reading) => reading.Quorum.AbsentDrives > 0
        ? null
        : reading.Drives
            .Where(pair => pair.Drive.HealFailures == 0) // What failed for now is tried again.
            .Select(pair => pair.Drive.Unhealed)
            .FirstOrDefault(unhealed => unhealed is not null);

    public static IEnumerable<Advice> Find(MetricReading reading, IReadOnlyList<string> waiting, DateTimeOffset now) =>
    [
        .. FindLost(reading) is { } lost
            ? [new Advice("dataLost", lost, "Too few shards remain to rebuild this object. Restore it from a backup, or delete it.", Bad)]
            : Array.Empty<Advice>(),
        .. reading.Cluster.Nodes.Where(IsAway).Select(node => Describe(node, reading)),
        .. reading.Drives.SelectMany(pair => Describe(pair.Node, pair.Drive)),
        .. reading.Readiness.Reasons.Where(reason => reason.Code == "clockSkew")
            .Select(reason => new Advice("clock", "Clocks", reason.Message, reason.IsBlocking ? Bad : Warn)),
        .. Describe("The certificate for clients", reading.CertificateEnd, reading, now),
        .. Describe("The certificate for other nodes", reading.ClusterCertificateEnd, reading, now),
        .. Describe(reading.Site),
        .. reading.FailingServices,
        .. waiting.Select(name => new Advice(
            "drivesWait", name, "This node is waiting to join the store. Add it to the layout, or stop it.", Warn)),
        .. reading.Own?.Jobs?.Where(job => job.State == "failing").Select(job => new Advice(
            "jobFailing",
            $"{reading.Node} {job.Name}{(job.Drive is null ? "" : " " + job.Drive)}",
            $"This background job is failing and will be retried: {job.Error}",
            Warn)) ?? [],
    ];

    private static IEnumerable<Advice> Describe(SiteStatus? site)
    {
        if (site is null)
        {
            yield break;
        }

        string subject = $"Site {site.Own.Member.Name}";
        if (!site.HasQuorum)
        {
            yield return new Advice(
                "siteQuorumLost",
                subject,
                $"A write needs {site.WriteQuorum} sites, but fewer are connected. 'cairn admin site status' shows which are missing.",
                Bad);
        }

        foreach (string problem in site.Problems)
        {
            yield return new Advice("siteProblem", subject, problem, Warn);
        }
    }

    private static Advice Describe(NodeStatus node, MetricReading reading) => new(
        "nodeAway",
        node.Name,
        node.IsUnreachable && node.State == "active" && !node.IsSuspect
            ? $"{reading.Node} cannot reach this node, but other nodes can. Check the network between the two."
            : "The node is not responding. Start it, or check its power and network.",
        reading.Quorum is { CanRead: true, CanWrite: true } ? Warn : Bad);

    private static IEnumerable<Advice> Describe(NodeStatus node, DriveStatus drive)
    {
        string subject = $"{node.Name} {drive.Path ?? "drive " + drive.Id}";
        if (IsFailing(node, drive))
        {
            yield return new Advice(
                "driveFailing", subject, $"{drive.Problem ?? $"The drive is {drive.State}."} Check the device, or replace it.", Bad);
        }
        else if (drive.IsFull)
        {
            yield return new Advice("driveFull", subject, "The drive is full and accepts no new data. Delete objects, or add drives.", Bad);
        }
        else if (drive is { UsedBytes: { } used, FreeBytes: { } free } && used > (used + free) * FullShare)
        {
            string percent = (100.0 * used / (used + free)).ToString("0", CultureInfo.InvariantCulture);
            yield return new Advice("driveFull", subject, $"The drive is {percent}% full. Delete objects, or add drives.", Warn);
        }
    }

    private static IEnumerable<Advice> Describe(string subject, DateTimeOffset? end, MetricReading reading, DateTimeOffset now)
    {
        if (end is { } date && date - now < CertificateNotice)
        {
            yield return new Advice(
                "certificate",
                $"{subject}, {reading.Node}",
                $"{(date > now ? "It expires soon." : "It has expired.")} Replace it. No restart is needed.",
                date > now ? Warn : Bad)
            {
                Deadline = date,
            };
        }
    }
}
