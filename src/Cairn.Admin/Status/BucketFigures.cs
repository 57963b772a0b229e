using Cairn.Objects.Usage;

namespace Cairn.Admin.Status;

/// <summary>The sizes of all buckets for metrics, read in the background: with many buckets that takes longer than a scrape may.</summary>
/// <remarks>Concurrency: one caller at a time.</remarks>
internal sealed class BucketFigures(UsageCatalog usage, TimeProvider time)
{
    /// <summary>An idle node also reads the sizes, for the history. A longer period keeps that cost flat.</summary>
    private const double BucketsPerPeriod = 1000;

    private const int MaxPeriods = 10;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    private Task<IReadOnlyList<BucketUsage>?>? _reading;
    private IReadOnlyList<BucketUsage>? _last;
    private long _readAt;

    /// <returns>The last answer; null where sizes are not kept, or could not be read.</returns>
    public IReadOnlyList<BucketUsage>? Get()
    {
        if (_reading is { IsCompleted: true })
        {
            _last = _reading.IsCompletedSuccessfully ? _reading.Result : null;
        }

        if (_reading is not { IsCompleted: false }
            && (_last is null || time.GetElapsedTime(_readAt) >= FreshnessOf(_last.Count)))
        {
            _readAt = time.GetTimestamp();
            _reading = Task.Run(() => usage.FindAllAsync(CancellationToken.None).AsTask());
        }

        return _last;
    }

    private static TimeSpan FreshnessOf(int buckets) => Period * Math.Clamp(buckets / BucketsPerPeriod, 1, MaxPeriods);
}
