using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>Sizes of buckets and prefixes.</summary>
/// <remarks>
/// Cost: none until <see cref="KeepAsync"/>; reading writes nothing. Without kept figures, only what is small is counted on request.
/// Consistency: kept figures are seconds behind the writes, and exact once writes pause.
/// Concurrency: any caller.
/// See: docs/design/usage.md.
/// </remarks>
public sealed class UsageCatalog
{
    internal const string Follower = ChangeLog.OwnPrefix + "usage";

    /// <summary>Entries that one request counts for an edge of a prefix, or for a list of buckets: twenty pages of a listing.</summary>
    private const int MostCounted = 20_000;

    /// <summary>Listing an empty bucket costs about as much as so many entries.</summary>
    private const int BucketCost = 100;

    private const int MostOutlineKeys = 200;

    private readonly StoreEngine _engine;
    private readonly DocumentCatalog _documents;
    private readonly ChangeLog _log;
    private readonly BucketCatalog _buckets;
    private readonly ConcurrentDictionary<BucketId, Lazy<Task>> _firstCounts = new();

    internal UsageCatalog(StoreEngine engine, DocumentCatalog documents, ChangeLog log, BucketCatalog buckets)
    {
        (_engine, _documents, _log, _buckets) = (engine, documents, log, buckets);
        log.Own.Add(Follower, () => new UsageWorker(engine, documents, log, this).TakeStepAsync);
    }

    /// <summary>Entries of a range in a bucket below a million; tests take fewer.</summary>
    internal int SmallestRange { get; set; } = 1000;

    private int Today => DayBytes.DayOf(_engine.Environment.Time.GetUtcNow());

    /// <summary>Keeps the figures of all buckets from now on. There is no way back to programs that do not.</summary>
    /// <returns>Null: they are kept. Otherwise, in a sentence, what is in the way and what to do.</returns>
    public ValueTask<string?> KeepAsync(CancellationToken cancellationToken) => _log.EnsureOwnAsync(Follower, cancellationToken);

    /// <summary>False also where too few drives answer to know it.</summary>
    public async ValueTask<bool> IsKeptAsync(CancellationToken cancellationToken) => await FindFollowerAsync(cancellationToken) is not null;

    /// <summary>The last known figures of all buckets of all accounts. Lists buckets and summaries, and counts nothing.</summary>
    /// <returns>Null: figures are not kept, or too few drives answer.</returns>
    public async ValueTask<IReadOnlyList<BucketUsage>?> FindAllAsync(CancellationToken cancellationToken) =>
        await IsKeptAsync(cancellationToken) && await _buckets.ListAllAsync(cancellationToken) is { IsOk: true } all
            ? (await ReadAsync(all.Value, budget: 0, cancellationToken)).Value
            : null;

    /// <summary>The figures of all buckets of all accounts, kept or not: small buckets without figures are counted.</summary>
    /// <returns>Null: too few drives answer.</returns>
    public async ValueTask<IReadOnlyList<BucketUsage>?> ReadAllAsync(CancellationToken cancellationToken) =>
        await _buckets.ListAllAsync(cancellationToken) is { IsOk: true } all ? (await ReadAsync(all.Value, cancellationToken)).Value : null;

    /// <summary>The figures of some buckets. Those that have none are counted, as far as they are small.</summary>
    public ValueTask<ObjectResult<BucketUsage[]>> ReadAsync(
        IReadOnlyList<BucketDescription> buckets, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(buckets);
        return ReadAsync(buckets, MostCounted, cancellationToken);
    }

    /// <summary>Adds up the ranges that lie inside a prefix, and counts its keys in the two at its edges.</summary>
    public async ValueTask<ObjectResult<PrefixUsage>> MeasureAsync(BucketId bucket, string prefix, CancellationToken cancellationToken)
    {
        ObjectResult<RangeTable> table = await IsKeptAsync(cancellationToken)
            ? await FindTableAsync(bucket, cancellationToken)
            : RangeTable.Uncounted;
        if (!table.IsOk)
        {
            return table.Error;
        }

        IReadOnlyList<KeyRange> ranges = table.Value.Ranges;
        byte[] start = Encoding.UTF8.GetBytes(prefix);
        RangeCounter counter = new(_engine, bucket, start);
        List<KeyRange> parts = [];
        bool isComplete = true;
        int first = RangeTable.IndexOf(ranges, start);
        for (int index = first; index < ranges.Count && (index == first || ranges[index].From.AsSpan().StartsWith(start)); index++)
        {
            // A bucket of one range is counted too: whoever has just put an object into it would notice the lag.
            (KeyRange range, byte[]? end) = (ranges[index], RangeTable.EndOf(ranges, index));
            if (range.WasCounted && ranges.Count > 1 && range.From.AsSpan().StartsWith(start) && end.AsSpan().StartsWith(start))
            {
                parts.Add(range);
                continue;
            }

            byte[]? from = index == first ? start : range.From;
            for (long entries = 0; from is not null && entries < MostCounted; entries += parts[^1].Totals.Entries)
            {
                ObjectResult<(KeyRange Range, byte[]? Next)> edge = await counter.CountAsync(from, end, SmallestRange, cancellationToken);
                if (!edge.IsOk)
                {
                    return edge.Error;
                }

                parts.Add(edge.Value.Range);
                from = edge.Value.Next;
            }

            isComplete &= from is null;
        }

        return Sum(parts, isComplete);
    }

