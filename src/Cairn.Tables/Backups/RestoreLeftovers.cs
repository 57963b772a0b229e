using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Backups;

/// <summary>Chooses the files that a restore of a tables bucket must leave to the orphan sweep, although the backup lacks them.</summary>
/// <remarks>
/// Purpose: a writer may commit such a file after the restore has passed the table's root, and before it deletes the file.
/// Invariant: a table that outlives the restore loses only the metadata files of the commits that are undone. No writer names
/// those again, and a restore of the catalog would take them for the table's newest state.
/// Concurrency: one caller, which passes all keys in order, each before it changes the key.
/// </remarks>
/// <param name="listKeys">Lists the keys of the bucket that have a prefix.</param>
/// <param name="read">Reads a small object of the bucket, or returns null if it does not exist.</param>
public sealed class RestoreLeftovers(
    Func<string, CancellationToken, Task<string[]>> listKeys, Func<string, CancellationToken, Task<byte[]?>> read)
{
    /// <summary>For each root that was passed, whether the restore keeps its table.</summary>
    private readonly Dictionary<string, bool> _survives = [];
    private readonly HashSet<string> _undone = [];
    private string? _folder;
    private bool _isFolderInUse;

    /// <summary>Takes note of a key that the backup has.</summary>
    /// <param name="key">The key.</param>
    /// <param name="isReplaced">The bucket has other content under the key.</param>
    /// <param name="cancellationToken">Nothing is changed.</param>
    public async Task NoteSavedAsync(string key, bool isReplaced, CancellationToken cancellationToken)
    {
        if (ConsistentCopy.IsRoot(key))
        {
            _survives[key[StoreKeys.Roots.Length..]] = true;
            if (isReplaced)
            {
                _undone.UnionWith(await ListHistoryAsync(key, cancellationToken));
            }
        }
        else if (_survives.Count > 0 && FindFolder(key) is { } folder && key == StoreKeys.FolderOf(folder) + TableFiles.OwnerFile)
        {
            // This is a further location of a table. Its mark sorts before its data and metadata.
            _folder = folder;
            _isFolderInUse = true;
        }
    }

    /// <summary>Returns whether a key that the backup lacks must stay.</summary>
    public async Task<bool> MustKeepAsync(string key, CancellationToken cancellationToken)
    {
        if (ConsistentCopy.IsRoot(key))
        {
            _survives[key[StoreKeys.Roots.Length..]] = false;
        }

        if (FindFolder(key) is not { } folder || _undone.Contains(key))
        {
            return false;
        }

        if (folder != _folder)
        {
            _folder = folder;
            _isFolderInUse = _survives.TryGetValue(folder, out bool survives) ? survives : await IsNewAsync(folder, key, cancellationToken);
        }

        return _isFolderInUse;
    }

    private static string? FindFolder(string key) =>
        key.StartsWith(StoreKeys.Tables, StringComparison.Ordinal) && key.Split('/', 3) is [_, var folder, _] ? folder : null;

    // A table may have been created since the roots were listed, or another engine may be writing the files of one. Only a table that
    // has had a root gets a second metadata file, so such a folder without a root is the rest of an interrupted restore.
    private async Task<bool> IsNewAsync(string id, string firstKey, CancellationToken cancellationToken)
    {
        if (!ConsistentCopy.IsRoot(StoreKeys.Roots + id) || firstKey == StoreKeys.FolderOf(id) + TableFiles.OwnerFile)
        {
            return false;
        }

        string[] metadata = await listKeys($"{StoreKeys.FolderOf(id)}metadata/", cancellationToken);
        long version = metadata.Select(TableRoot.VersionOf).DefaultIfEmpty().Max();
        bool isTablesBucket = _survives.Count > 0;
        return version == 1 || (version == 0 && isTablesBucket) || await read(StoreKeys.Roots + id, cancellationToken) is not null;
    }

    private async Task<string[]> ListHistoryAsync(string rootKey, CancellationToken cancellationToken)
    {
        try
        {
            if (await read(rootKey, cancellationToken) is not { } content)
            {
                return [];
            }

            string newest = TableRoot.Decode(content, rootKey).Metadata;
            return await read(newest, cancellationToken) is { } metadata
                ? [newest, .. new TableMetadata(metadata).EarlierFiles.Select(StoreKeys.KeyOf)]
                : [];
        }
        catch (Exception failure) when (failure is TableException || JsonText.IsMalformed(failure))
        {
            // The restore is about to repair this table, and the orphan sweep then finds its files.
            return [];
        }
    }
}
