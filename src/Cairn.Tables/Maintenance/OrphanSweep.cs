using Cairn.Primitives.Clocks;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Maintenance;

/// <summary>Deletes the files of a table that none of its snapshots names.</summary>
/// <remarks>
/// A writer may be about to commit such a file. So it must be three days old, and this node must have found it unnamed in the sweep
/// before, too: one wrong clock is not enough. If any manifest cannot be read, nothing is deleted.
/// </remarks>
internal sealed class OrphanSweep(TableCore core)
{
    private const long CacheBytes = 64 << 20;
    private const int KeyBytes = 256;

    private static readonly TimeSpan Interval = TimeSpan.FromHours(6);
    private static readonly TimeSpan LeastAge = TimeSpan.FromDays(3);

    private readonly LruCache<Tuple<long, HashSet<string>>> _last = new(core.Parts.Memory.ScaleCache(CacheBytes));

    /// <returns>The number of files that were deleted.</returns>
    public async Task<int> RunIfDueAsync(TableState table, CancellationToken cancellationToken)
    {
        string id = table.Id;
        (long began, HashSet<string> suspects) = _last.Find(id)
            ?? _last.Put(id, Tuple.Create(core.Time.GetTimestamp(), new HashSet<string>()), 0);
        if (core.Time.GetElapsedTime(began) < Interval)
        {
            return 0;
        }

        List<ListedObject> listed = await TableFiles.ListOwnedAsync(core.Store, table, cancellationToken);
        if (await core.Roots.ReadAsync(id, cancellationToken) is not { CollectsGarbage: true } state)
        {
            return 0;
        }

        HashSet<string> named = await ListNamedAsync(state, cancellationToken);

        // Some S3 clients collapse slashes or decode escapes, so a file's key can differ from its path in a manifest.
        HashSet<string> unlisted = [.. named.Except(listed.Select(item => item.Key)).Select(key => Path.GetFileName(key))];
        HashSet<string> orphans = [.. listed
            .Where(item =>
                core.Time.GetExpiryTime() - item.Modified > LeastAge && Path.GetExtension(item.Key) is ".parquet" or ".avro" or ".json")
            .Select(item => item.Key)
            .Where(key => !named.Contains(key) && !unlisted.Contains(Path.GetFileName(key)))];
        string[] confirmed = [.. orphans.Where(suspects.Contains)];
        await core.Store.DeleteAllAsync(confirmed, cancellationToken);
        orphans.ExceptWith(confirmed);

        // More suspects than the cache holds would be forgotten at once, and never deleted. The next sweeps find the rest.
        HashSet<string> kept = [.. orphans.Take((int)(core.Parts.Memory.ScaleCache(CacheBytes) / 2 / KeyBytes))];
        _last.Put(id, Tuple.Create(core.Time.GetTimestamp(), kept), (long)kept.Count * KeyBytes);
        return confirmed.Length;
    }

    private async Task<HashSet<string>> ListNamedAsync(TableState state, CancellationToken cancellationToken)
    {
        HashSet<string> named =
            [state.Root.Metadata, .. state.Metadata.EarlierFiles.Concat(state.Metadata.StatisticsFiles).Select(StoreKeys.KeyOf)];
        foreach (Snapshot snapshot in state.Metadata.Snapshots)
        {
            named.Add(StoreKeys.KeyOf(snapshot.ManifestList));
            foreach (Manifest manifest in await core.Snapshots.ReadListAsync(state.Metadata, snapshot, cancellationToken))
            {
                if (named.Add(StoreKeys.KeyOf(manifest.Path)))
                {
                    named.UnionWith((await core.Snapshots.ReadEntriesAsync(state.Metadata, manifest, cancellationToken))
                        .Where(entry => entry.Status != EntryStatus.Deleted).Select(entry => entry.File.Key));
                }
            }
        }

        return named;
    }
}
