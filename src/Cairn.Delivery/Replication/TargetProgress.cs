using Cairn.Telemetry.Metrics;

namespace Cairn.Delivery.Replication;

/// <summary>What the node that works for a target knows of it, for metrics.</summary>
/// <param name="Target">The target.</param>
/// <param name="State">As it is in memory.</param>
/// <param name="WaitingSince">The time of the change that is being sent; null: none is.</param>
public sealed record TargetProgress(RemoteTarget Target, ReplicationCheckpoint State, DateTimeOffset? WaitingSince)
{
    /// <summary>The age of that change, when the metrics were read.</summary>
    public TimeSpan Behind { get; init; }

    public static void Write(MetricWriter writer, IReadOnlyList<TargetProgress> targets)
    {
        WriteEach(CairnMetrics.TargetVersions, one => one.State.SentVersions);
        WriteEach(CairnMetrics.TargetBytes, one => one.State.SentBytes);
        WriteEach(CairnMetrics.TargetFailing, one => one.State.Error is null ? 0 : 1);
        WriteEach(CairnMetrics.TargetRefused, one => one.State.Refused.Length);
        WriteEach(CairnMetrics.TargetBehind, one => Math.Max(0, one.Behind.TotalSeconds));

        void WriteEach(MetricFamily family, Func<TargetProgress, double> read)
        {
            writer.Begin(family);
            foreach (TargetProgress one in targets)
            {
                writer.Add(read(one), ("bucket", one.Target.Bucket), ("target", one.Target.Arn));
            }
        }
    }
}
