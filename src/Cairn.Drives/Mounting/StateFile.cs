using Cairn.Drives.Format;
using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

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
        string unfinished = path + CheckedCopy.Suffix;
        Create(unfinished, content, mode);
        File.Move(unfinished, path, overwrite: true);
        LinuxCalls.SyncDirectory(folder);
    }

    /// <summary>Writes a file as <see cref="Put"/> does, and then its <see cref="CheckedCopy"/>.</summary>
    /// <remarks>The checksum covers the path, so the copy of a file in another folder is not valid here.</remarks>
    /// <exception cref="IOException">The write failed. The file has its old content or the new.</exception>
    public static void PutChecked(string path, byte[] content, UnixFileMode? mode = null)
    {
        Put(path, content, mode);
        PutCopy(path, Path.GetFullPath(path), content, mode);
    }

    /// <summary>Reads a file that <see cref="PutChecked"/> or an older release wrote.</summary>
    /// <exception cref="IOException">The file cannot be read, and has no valid copy.</exception>
    public static DocumentCopies ReadChecked(string path) => Read(path, Path.GetFullPath(path));

    /// <param name="path">The file's path.</param>
    /// <param name="name">The name that the checksum covers.</param>
    internal static DocumentCopies Read(string path, string name)
    {
        DocumentCopies copies = ReadCopy(path, name);
        try
        {
            return copies with { Plain = PathStatus.IsEntry(path) ? File.ReadAllBytes(path) : null };
        }
        catch (IOException) when (copies.Checked is not null)
        {
            return copies;
        }
    }

    /// <summary>Reads only the checked copy of a file. One that cannot be read counts as damaged.</summary>
    internal static DocumentCopies ReadCopy(string path, string name)
    {
        string copy = path + CheckedCopy.Suffix;
        try
        {
            return DocumentCopies.Decode(name, owner: null, plain: null, PathStatus.IsFile(copy) ? File.ReadAllBytes(copy) : null);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return new DocumentCopies { IsCopyDamaged = true };
        }
    }

    internal static void PutCopy(string path, string name, byte[] content, UnixFileMode? mode)
    {
        Create(path + CheckedCopy.Suffix, new CheckedCopy(Owner: default, content).Encode(name), mode);
        LinuxCalls.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    private static void Create(string path, ReadOnlySpan<byte> content, UnixFileMode? mode)
    {
        File.Delete(path);
        using FileStream file = new(
            path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = mode });
        file.Write(content);
        file.Flush();
        LinuxCalls.SyncContent(file.SafeFileHandle);
    }
}
