using System.IO.Enumeration;
using Microsoft.Win32.SafeHandles;

namespace Cairn.MinioDrives.Storage;

/// <summary>Opens and lists the files of a drive, and only ever for reading.</summary>
/// <remarks>Failure: only a path that does not exist counts as absent. Any other error, such as a denied permission, throws.</remarks>
internal static class DriveFiles
{
    /// <summary>Enough for an xl.meta with 15,000 versions that all have inline data of the default maximum size.</summary>
    private const int MaxMetadataBytes = 256 << 20;

    private static readonly EnumerationOptions AllEntries = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    public static bool IsFile(string path) => Stat(path) is { } attributes && !attributes.HasFlag(FileAttributes.Directory);

    public static bool IsFolder(string path) => Stat(path) is { } attributes && attributes.HasFlag(FileAttributes.Directory);

    /// <summary>Opens a file. If the listing saw a modification time, the file must still have it.</summary>
    public static SafeFileHandle Open(string path, DateTime? modified = null)
    {
        SafeFileHandle file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        if (modified is not null && modified != File.GetLastWriteTimeUtc(file))
        {
            file.Dispose();
            throw new InvalidDataException($"{path} changed during the migration. Stop MinIO and try again.");
        }

        return file;
    }

    /// <summary>Reads a whole metadata file, or returns null if there is none.</summary>
    public static (byte[] Content, DateTime Modified)? Find(string path)
    {
        if (!IsFile(path))
        {
            return null;
        }

        using SafeFileHandle file = Open(path);
        long size = RandomAccess.GetLength(file);
        byte[] content = size <= MaxMetadataBytes
            ? new byte[size]
            : throw new InvalidDataException($"{path} is larger than {MaxMetadataBytes >> 20} MiB, the limit for a metadata file.");
        Fill(file, content, 0);
        return (content, File.GetLastWriteTimeUtc(file));
    }

    public static void Fill(SafeFileHandle file, Span<byte> buffer, long offset)
    {
        for (int filled = 0; filled < buffer.Length;)
        {
            int size = RandomAccess.Read(file, buffer[filled..], offset + filled);
            filled += size > 0 ? size : throw new InvalidDataException("The file is truncated.");
        }
    }

    public static IEnumerable<FolderEntry> List(string folder) => new FileSystemEnumerable<FolderEntry>(
        folder,
        (ref entry) => new FolderEntry(entry.FileName.ToString(), entry.IsDirectory, entry.Attributes.HasFlag(FileAttributes.ReparsePoint)),
        AllEntries);

    private static FileAttributes? Stat(string path) =>
        new FileInfo(path).Attributes is var attributes and not (FileAttributes)(-1) ? attributes : null;
}
