using Cairn.Primitives.Clocks;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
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

    /// <summary>It takes two sweeps to delete a file, so a node that restarts often must not wait a whole interval for the first.</summary>
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan LeastAge = TimeSpan.FromDays(3);

    private readonly LruCache<Tuple<long, HashSet<string>>> _last = new(core.Parts.Memory.ScaleCache(CacheBytes));

    /// <returns>The number of files that were deleted.</returns>
    public async Task<int> RunIfDueAsync(TableState table, CancellationToken cancellationToken)
    {
        string id = table.Id;
        long headStart = (long)((Interval - FirstDelay).TotalSeconds * core.Time.TimestampFrequency);
        (long began, HashSet<string> suspects) = _last.Find(id)
            ?? _last.Put(id, Tuple.Create(core.Time.GetTimestamp() - headStart, new HashSet<string>()), 0);
        if (core.Time.GetElapsedTime(began) < Interval)
        {
            return 0;
        }

        List<ListedObject> listed = await TableFiles.ListOwnedAsync(core.Store, table, cancellationToken);
        if (await core.Roots.ReadAsync(id, cancellationToken) is not { CollectsGarbage: true } state)
        {
            return 0;
        }

        HashSet<string> orphans = [.. NamedFiles.FindOthers(listed, await NamedFiles.ListAsync(core, state, cancellationToken))
            .Where(item =>
                core.Time.GetExpiryTime() - item.Modified > LeastAge && Path.GetExtension(item.Key) is ".parquet" or ".avro" or ".json")
            .Select(item => item.Key)];
        string[] confirmed = [.. orphans.Where(suspects.Contains)];
        bool isDone = await core.Store.DeleteUnlessRestoredAsync(state, confirmed, cancellationToken);
        orphans.ExceptWith(confirmed);

        // More suspects than the cache holds would be forgotten at once, and never deleted. The next sweeps find the rest.
        HashSet<string> kept = [.. orphans.Take((int)(core.Parts.Memory.ScaleCache(CacheBytes) / 2 / KeyBytes))];
        _last.Put(id, Tuple.Create(core.Time.GetTimestamp(), kept), (long)kept.Count * KeyBytes);
        return isDone ? confirmed.Length : 0;
    }
}
