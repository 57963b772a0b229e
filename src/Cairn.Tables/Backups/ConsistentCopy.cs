using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;
using Cairn.Tables.Streaming;

namespace Cairn.Tables.Backups;

/// <summary>Directs a copy of the tables bucket so that every table in the copy is consistent, although writes continue.</summary>
/// <remarks>
/// Steps: (1) note the state of each table; (2) copy the logs and names, then the roots, and then the files. As in a query, a row that
/// has left the log by then is in the later root, and that root names only files that were written before the last listing began;
/// (3) note the states again. The copied root lies between the two states, so it is usable if nothing that the first state needs has
/// been dropped; (4) copy the other tables again. This is quick, because most of their files are in the copy already.
/// </remarks>
/// <param name="listKeys">Lists the keys of the bucket that have a prefix.</param>
/// <param name="read">
/// Reads a small object, or returns null if it does not exist. A <see cref="TableException"/> fails only its table.
/// </param>
/// <param name="copyRange">
/// Makes the copy equal to a new listing of the keys from the first (inclusive) to the second (exclusive). Null means the bucket's end.
/// </param>
public sealed class ConsistentCopy(
    Func<string, CancellationToken, Task<string[]>> listKeys,
    Func<string, CancellationToken, Task<byte[]?>> read,
    Func<string, string?, Task> copyRange)
{
    /// <summary>Each attempt covers fewer tables in less time, so a table rarely needs more than two.</summary>
    private const int MaxAttempts = 8;

    /// <summary>The last footprint of each table. Most tables do not change, so their metadata is read only once.</summary>
    private readonly Dictionary<string, Footprint> _known = [];

    public ConsistentCopy(TableEnvironment tables, Func<string, string?, Task> copyRange)
        : this(
            async (prefix, token) => [.. (await tables.Store.ListAllAsync(prefix, token)).Select(listed => listed.Key)],
            async (key, token) => (await tables.Store.ReadAsync(key, token))?.Content,
            copyRange)
    {
    }

    /// <summary>Whether a key is the root of a table. A bucket that has such a key is a tables bucket, whatever its name.</summary>
    public static bool IsRoot(string key) =>
        key.StartsWith(StoreKeys.Roots, StringComparison.Ordinal) && Guid.TryParseExact(key[StoreKeys.Roots.Length..], "D", out _);

    /// <summary>Copies the bucket, and reports the id and the problem of each table whose copy may be inconsistent.</summary>
    /// <returns>The ids of those reported tables that are intact in the bucket, but changed too quickly.</returns>
    public async Task<string[]> RunAsync(Action<string, string> fail, CancellationToken cancellationToken)
    {
        Dictionary<string, Footprint> before = await ReadAsync(await ListIdsAsync(cancellationToken), fail, cancellationToken); // (1)
        await copyRange("", StoreKeys.Roots); // (2)
        await copyRange(StoreKeys.Roots, EndOf(StoreKeys.Roots));
        string[] pending = [.. before.Keys.Union(await ListIdsAsync(cancellationToken))];
        HashSet<string> seen = [.. pending];
        await copyRange(EndOf(StoreKeys.Roots), null);
        HashSet<string> rejectedTables = [];
        for (int attempt = 1; pending.Length > 0; attempt++)
        {
            Dictionary<string, Footprint> after =
                await ReadAsync([.. pending.Union(rejectedTables)], fail, cancellationToken); // (3)
            rejectedTables.UnionWith(after.Where(table => table.Value.HoldsRejected).Select(table => table.Key));
            bool hasCopiedOffsets = pending.Any(id => after.GetValueOrDefault(id)?.HasOffsets == true);
            pending = [.. pending.Where(id => !IsPreserved(before.GetValueOrDefault(id), after.GetValueOrDefault(id)))];
            if (hasCopiedOffsets)
            {
                // The copy must have every message that was rejected before the copied Kafka offsets.
                pending = [.. pending.Union(rejectedTables)];
            }

            if (attempt == MaxAttempts)
            {
                Array.ForEach(pending, id => fail(id, "The table changed too quickly to be copied in a consistent state."));
                return pending;
            }

            IEnumerable<string> keys =
                before.Concat(after).Where(table => pending.Contains(table.Key)).SelectMany(table => table.Value.Keys);
            foreach (string key in keys.Distinct().Order(StringComparer.Ordinal)) // (4)
            {
                await copyRange(key, EndOf(key));
            }

            // A table that was copied again may have lost its name to a new table, which the copy then needs too.
            if (pending.Any(before.ContainsKey))
            {
                pending = [.. pending, .. (await ListIdsAsync(cancellationToken)).Where(seen.Add)];
            }

            before = after;
        }

        return [];
    }

    /// <summary>Returns the first key after a single key, or after a prefix that ends in a slash.</summary>
    private static string EndOf(string key) => key.EndsWith('/') ? key[..^1] + '0' : key + '\0';

    private static bool IsPreserved(Footprint? before, Footprint? after) => before is null || after is null
        ? before == after
        : before.Keys.SequenceEqual(after.Keys)
            && (before.IsDropped, before.IsPurged) == (after.IsDropped, after.IsPurged)
            && after.Version - before.Version <= after.EarlierFileCount
            && !before.Snapshots.Except(after.Snapshots).Any();

    private async Task<string[]> ListIdsAsync(CancellationToken cancellationToken) =>
        [.. (await listKeys(StoreKeys.Roots, cancellationToken)).Select(key => key[StoreKeys.Roots.Length..])];

    private async Task<Dictionary<string, Footprint>> ReadAsync(string[] ids, Action<string, string> fail, CancellationToken stop)
    {
        Dictionary<string, Footprint> found = [];
        foreach (string id in ids)
        {
            try
            {
                if (await FindAsync(id, stop) is { } footprint)
                {
                    found[id] = footprint;
                }
            }
            catch (TableException unreadable)
            {
                fail(id, unreadable.Message);
            }
        }

        return found;
    }

    private async Task<Footprint?> FindAsync(string id, CancellationToken cancellationToken)
    {
        string key = StoreKeys.Roots + id;
        string? missing = null;
        while (await read(key, cancellationToken) is { } content)
        {
            var root = TableRoot.Decode(content, key);
            if (_known.TryGetValue(id, out Footprint? known) && known.MetadataKey == root.Metadata)
            {
                return known;
            }

            if (await read(root.Metadata, cancellationToken) is { } metadata)
            {
                return _known[id] = Parse(id, root, metadata);
            }

            // Later commits may have removed the file. In that case the root has changed too.
            if (missing == root.Metadata)
            {
                throw new TableException(TableError.Damaged, $"The metadata file {missing} is missing. Restore it from a copy.");
            }

            missing = root.Metadata;
        }

        return null;
    }

    private static Footprint Parse(string id, TableRoot root, byte[] metadata)
    {
        try
        {
            return new Footprint(new TableState(id, root, etag: "", new TableMetadata(metadata)));
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            throw new TableException(TableError.Damaged, $"The metadata file {root.Metadata} is malformed: {failure.Message}", failure);
        }
    }

    /// <summary>What a state of a table depends on. The states themselves are too large to keep for all tables.</summary>
    private sealed class Footprint(TableState state)
    {
        /// <summary>The table's keys and prefixes. Their ordinal order is the order of step 2.</summary>
        public string[] Keys { get; } =
        [
            StoreKeys.LogOf(state.Id), state.Name.Key, StoreKeys.Roots + state.Id, StoreKeys.FolderOf(state.Id),
            .. state.Metadata.MoreLocations.Select(location => StoreKeys.KeyOf(location) + "/"),
        ];

        public bool IsDropped { get; } = state.Dropped is not null;

        public bool IsPurged { get; } = state.IsPurged;

        public bool HasOffsets { get; } = state.Outline.Offsets.Count > 0;

        public bool HoldsRejected { get; } = RejectedMessages.AreKeptIn(state.Outline);

        public string MetadataKey { get; } = state.Root.Metadata;

        public long Version { get; } = state.Root.Version;

        /// <summary>The number of preceding versions whose metadata files have not been deleted.</summary>
        public int EarlierFileCount { get; } = state.Metadata.EarlierFiles.Count;

        public long[] Snapshots { get; } = [.. state.Metadata.Snapshots.Select(snapshot => snapshot.Id)];
    }
}