    internal async ValueTask<ObjectResult<RangeTable>> FindTableAsync(BucketId bucket, CancellationToken cancellationToken)
    {
        ObjectResult<Document?> found = (await _documents.FindAsync(RangeTable.NameOf(bucket), cancellationToken)).OrNone();
        return found.Error == ObjectError.None ? found.Value?.Decode(UsageCodec.DecodeTable) ?? RangeTable.Uncounted : found.Error;
    }

    /// <summary>Has a bucket that was never counted counted now, as far as one step gets.</summary>
    internal async ValueTask<ObjectResult<RangeTable>> EnsureTableAsync(BucketId bucket, CancellationToken cancellationToken)
    {
        ObjectResult<RangeTable> table = await FindTableAsync(bucket, cancellationToken);
        if (table.Value?.Generation != 0 || await FindFollowerAsync(cancellationToken) is not { } follower)
        {
            return table;
        }

        try
        {
            // Writers that come together share one count.
            BucketRecount recount = new(_engine, _documents, SmallestRange);
            Lazy<Task> own = new(async () => await recount.RunAsync(bucket, follower.Since.UtcTicks, [], cancellationToken));
            await _firstCounts.GetOrAdd(bucket, own).Value;
        }
        catch (IOException)
        {
            // Mostly another writer was in the way, whose table serves as well.
            table = await FindTableAsync(bucket, cancellationToken);
            if (table.Value?.Generation != 0)
            {
                return table;
            }

            return await FullDrives.ExplainAsync(_engine, ObjectError.WriteQuorumLost, _engine.Partitions);
        }
        finally
        {
            _firstCounts.TryRemove(bucket, out _);
        }

        return await FindTableAsync(bucket, cancellationToken);
    }

    internal async ValueTask<ObjectResult<Dictionary<BucketId, UsageSummary>>> ListSummariesAsync(
        CancellationToken cancellationToken)
    {
        Dictionary<BucketId, UsageSummary> summaries = [];
        for (string? after = ""; after is not null;)
        {
            ObjectResult<DocumentPage> page = await _documents.ListAsync(
                UsageSummary.Folder, after, ListLimits.WalkEntries, cancellationToken);
            if (!page.IsOk)
            {
                return page.Error;
            }

            foreach (Document document in page.Value.Documents)
            {
                ulong id = ulong.Parse(document.Name[UsageSummary.Folder.Length..], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
                summaries[new BucketId(id)] = document.Decode(UsageCodec.DecodeSummary);
            }

            after = page.Value.Next;
        }

        return summaries;
    }

    private async ValueTask<ChangeFollower?> FindFollowerAsync(CancellationToken cancellationToken) =>
        _log.IsPossible ? (await _log.FindStateAsync(cancellationToken)).Value?.Find(Follower) : null;

    private async ValueTask<ObjectResult<BucketUsage[]>> ReadAsync(
        IReadOnlyList<BucketDescription> buckets, long budget, CancellationToken cancellationToken)
    {
        ChangeFollower? follower = await FindFollowerAsync(cancellationToken);
        ObjectResult<Dictionary<BucketId, UsageSummary>> summaries = follower is null
            ? new Dictionary<BucketId, UsageSummary>()
            : await SummaryLookup.ReadAsync(_documents, buckets, cancellationToken);
        if (!summaries.IsOk)
        {
            return summaries.Error;
        }

        List<BucketUsage> found = [];
        foreach (BucketDescription bucket in buckets)
        {
            UsageSummary? summary = summaries.Value.GetValueOrDefault(bucket.Id);
            if (summary is { History.Length: > 0 })
            {
                found.Add(new BucketUsage(bucket, summary.Totals, summary.ComputeSizes(Today, DayBytes.DayOf(bucket.Created))));
            }
            else if (summary is null && budget > 0)
            {
                // Half of what is left, so that one large bucket does not leave all others without figures.
                ObjectResult<(KeyRange Range, byte[]? Next)> counted =
                    await new RangeCounter(_engine, bucket.Id, []).CountAsync([], end: null, budget / 2, cancellationToken);
                if (!counted.IsOk)
                {
                    return counted.Error;
                }

                budget -= BucketCost + counted.Value.Range.Totals.Entries;
                found.Add(new BucketUsage(bucket, counted.Value.Next is null ? counted.Value.Range.Totals : null, []));
            }
            else
            {
                // A bucket that is younger than the counting gets its summary with its first object.
                found.Add(new BucketUsage(bucket, summary is null && bucket.Created > follower?.Since ? new UsageTotals() : null, []));
            }
        }

        return found.ToArray();
    }

    private PrefixUsage Sum(List<KeyRange> parts, bool isComplete)
    {
        long step = (parts.Sum(part => part.Totals.Objects) / MostOutlineKeys) + 1;
        List<(string Key, long ObjectsBefore)> outline = [];
        UsageTotals totals = default;
        foreach (KeyRange part in parts)
        {
            if (part.Totals.Objects > 0 && (outline.Count == 0 || totals.Objects / step > outline[^1].ObjectsBefore / step))
            {
                outline.Add((Encoding.UTF8.GetString(part.From), totals.Objects));
            }

            totals = totals.Plus(part.Totals);
        }

        int firstDay = Today - DayBytes.Kept;
        long recent = parts.SelectMany(part => part.Written).Where(day => day.Day > firstDay).Sum(day => day.Bytes);
        return new PrefixUsage(totals, recent, isComplete, outline);
    }
}
