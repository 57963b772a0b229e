using Cairn.Telemetry.Metrics;

namespace Cairn.Delivery.Replication;

/// <summary>The metrics of replication targets on one node.</summary>
/// <param name="Totals">The progress of the whole cluster. It is empty unless this node is responsible for the targets.</param>
/// <param name="Shares">What this node has sent itself.</param>
/// <param name="Now">The time of the reading.</param>
public sealed record TargetMetrics(
    IReadOnlyList<TargetProgress> Totals, IReadOnlyList<(RemoteTarget Target, long SentVersions)> Shares, DateTimeOffset Now)
{
    public static TargetMetrics None { get; } = new([], [], default);

    public void Write(MetricWriter writer)
    {
        WriteEach(CairnMetrics.TargetVersions, one => one.State.SentVersions);
        WriteEach(CairnMetrics.TargetBytes, one => one.State.SentBytes);
        WriteEach(CairnMetrics.TargetFailing, one => one.State.Error is null && !one.State.IsHolding ? 0 : 1);
        WriteEach(CairnMetrics.TargetRefused, one => one.State.Refused.Length);
        WriteEach(CairnMetrics.TargetBehind, one => Math.Max(0, (Now - one.WaitingSince)?.TotalSeconds ?? 0));
        writer.Begin(CairnMetrics.TargetNodeVersions);
        foreach ((RemoteTarget target, long sentVersions) in Shares)
        {
            Add(target, sentVersions);
        }

        void WriteEach(MetricFamily family, Func<TargetProgress, double> read)
        {
            writer.Begin(family);
            foreach (TargetProgress one in Totals)
            {
                Add(one.Target, read(one));
            }
        }

        void Add(RemoteTarget target, double value) => writer.Add(value, ("bucket", target.Bucket), ("target", target.Arn));
    }
}
