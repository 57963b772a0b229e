using Cairn.Client.Admin;
using Cairn.Objects;

namespace Cairn.Admin.Status;

/// <summary>Sums up in one word how a cluster is doing.</summary>
internal static class ClusterVerdict
{
    /// <param name="reading">The cluster at a moment.</param>
    /// <param name="waiting">Nodes that want to be taken in.</param>
    /// <param name="now">The moment.</param>
    public static VerdictReport Of(MetricReading reading, IReadOnlyList<string> waiting, DateTimeOffset now)
    {
        QuorumStatus quorum = reading.Quorum;
        NodeStatus[] away = [.. reading.Cluster.Nodes.Where(ClusterAdvice.IsAway)];
        double? silence = away.Max(node => node.SilentSeconds);
        return new VerdictReport
        {
            Code = ClusterAdvice.FindLost(reading) is not null ? "dataLost"
                : !quorum.CanRead ? "readsFail"
                : !quorum.CanWrite ? "writesFail"
                : reading.Site is { HasQuorum: false } ? "siteQuorumLost"
                : quorum.AtRisk > 0 ? "writesAtRisk"
                : reading.FailingServices.Count > 0 ? "serviceFailing"
                : "well",
            SpareShards = quorum.SpareShards,
            ParityShards = quorum.ParityShards,
            DrivesOnOneDevice = reading.Devices.CountBy(drive => drive.Value).Max(device => device.Value > 1 ? device.Value : (int?)null),
            Partitions = quorum.Partitions,
            PartitionsAtRisk = quorum.AtRisk,
            PartitionsWithoutWrites = quorum.Unwritable,
            PartitionsWithoutReads = quorum.Unreadable,
            Since = silence is { } seconds ? now - TimeSpan.FromSeconds(seconds) : null,
            Backup = reading.Backup?.State == BackupReports.Off ? null : reading.Backup,
            AsOf = now,
            Missing = [.. away.Select(node => node.Name)],
            Advice = [.. ClusterAdvice.Find(reading, waiting, now).OrderBy(advice => advice.Urgency, StringComparer.Ordinal)],
        };
    }
}
