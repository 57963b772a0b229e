namespace Cairn.Cli.Transfers.Local;

/// <summary>Finds out what a target folder already has at the path of a download. It changes nothing and follows no link.</summary>
internal sealed class FolderProbe(string root, LocalFiles files)
{
    /// <summary>
    /// Returns the files that have to be deleted before a name can be written: a file where the name needs a folder, or the files of
    /// a folder that has the name.
    /// </summary>
    /// <returns>Null if nothing is in the way, or if anything but regular files and folders is.</returns>
    public List<string>? FindObstacles(string name)
    {
        string[] segments = name.Split('/');
        for (int count = 1; count <= segments.Length && files.Names.Allows(segments[count - 1]); count++)
        {
            string path = string.Join('/', segments[..count]);
            FileStatus? status = Find(path);
            bool isLast = count == segments.Length;
            if (status is not { IsFolder: true })
            {
                return status is { IsFile: true } && !isLast ? [path] : null;
            }

            if (isLast)
            {
                List<string> found = [];
                return TryCollectFiles(path, found) ? found : null;
            }
        }

        return null;
    }

    /// <summary>Whether the file system ignores case, and has a folder on the path of this name in another spelling.</summary>
    public bool HasRespelledFolder(string name)
    {
        string parent = "";
        foreach (string segment in name.Split('/')[..^1])
        {
            if (!files.Names.Allows(segment) || Find(Path.Join(parent, segment)) is not { IsFolder: true } folder)
            {
                return false;
            }

            // Reading the parent is slow, so it is done only where another spelling leads to the same folder.
            string other = segment.Any(char.IsLower) ? segment.ToUpperInvariant() : segment.ToLowerInvariant();
            if (other != segment && Find(Path.Join(parent, other))?.Identity == folder.Identity && !ReadNames(parent).Contains(segment))
            {
                return true;
            }

            parent = Path.Join(parent, segment);
        }

        return false;
    }

    private FileStatus? Find(string name) => files.Find(Path.Join(root, name), followsLink: false);

    private IEnumerable<string> ReadNames(string folder) =>
        Directory.EnumerateFileSystemEntries(Path.Join(root, folder)).Select(path => Path.GetFileName(path));

    private bool TryCollectFiles(string folder, List<string> found)
    {
        foreach (string child in ReadNames(folder))
        {
            string name = $"{folder}/{child}";
            FileStatus? status = Find(name);
            if (status is { IsFile: true })
            {
                found.Add(name);
            }
            else if (status is not { IsFolder: true } || !TryCollectFiles(name, found))
            {
                return false;
            }
        }

        return true;
    }
}
