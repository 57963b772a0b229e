using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Inventory;

/// <summary>Runs the feed of one bucket, records its failures, and cleans up when the configuration or the bucket is deleted.</summary>
/// <remarks>Failure: the follower ends last, so another node repeats a cleanup that was interrupted.</remarks>
internal sealed class InventoryWorker(
    StoreEngine engine, DocumentCatalog documents, ChangeLog log, BucketCatalog buckets, InventoryCatalog catalog)
{
    /// <summary>The time that a new follower has to get its document, and that a starting node has to open its tables.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly TimeProvider _time = engine.Environment.Time;
    private long _served = engine.Environment.Time.GetTimestamp();
    private bool _wasConfigured;
    private bool _hasFailed;
    private (IInventoryTables Tables, InventoryStep Step)? _feed;

    private bool IsStarting => _time.GetElapsedTime(_served) < StartTimeout;

    public async ValueTask<TimeSpan?> TakeStepAsync(ChangeFollower follower, CancellationToken stopping)
    {
        string id = follower.Name[InventoryCatalog.Prefix.Length..];
        BucketId bucket = InventoryCatalog.BucketOf(id);
        Document? document = (await documents.FindAsync(InventorySettings.NameOf(bucket), stopping)).OrNone().Demand();
        if (InventorySettings.Of(document) is not { } settings || settings.Id != id)
        {
            if (_wasConfigured || !IsStarting)
            {
                await (catalog.Tables?.PurgeAsync(id, stopping) ?? Task.CompletedTask);
                await log.EndAsync(follower.Name, stopping);
            }

            return Pause;
        }

        _wasConfigured = true;
        if ((await buckets.FindAsync(new BucketRef(settings.Bucket, bucket), stopping)).Error == ObjectError.NoSuchBucket)
        {
            await documents.DeleteAsync(document!, stopping);
            return Pause;
        }

        return catalog.Tables is null && IsStarting ? Pause : await FeedAsync(settings, follower, stopping);
    }

    private async Task<TimeSpan> FeedAsync(InventorySettings settings, ChangeFollower follower, CancellationToken stopping)
    {
        try
        {
            IInventoryTables tables = catalog.Tables ?? throw InventoryCatalog.NotServed();
            if (_feed is not { } feed || feed.Tables != tables)
            {
                _feed = feed = (tables, tables.CreateFeed(catalog.OpenSource(settings.Id)));
            }

            _served = _time.GetTimestamp();
            (TimeSpan delay, string? error) = await feed.Step(settings.ToModel(follower), stopping);
            _hasFailed = false;
            await SaveAsync(settings, present => present with { IsStarted = true, Error = error }, stopping);
            return delay;
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // A single failure is normal when a node dies, and the next step usually succeeds.
            if (_hasFailed)
            {
                await SaveAsync(settings, present => present with { Error = failure.Message }, stopping);
            }

            _hasFailed = true;
            throw;
        }
    }

    private async Task SaveAsync(InventorySettings seen, Func<InventorySettings, InventorySettings> change, CancellationToken stopping)
    {
        if (change(seen) != seen)
        {
            await catalog.UpdateAsync(
                InventoryCatalog.BucketOf(seen.Id), present => present.Id == seen.Id ? change(present) : present, stopping);
        }
    }
}
