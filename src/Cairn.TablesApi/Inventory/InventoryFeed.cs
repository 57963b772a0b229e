using System.Diagnostics;
using Cairn.Objects.Changes;
using Cairn.Objects.Inventory;
using Cairn.Primitives.Inventory;
using Cairn.Tables.Inventory;

namespace Cairn.TablesApi.Inventory;

/// <summary>Feeds the changes of one bucket into its journal and inventory, and backfills the inventory.</summary>
/// <remarks>
/// Steps: (1) read the root, and then the configuration; (2) read the change log after the root's position; (3) read the present state
/// of the changed versions, and a page of the backfill; (4) commit rows and position, if the root is unchanged; (5) confirm.
/// Invariant: a committed batch has read the store after the previous batch was committed. The row of the last batch is therefore the
/// newest, in whichever order the log reports changes and however many nodes run a feed.
/// Concurrency: one caller. See: docs/design/inventory.md.
/// </remarks>
internal sealed class InventoryFeed(InventorySource source, InventoryFiles files, InventoryWriter writer)
{
    /// <summary>These bound the memory and the duration of a step.</summary>
    private const int BatchRows = 4096;
    private const int BatchSegments = 256;

    /// <summary>A commit costs three puts, so steps begin this far apart unless the feed is behind.</summary>
    private static readonly TimeSpan BatchDelay = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan IdleDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>An idle feed looks this often whether a restore of the tables bucket has replaced its root.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    // The outcome of the last step, if it succeeded. Its cursor is ahead of the root by segments about other buckets.
    private (InventoryModel Model, ChangeCursor Cursor, bool HasMore)? _last;
    private long _checkedAt;

    /// <returns>The delay before the next step.</returns>
    public async Task<TimeSpan> TakeStepAsync(InventoryModel cached, CancellationToken stopping)
    {
        var last = _last;
        if (last is { Cursor.IsIdle: true, HasMore: false } && last.Value.Model == cached && !writer.HasResult
            && !await IsRootReplacedAsync(stopping))
        {
            return IdleDelay;
        }

        _last = null;
        long began = Stopwatch.GetTimestamp();
        InventoryRoot root = await files.ReadRootAsync(source.Id, stopping); // (1)
        if (await source.ReadStateAsync(stopping) is not var (model, confirmed, isStarted))
        {
            return IdleDelay;
        }

        InventoryBatch batch = await writer.BeginAsync(root, model, confirmed, isStarted, stopping);
        long skipped = last?.Model == model && root.IsSameAs(writer.LastRoot) ? last.Value.Cursor.Position : 0;
        ChangeCursor cursor = source.OpenCursor(Math.Max(Math.Max(batch.Position, confirmed), skipped));
        bool hasMore = batch.IsBlocked || await FillAsync(batch, cursor, stopping);
        batch.Position = cursor.Position;
        bool confirms = cursor.Position - confirmed >= InventoryCatalog.UnconfirmedSegments;
        if (confirms)
        {
            // The position is committed first, so a root that is behind the confirmed position has been restored.
            batch.Next = batch.Next with { Position = cursor.Position };
        }

        if (!await writer.TryCommitAsync(batch, model.ExpiryDays, stopping)) // (4)
        {
            return BatchDelay;
        }

        if (confirms)
        {
            await cursor.ConfirmAsync(stopping); // (5)
        }

        _last = (model, cursor, hasMore);
        TimeSpan rest = BatchDelay - Stopwatch.GetElapsedTime(began);
        return rest < TimeSpan.Zero || (hasMore && !batch.IsBlocked) ? TimeSpan.Zero : rest;
    }

    private async Task<bool> IsRootReplacedAsync(CancellationToken stopping)
    {
        if (Stopwatch.GetElapsedTime(_checkedAt) < CheckInterval)
        {
            return false;
        }

        _checkedAt = Stopwatch.GetTimestamp();
        return !(await files.ReadRootAsync(source.Id, stopping)).IsSameAs(writer.LastRoot);
    }

    /// <returns>Whether more rows are waiting.</returns>
    private async Task<bool> FillAsync(InventoryBatch batch, ChangeCursor cursor, CancellationToken stopping)
    {
        List<ObjectChange> changes = [];
        bool isAtEnd = false;
        for (int count = 0; !isAtEnd && count < BatchSegments && changes.Count < BatchRows; count++) // (2)
        {
            ChangePage page = (await cursor.ReadAsync(stopping)).Demand();
            if (page.HasGap)
            {
                // The next step learns whether another node has processed those segments, or the log has dropped them.
                break;
            }

            changes.AddRange(page.Changes.Where(change => change.Bucket == source.Bucket));
            cursor.AdvanceTo(page.Position);
            isAtEnd = page.Changes.Count == 0;
        }

        foreach ((ObjectChange change, ObservedVersion? present) in changes.Zip(await source.ObserveAsync(changes, stopping))) // (3)
        {
            InventoryRows.Add(batch, change, present);
        }

        if (batch.Next.Backfill is { } position)
        {
            (IReadOnlyList<ObservedVersion> versions, string? next) = await source.ListAsync(position, BatchRows, stopping);
            foreach (ObservedVersion version in versions)
            {
                batch.SetVersion(InventoryRows.OfVersion(version));
            }

            batch.Next = batch.Next with { Backfill = next };
        }

        return !isAtEnd || batch.Next.Backfill is not null;
    }
}
