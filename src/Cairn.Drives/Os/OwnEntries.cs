using Cairn.Primitives.Files;

namespace Cairn.Drives.Os;

/// <summary>Lists and deletes the content of a drive's folders, apart from <see cref="Housekeeping"/>.</summary>
/// <remarks>Failure: the methods throw the framework's file exceptions, or DriveIoException.</remarks>
public static class OwnEntries
{
    /// <summary>Lists the names in a folder, in no particular order.</summary>
    public static IEnumerable<string> List(string folder) => Directory.EnumerateFileSystemEntries(folder)
        .Select(entry => Path.GetFileName(entry))
        .Where(name => !Housekeeping.IsName(name));

    /// <summary>
    /// Deletes a file, a link or a tree. The folders that lead to housekeeping remain. The caller syncs the parent.
    /// </summary>
    public static void Delete(string path)
    {
        if (PathStatus.FindEntry(path) is not { IsDirectory: true })
        {
            File.Delete(path);
            return;
        }

        foreach (string name in List(path).ToArray())
        {
            Delete(Path.Join(path, name));
        }

        try
        {
            // A file server's folder of snapshots may be listed, and still not prevent this.
            Directory.Delete(path);
        }
        catch (IOException) when (IsRemnant(path))
        {
            LinuxCalls.SyncDirectory(path);
        }
    }

    /// <summary>Whether a path is a folder that only housekeeping keeps in existence.</summary>
    internal static bool IsRemnant(string path) => PathStatus.FindEntry(path) is { IsDirectory: true }
        && ProcessUser.MayRead(path)
        && Directory.EnumerateFileSystemEntries(path).Any()
        && List(path).All(name => IsRemnant(Path.Join(path, name)));
}
