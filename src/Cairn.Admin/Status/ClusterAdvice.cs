using System.Globalization;
using Cairn.Client.Admin;
using Cairn.Federation.Reporting;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Remedies;

namespace Cairn.Admin.Status;

/// <summary>Finds the problems of nodes and their drives that need an operator.</summary>
internal static class ClusterAdvice
{
    public const string Bad = "bad";
    public const string Warn = "warn";

    /// <summary>Of a drive's file system. Writes go on to the end, but drives take time to buy.</summary>
    private const double FullShare = 0.9;

    private static readonly TimeSpan CertificateNotice = TimeSpan.FromDays(30);

    /// <summary>Nobody hears of the node, or only others do, or it was stopped and still has drives of the store.</summary>
    public static bool IsAway(NodeStatus node) => node.State is "failed" or "unknown" || node is { State: "leaving", Drives.Count: > 0 }
        || node.IsSuspect || node.IsUnreachable;

    /// <summary>The drive fails, and not with its node.</summary>
    public static bool IsFailing(NodeStatus node, DriveStatus drive) =>
        node.State == "active" && !IsAway(node) && drive is { State: "offline" or "poisoned", IsFull: false };

    /// <summary>Finds the problems of the node that took the reading. Other nodes know little or nothing about them.</summary>
    public static IEnumerable<Advice> FindOwn(MetricReading reading, DateTimeOffset now) =>
    [
        .. reading.Own is { } own ? FindInDrives(own) : [],
        .. FindClock(reading, now),
        .. Describe("The certificate for clients", reading.CertificateEnd, reading, now),
        .. Describe("The certificate for other nodes", reading.ClusterCertificateEnd, reading, now),
        .. FindKeys(reading),
        .. reading.WaitingBytes.Select(bucket => new Advice(
            "expiryWaits",
            $"Lifecycle of {bucket.Key}",
            $"In its last daily pass, {reading.Node} kept {bucket.Value:N0} bytes of expired versions that wait for replication. "
            + "They expire after they have been sent, or after you have disabled the replication rule.",
            Warn)),
        .. Describe(reading.Site).Where(advice => !reading.Keys.Missing.Contains(advice.Message)),
        .. reading.Shortages.Select(shortage => new Advice(
            shortage.IsExhausted ? "resourceExhausted" : "resourceLow",
            $"{reading.Node} {shortage.Resource}",
            shortage.Message,
            shortage.IsExhausted ? Bad : Warn)),
        .. reading.Own?.Jobs?.Where(job => job.State == "failing").Select(job => new Advice(
            "jobFailing",
            $"{reading.Node} {job.Name}{(job.Drive is null ? "" : " " + job.Drive)}",
            $"This background job is failing and will be retried: {job.Error}",
            Warn)) ?? [],
    ];

    public static IEnumerable<Advice> FindInDrives(NodeStatus node) => node.Drives.SelectMany(drive => Describe(node, drive));

    private static IEnumerable<Advice> FindClock(MetricReading reading, DateTimeOffset now)
    {
        TimeSpan deviation = TimeSpan.FromSeconds(reading.Own?.ClockDeviationSeconds ?? 0);
        if (deviation.Duration() > ClockReasons.NamedSkew)
        {
            bool isBlocking = reading.Readiness.Reasons.Any(reason => reason is { Code: "clockSkew", IsBlocking: true });
            yield return new Advice("clock", "Clocks", ClockReasons.Describe(reading.Node, deviation), isBlocking ? Bad : Warn);
        }

        if (reading.ExpiryHeldAt is { } recorded)
        {
            Remedy confirm = new("admin clock confirm", []);
            string message = $"The clock shows {now:yyyy-MM-dd}, but the store last recorded the time on {recorded:yyyy-MM-dd}. "
                + "Expiry of locks and lifecycle rules is held back. If the clock is wrong, correct it. Otherwise, confirm the time. ";
            yield return new Advice("timeUnconfirmed", "Clocks", message + confirm.Describe(), Bad) { Remedy = confirm };
        }
        else if (reading.OverrulingFloor is { } floor)
        {
            Remedy confirm = new("admin clock confirm", []);
            string message = $"The clock shows {now:yyyy-MM-dd HH:mm} UTC, but the store has already seen {floor:yyyy-MM-dd HH:mm} UTC. "
                + "New default retentions count from the later time, and tables keep dates that are in the future. "
                + "If the clock is wrong, correct it. Otherwise, confirm the time. ";
            bool isFar = floor - now > StoredTime.WideSkew;
            yield return new Advice("timeUnconfirmed", "Clocks", message + confirm.Describe(), isFar ? Bad : Warn) { Remedy = confirm };
        }
        else if (reading.ExpiryDelay > NodeClock.Tolerance)
        {
            yield return new Advice(
                "expiryDelayed",
                reading.Node,
                "The node cannot confirm that its clock is right, so locks end and data expires later than the clock says. "
                + "Check the clocks. If they are right, the delay ends by itself.",
                Warn);
        }
    }

    private static IEnumerable<Advice> FindKeys(MetricReading reading)
    {
        foreach (string problem in reading.Keys.Missing)
        {
            yield return new Advice("keyMissing", reading.Node, problem, Bad);
        }

        // Without a read quorum the list of keys cannot be read, and the verdict names that cause.
        if (reading.Keys.Unknown is { } cause && reading.Quorum.CanRead)
        {
            yield return new Advice(SafetyAdvice.Unknown, "Master keys", cause, Warn);
        }
    }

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

    private static IEnumerable<Advice> Describe(NodeStatus node, DriveStatus drive)
    {
        string subject = $"{node.Name} {drive.Path ?? "drive " + drive.Id}";
        if (drive is { Remedy: { } remedy, Problem: { } advice })
        {
            yield return new Advice("driveFailing", subject, advice, Bad) { Remedy = remedy };
        }
        else if (IsFailing(node, drive))
        {
            string problem = drive.Problem ?? $"The drive is {drive.State}.";
            yield return new Advice("driveFailing", subject, $"{problem} If it does not recover, check the device or replace it.", Bad);
        }
        else if (drive is { IsFull: true, State: "poisoned" })
        {
            const string Message = "The drive is too full even for deletes. Remove other files from its file system, or enlarge it.";
            yield return new Advice("driveFull", subject, Message, Bad);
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
