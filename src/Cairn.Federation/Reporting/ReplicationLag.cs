namespace Cairn.Federation.Reporting;

/// <summary>How long changes took to be durable at another site, over five minutes. Each counts like the oldest of its batch.</summary>
public readonly record struct ReplicationLag(TimeSpan Average, TimeSpan P95, TimeSpan Max)
{
    internal static ReplicationLag Of(IEnumerable<(TimeSpan Lag, int Events)> batches)
    {
        (TimeSpan Lag, int Events)[] sorted =
            [.. batches.Select(batch => batch.Lag < TimeSpan.Zero ? (default, batch.Events) : batch).Order()];
        long events = sorted.Sum(batch => (long)batch.Events);
        long passed = 0;
        return events == 0 ? default : new ReplicationLag(
            TimeSpan.FromSeconds(sorted.Sum(batch => batch.Lag.TotalSeconds * batch.Events) / events),
            sorted.First(batch => (passed += batch.Events) >= events * 0.95).Lag,
            sorted[^1].Lag);
    }
}
