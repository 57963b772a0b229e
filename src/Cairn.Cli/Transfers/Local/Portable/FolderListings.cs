namespace Cairn.Cli.Transfers.Local.Portable;

/// <summary>Remembers how the entries of recently used folders are spelled.</summary>
/// <remarks>
/// Purpose: on macOS and Windows, several names can lead to one entry. They may differ in case or in Unicode
/// normalization, or one may be the 8.3 alias of another. Two keys would then silently share a file. Only the name
/// that the folder lists is accepted, which needs no knowledge of the file system's rules.
/// Concurrency: a caller that creates an entry holds <see cref="Naming"/> from its check until it has added the name.
/// </remarks>
internal sealed class FolderListings
{
    /// <summary>Keys arrive in order, so the workers of a transfer use only a few folders at any time.</summary>
    private const int MaxFolders = 256;

    /// <summary>The folder that was used last is at the end.</summary>
    private readonly OrderedDictionary<string, HashSet<string>> _folders = [];

    public Lock Naming { get; } = new();

    /// <summary>Throws unless the folder lists an existing entry under exactly this name.</summary>
    public void Require(string folder, string name)
    {
        lock (Naming)
        {
            if (Find(folder)?.Contains(name) != true && !Read(folder).Contains(name))
            {
                throw new IOException(
                    $"the file system takes {name} for an existing name with another spelling; "
                    + "rename the file or the key, or leave it out with --exclude");
            }
        }
    }

    /// <summary>Records a new folder. It stays usable even if the file system lists it in a normalized form.</summary>
    public void AddFolder(string folder, string name)
    {
        lock (Naming)
        {
            (Find(folder) ?? Read(folder)).Add(name);
        }
    }

    public void Remove(string folder, string name)
    {
        lock (Naming)
        {
            Find(folder)?.Remove(name);
        }
    }

    private HashSet<string>? Find(string folder)
    {
        if (_folders.Remove(folder, out HashSet<string>? names))
        {
            _folders.Add(folder, names);
        }

        return names;
    }

    private HashSet<string> Read(string folder)
    {
        HashSet<string> names =
            [.. Directory.EnumerateFileSystemEntries(folder).Select(path => Path.GetFileName(path))];
        _folders[folder] = names;
        if (_folders.Count > MaxFolders)
        {
            _folders.RemoveAt(0);
        }

        return names;
    }
}
