using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>Brings the range table and the summary of one bucket up to date, or nearer to it.</summary>
/// <remarks>
/// Steps: (1) read the table; (2) mark the ranges of changed keys stale; (3) count some stale ranges; (4) write the table, unless
/// somebody else has written it since (1); (5) write the summary, unless it is of a later table.
/// Concurrency: another node may be counting a range while a key of it changes. So (4) happens even where all marks were set already:
/// it makes that node's write fail.
/// Syncs: (5) is tried together with (4) if only the log's changes make the table outdated. Should (4) then fail, those
/// changes stay unconfirmed and are counted again. This early summary yields to that of the node whose table is stored.
/// </remarks>
internal sealed class BucketRecount(StoreEngine engine, DocumentCatalog documents, int smallestRange)
{
    /// <summary>Ranges grow with their bucket, so that it has about so many at most.</summary>
    private const int MostRanges = 1000;

    /// <summary>One run counts at most this many ranges. It then saves the result, and other buckets get their turn.</summary>
    private const int MaxRangesPerRun = 16;

    /// <summary>The limit on a busy store. The pause between runs has a maximum, so only shorter runs keep counting cheap.</summary>
    private const int MaxRangesPerBusyRun = 4;

    /// <summary>Whether clients are writing heavily. This does not slow down the first count of a bucket.</summary>
    public bool IsStoreBusy { get; init; }

    private int Today => DayBytes.DayOf(engine.Environment.Time.GetUtcNow());

    /// <returns>What was written; null: another node came in between, and the changes are not recorded.</returns>
    /// <exception cref="IOException">Too few drives answer.</exception>
    public async Task<UsageSummary?> RunAsync(BucketId bucket, long epoch, IEnumerable<byte[]> changed, CancellationToken stopping)
    {
        Document? seen = (await documents.ReadAsync(RangeTable.NameOf(bucket), stopping)).OrNone().Demand(); // (1)
        RangeTable before = seen?.Decode(UsageCodec.DecodeTable) ?? RangeTable.Uncounted;
        HashSet<int> touched = [.. changed.Select(key => RangeTable.IndexOf(before.Ranges, key))]; // (2)
        List<KeyRange> ranges =
        [
            .. before.Ranges.Select((range, index) =>
                before.Epoch != epoch || touched.Contains(index) ? range with { IsStale = true } : range),
        ];

        long size = Math.Max(smallestRange, before.Totals.Entries / MostRanges);
        byte[] cursor = await CountAsync(new RangeCounter(engine, bucket, []), ranges, before.Cursor, size, stopping); // (3)
        RangeTable table = new RangeTable(before.Generation + 1, epoch, cursor, ranges).Compact(size);
        Task<ObjectResult<bool>> writing = documents.UpdateQuietlyAsync( // (4)
            RangeTable.NameOf(bucket),
            present => present?.Version == seen?.Version ? UsageCodec.Encode(table) : null,
            stopping).AsTask();
        bool isEarly = touched.Count > 0 && before.Epoch == epoch && !before.Ranges.Any(range => range.IsStale);
        Task<UsageSummary?> early = isEarly
            ? WriteSummaryAsync(bucket, table, before.Generation, stopping)
            : Task.FromResult<UsageSummary?>(null);
        await Task.WhenAll(writing, early);
        if (!(await writing).Demand())
        {
            return null;
        }

        return await early
            ?? await WriteSummaryAsync(bucket, table, table.Generation, stopping)
            ?? UsageSummary.Of(table, former: null, Today);
    }

    // (5) Returns null if the stored summary is of a generation above the given one.
    private async Task<UsageSummary?> WriteSummaryAsync(
        BucketId bucket, RangeTable table, long maxReplacedGeneration, CancellationToken stopping)
    {
        int today = Today;
        UsageSummary? summary = null;
        ObjectResult<bool> written = await documents.UpdateQuietlyAsync(
            UsageSummary.NameOf(bucket),
            present =>
            {
                UsageSummary? former = present?.Decode(UsageCodec.DecodeSummary);
                summary = UsageSummary.Of(table, former, today);
                return former?.Generation > maxReplacedGeneration ? null : UsageCodec.Encode(summary);
            },
            stopping);
        return written.Demand() ? summary : null;
    }

    private async ValueTask<byte[]> CountAsync(
        RangeCounter counter, List<KeyRange> ranges, byte[] cursor, long size, CancellationToken stopping)
    {
        int limit = IsStoreBusy && ranges[^1].WasCounted ? MaxRangesPerBusyRun : MaxRangesPerRun;
        for (int done = 0; done < limit; done++)
        {
            int index = ranges.FindIndex(RangeTable.IndexOf(ranges, cursor), range => range.IsStale);
            index = index >= 0 ? index : ranges.FindIndex(range => range.IsStale);
            if (index < 0)
            {
                break;
            }

            // A range may grow to twice the size before it is cut, or each new key would split a sliver off a full one.
            KeyRange former = ranges[index];
            long enough = former.WasCounted && former.Totals.Entries < 2 * size ? 2 * size : size;
            (KeyRange counted, byte[]? next) =
                (await counter.CountAsync(former.From, RangeTable.EndOf(ranges, index), enough, stopping)).Demand();
            ranges[index] = counted;
            if (next is not null)
            {
                ranges.Insert(index + 1, former with { From = next, Totals = former.Totals.Minus(counted.Totals), Written = [] });
            }

            cursor = RangeTable.EndOf(ranges, index) ?? [];
        }

        return cursor;
    }
}
