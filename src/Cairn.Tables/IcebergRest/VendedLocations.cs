using Cairn.Tables.Backups;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.IcebergRest;

/// <summary>Chooses the locations that vended credentials open.</summary>
/// <remarks>
/// Each replacement by Trino adds a location, and the session token that lists them must fit into a request header. The locations of
/// the current snapshot come first, then those of other branches and tags, and then the newest.
/// </remarks>
internal static class VendedLocations
{
    private const int MaxFurther = 16;

    public static async Task<IReadOnlyList<string>> ChooseAsync(
        TableMetadata table, SnapshotReader snapshots, CancellationToken cancellationToken)
    {
        if (table.MoreLocations.Count <= MaxFurther)
        {
            return [table.Location, .. table.MoreLocations];
        }

        List<string> used = [];
        IEnumerable<long> heads = table.Refs.Where(named => !BackupName.IsTag(named.Key))
            .OrderBy(named => named.Key != TableMetadata.MainBranch).Select(named => named.Value).Distinct().Take(MaxFurther);
        foreach (Snapshot head in heads.Select(id => table.FindSnapshot(id)).OfType<Snapshot>())
        {
            try
            {
                SnapshotFiles files = await snapshots.ReadAsync(table, head, cancellationToken);
                HashSet<string> folders = [.. files.Live.Select(entry => entry.File.Path)
                    .Concat(files.Manifests.Select(pair => pair.Manifest.Path)).Append(head.ManifestList).Select(FolderOf)];
                used.AddRange(table.MoreLocations.Where(location => folders.Contains(FolderOf(location))));
            }
            catch (Exception failure) when (failure is FileGoneException or TableException { Error: TableError.Damaged })
            {
                // The table must still load, so that an engine can roll it back.
            }
        }

        return [table.Location, .. used.Union(table.MoreLocations.Reverse()).Take(MaxFurther)];
    }

    /// <summary>The second part of a key distinguishes the locations of one table.</summary>
    private static string FolderOf(string path) => StoreKeys.KeyOf(path).Split('/')[1];
}
