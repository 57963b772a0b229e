namespace Cairn.Drives.Os;

/// <summary>Small files outside the drives in which a node keeps persistent state.</summary>
/// <remarks>Failure: a file is written whole or not at all, and durable on return.</remarks>
public static class StateFile
{
    /// <summary>Only the file's owner may read or write it.</summary>
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Writes or replaces a file, and creates its folder if necessary.</summary>
    /// <param name="path">The file's path.</param>
    /// <param name="content">The complete content.</param>
    /// <param name="mode">The file's permissions, or null for the process's default.</param>
    /// <exception cref="IOException">The write failed. The file has either its old content or, if only the final sync
    /// failed, the new.</exception>
    public static void Put(string path, ReadOnlySpan<byte> content, UnixFileMode? mode = null)
    {
        string folder = Path.GetDirectoryName(path)!;
        Directory.CreateDirectory(folder);
        string unfinished = path + ".new";
        File.Delete(unfinished);
        using (var file = new FileStream(
            unfinished,
            new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = mode }))
        {
            file.Write(content);
            file.Flush();
            LinuxCalls.SyncContent(file.SafeFileHandle);
        }

        File.Move(unfinished, path, overwrite: true);
        LinuxCalls.SyncDirectory(folder);
    }

    /// <summary>
    /// Creates a file that only its owner may read, unless it already exists. A lock serializes processes that share
    /// the folder.
    /// </summary>
    /// <returns>False if the file already exists, in which case it is left unchanged.</returns>
    /// <exception cref="IOException">The file cannot be written, or its existence could not be checked.</exception>
    public static bool TryCreateSecret(string path, ReadOnlySpan<byte> content)
    {
        string folder = Path.GetDirectoryName(path)!;
        Directory.CreateDirectory(folder);
        using var turn = LinuxCalls.OpenDirectory(folder);
        LinuxCalls.Lock(turn);
        if (PathStatus.IsEntry(path))
        {
            return false;
        }

        Put(path, content, OwnerOnly);
        return true;
    }
}
