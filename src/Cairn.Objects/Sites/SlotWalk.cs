using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>Lists what a site holds, a page at a time: removals, conflicts, intents and versions.</summary>
/// <remarks>Failure: IOException where too few drives answer.</remarks>
internal sealed class SlotWalk(StoreEngine engine, BucketCatalog buckets, SiteRecords records, SlotReader reader)
{
    /// <summary>All removals, then all versions of all shared buckets.</summary>
    /// <returns>The states, perhaps none, and where to go on; null at the end.</returns>
    public async ValueTask<(IReadOnlyList<SlotState> States, WalkCursor? Next)> WalkAsync(
        WalkCursor cursor, int limit, CancellationToken cancellationToken)
    {
        if (cursor.Bucket.Length == 0)
        {
            (IReadOnlyList<(SlotState State, DateTimeOffset)> removals, WalkCursor? more) =
                await ListRemovalsAsync(cursor, limit, cancellationToken);
            return ([.. removals.Select(removal => removal.State)], more ?? new WalkCursor(BucketCatalog.SitesBucket, "", null));
        }

        List<SlotState> states = [];
        bool isShared = (await records.DemandAsync(cancellationToken)).Shares(cursor.Bucket);
        if (isShared && await reader.FindBucketAsync(cursor.Bucket, cancellationToken) is { } bucket)
        {
            (List<(string Key, RegisterValue Value)> rows, WalkCursor? more) =
                await ListAsync(bucket.Id, "", cursor, limit, cancellationToken);
            foreach ((string key, RegisterValue value) in rows)
            {
                SlotState nothing = new(new SlotName(bucket.Name, key, value.Slot));
                states.Add(VersionRecordCodec.CanParse(value)
                    ? (await reader.CompleteAsync(bucket, value, nothing, cancellationToken)).State
                    : nothing with { IsUnreadable = true });
            }

            if (more is not null)
            {
                return (states, more);
            }
        }

        BucketPage page = (await buckets.ListAsync("", cursor.Bucket, 1, cancellationToken)).Demand();
        return (states, page.Buckets.Count == 0 ? null : new WalkCursor(page.Buckets[0].Name, "", null));
    }

    public async ValueTask<(IReadOnlyList<(SlotState State, DateTimeOffset Kept)> Removals, WalkCursor? Next)> ListRemovalsAsync(
        WalkCursor cursor, int limit, CancellationToken cancellationToken)
    {
        (List<(string Key, RegisterValue Value)> rows, WalkCursor? next) = await ListAsync(
            await records.FindBucketAsync(cancellationToken), SiteRecords.RemovalPrefix, cursor, limit, cancellationToken);
        return (
            [.. rows.Select(
                row => (SiteRecords.DescribeRemoval(SiteRecords.Parse(row.Key, row.Value.Slot), row.Value),
                    RecordDates.GetChanged(row.Value)))],
            next);
    }

    public async ValueTask<(IReadOnlyList<ConflictEntry> Entries, WalkCursor? Next)> ListConflictsAsync(
        string prefix, WalkCursor cursor, int limit, CancellationToken cancellationToken)
    {
        ulong own = (await records.DemandAsync(cancellationToken)).Id;
        BucketId hidden = await records.FindBucketAsync(cancellationToken);
        (List<(string Key, RegisterValue Value)> rows, WalkCursor? next) =
            await ListAsync(hidden, SiteRecords.ConflictPrefix + prefix, cursor, limit, cancellationToken);
        return ([.. rows.Select(Describe)], next);

        ConflictEntry Describe((string Key, RegisterValue Value) row)
        {
            SlotName name = SiteRecords.Parse(row.Key, VersionId.Null);
            HeldWrite held = new(own, RegisterNames.OfObject(hidden, row.Key), row.Value);
            return held.ToConflict(name.Bucket, name.Key);
        }
    }

    public async ValueTask<(IReadOnlyList<KeptIntent> Intents, WalkCursor? Next)> ListIntentsAsync(
        WalkCursor cursor, int limit, CancellationToken cancellationToken)
    {
        BucketId hidden = await records.FindBucketAsync(cancellationToken);
        (List<(string Key, RegisterValue Value)> rows, WalkCursor? next) =
            await ListAsync(hidden, SiteRecords.IntentPrefix, cursor, limit, cancellationToken);
        return ([.. rows.Select(row => new KeptIntent(RegisterNames.OfObject(hidden, row.Key), row.Value))], next);
    }

    /// <summary>Lists one page of the versions in a bucket, by key and newest first.</summary>
    public async ValueTask<(List<(string Key, RegisterValue Value)> Rows, WalkCursor? Next)> ListAsync(
        BucketId bucket, string prefix, WalkCursor cursor, int limit, CancellationToken cancellationToken)
    {
        RegisterPage page = (await engine.Quorum.ListAsync(
            new ListRequest
            {
                Space = RegisterSpace.Objects,
                Bucket = bucket,
                Prefix = Encoding.UTF8.GetBytes(prefix),
                From = Encoding.UTF8.GetBytes(cursor.Key),
                OlderThan = cursor.OlderThan,
                AllVersions = true,
                Limit = limit,
            },
            cancellationToken)).Demand();
        List<(string Key, RegisterValue Value)> rows =
            [.. page.Rows.SelectMany(row => row.Values.Select(value => (Encoding.UTF8.GetString(row.Name.Span), value)))];
        if (page.IsEnd || page.Rows.Count == 0)
        {
            return (rows, null);
        }

        RegisterRow last = page.Rows[^1];
        string key = Encoding.UTF8.GetString(last.Name.Span);
        return (rows, last.IsCut
            ? cursor with { Key = key, OlderThan = last.Values[^1].Birth }
            : cursor with { Key = key + '\0', OlderThan = null });
    }
}
