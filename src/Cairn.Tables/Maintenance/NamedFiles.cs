using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Maintenance;

/// <summary>Finds out which files a state of a table needs. It fails if any manifest cannot be read.</summary>
internal static class NamedFiles
{
    public static async Task<HashSet<string>> ListAsync(TableCore core, TableState state, CancellationToken cancellationToken)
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

    /// <summary>Returns those of a table's listed files that are not among the named files of a later state.</summary>
    public static List<ListedObject> FindOthers(List<ListedObject> listed, HashSet<string> named)
    {
        // Some S3 clients collapse slashes or decode escapes, so a file's key can differ from its path in a manifest.
        HashSet<string> unlisted = [.. named.Except(listed.Select(item => item.Key)).Select(key => Path.GetFileName(key))];
        return listed.FindAll(item => !named.Contains(item.Key) && !unlisted.Contains(Path.GetFileName(item.Key)));
    }
}
