using System.Text;
using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>Follows the change log, and recounts the key ranges that have changed.</summary>
/// <remarks>
/// Failure: the log is confirmed only when the range tables reflect its changes, so any node can continue after a crash.
/// Gaps: when the log drops segments, the follower's Since changes. That starts a new epoch, in which every bucket is recounted.
/// See: docs/design/usage.md.
/// </remarks>
internal sealed class UsageWorker(StoreEngine engine, DocumentCatalog documents, ChangeLog log, UsageCatalog catalog)
{
    /// <summary>Limits the keys in memory to 16 MiB. A minute of steady writes produces this many segments.</summary>
    private const int MostSegments = 256;

    /// <summary>The number of buckets with stale ranges but no new changes that one step works on.</summary>
    private const int MostResumed = 32;

    /// <summary>After a step, the worker rests this many times as long as the step took, so it uses a twentieth of the time.</summary>
    private const int Rest = 19;

    /// <summary>The factor while clients write heavily. They need the processor, and would make most counts outdated at once.</summary>
    private const int BusyRest = 79;

    /// <summary>The store is busy if the log has at least this many new changes in one step.</summary>
    private const int BusyChanges = 5000;

    /// <summary>The factor while a bucket has no totals yet, because a user may be waiting for them.</summary>
    private const int FirstRest = 3;

    /// <summary>
    /// Confirming and removing segments costs more syncs than counting a change, so it waits for this many changes.
    /// A node that takes over counts the unconfirmed ones again.
    /// </summary>
    private const int MaxUnconfirmed = 64;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);

    /// <summary>Even after a slow step, quotas must not work with outdated totals for long.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    /// <summary>The log does not report deleted buckets, so the worker looks for them this often.</summary>
    private static readonly TimeSpan SurveyPeriod = TimeSpan.FromHours(1);

    private readonly TimeProvider _time = engine.Environment.Time;
    private List<BucketId> _stale = [];
    private long _confirmed = -1;
    private long _counted;
    private int _unconfirmedChanges;
    private long _surveyed;

    public async ValueTask<TimeSpan?> TakeStepAsync(ChangeFollower follower, CancellationToken stopping)
    {
        bool isFirstStep = _confirmed < 0;

        // A position that this worker did not confirm is another node's, which may have left stale ranges.
        if (follower.Position != _confirmed || _time.GetElapsedTime(_surveyed) > SurveyPeriod)
        {
            _stale = await SurveyAsync(follower.Since.UtcTicks, stopping);
            (_confirmed, _surveyed) = (follower.Position, _time.GetTimestamp());
        }

        long started = _time.GetTimestamp();
        long start = Math.Max(_counted, follower.Position);
        ChangeCursor cursor = new(log, follower.Name, start);
        ILookup<BucketId, byte[]> changed = await ReadLogAsync(cursor, stopping);
        BucketId[] buckets = [.. changed.Select(keys => keys.Key).Union(_stale.Take(MostResumed))];
        int changes = changed.Sum(keys => keys.Count());
        bool isBusy = changes >= BusyChanges;
        BucketRecount recount = new(engine, documents, catalog.SmallestRange) { IsStoreBusy = isBusy };
        bool isFirstCount = false;
        foreach (BucketId bucket in buckets)
        {
            if (await recount.RunAsync(bucket, follower.Since.UtcTicks, changed[bucket], stopping) is not { } summary)
            {
                return ShortestPause;
            }

            isFirstCount |= summary.History.Length == 0;
            _stale.Remove(bucket);
            _stale.AddRange(summary.IsStale ? [bucket] : []);
        }

        int rest = isBusy ? BusyRest : Rest;
        long pause = _time.GetElapsedTime(started).Ticks * (isFirstCount ? FirstRest : rest);
        _counted = cursor.Position;
        _unconfirmedChanges += changes;

        // The first step confirms at once, or each restart would count the same changes again.
        bool isDue = isFirstStep || _unconfirmedChanges >= MaxUnconfirmed;
        if (isDue && cursor.Position > follower.Position && await cursor.ConfirmAsync(stopping) == ObjectError.None)
        {
            _confirmed = cursor.Position;
            _unconfirmedChanges = 0;
        }

        return buckets.Length == 0 ? null
            : cursor.Position - start >= MostSegments ? ShortestPause
            : TimeSpan.FromTicks(Math.Clamp(pause, isFirstCount ? 0 : ShortestPause.Ticks, LongestPause.Ticks));
    }

    private async ValueTask<ILookup<BucketId, byte[]>> ReadLogAsync(ChangeCursor cursor, CancellationToken stopping)
    {
        List<(BucketId Bucket, byte[] Key)> changed = [];
        long start = cursor.Position;
        ChangePage page;
        do
        {
            page = (await cursor.ReadAsync(stopping)).Demand();
            cursor.AdvanceTo(page.Position);
            foreach (ObjectChange change in page.Changes)
            {
                // A count is stamped later than the writes that caused it, whatever the clocks say: quotas rely on it.
                engine.Clock.Observe(change.Ballot);
                changed.Add((change.Bucket, Encoding.UTF8.GetBytes(change.Key)));
            }
        }
        while (page.Changes.Count > 0 && cursor.Position - start < MostSegments);

        return changed.ToLookup(change => change.Bucket, change => change.Key);
    }

    /// <summary>Finds the buckets that need a count, and removes the figures of deleted ones.</summary>
    private async ValueTask<List<BucketId>> SurveyAsync(long epoch, CancellationToken stopping)
    {
        // In this order: a summary whose bucket is missing afterwards is not that of a new bucket.
        Dictionary<BucketId, UsageSummary> summaries = (await catalog.ListSummariesAsync(stopping)).Demand();
        IReadOnlyList<BucketEntry> entries = await new BucketWalk(engine).TryListAsync(stopping)
            ?? throw new IOException("Cannot list the buckets: too few drives are responding.");
        BucketId[] buckets = [.. entries.Select(entry => entry.Id).OfType<BucketId>()];
        foreach (BucketId gone in buckets.Length == entries.Count ? summaries.Keys.Except(buckets) : [])
        {
            if ((await documents.DeleteAsync(RangeTable.NameOf(gone), stopping)).OrNone().IsOk)
            {
                await documents.DeleteAsync(UsageSummary.NameOf(gone), stopping);
            }
        }

        return [.. buckets.Where(bucket => summaries.GetValueOrDefault(bucket) is not { IsStale: false } known || known.Epoch != epoch)];
    }
}
