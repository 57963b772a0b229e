using Cairn.MinioDrives.Storage;

namespace Cairn.Server.Conversion.Files;

/// <summary>Reads MinIO's files on one drive of this node, by paths that another node has sent.</summary>
/// <remarks>
/// Invariants: nothing is written. A path stays within a bucket or a system folder of MinIO, and never passes a symbolic link. Cairn's
/// own folder and the files in the drive's root are therefore out of reach.
/// Failure: a path that breaks these rules throws <see cref="UnauthorizedAccessException"/>, so it is never taken for an absent file.
/// </remarks>
internal sealed class ConfinedDrive(DriveRoot root)
{
    /// <summary>A larger folder holds so many keys that a few requests of its own do not matter.</summary>
    private const int MaxSnapshotEntries = 256;

    /// <summary>An xl.meta is larger only if its key has many versions with inline data.</summary>
    private const int MaxSnapshotMetadataBytes = 1 << 20;

    public PathKind Stat(string path) => root.HasMinio ? DriveFiles.Local.Stat(Resolve(path)) : PathKind.Absent;

    public IEnumerable<FolderEntry> List(string folder) => DriveFiles.Local.List(Resolve(folder))
        .Where(entry => folder != "" || (entry.IsFolder && MinioFiles.IsTopFolder(entry.Name)));

    public FileChunk Read(string path, long offset, int maxBytes)
    {
        FileInfo status = new(Resolve(path));
        if (!path.Contains('/', StringComparison.Ordinal))
        {
            throw Refuse(path);
        }

        // Pipes and devices have the size 0, and opening them could block.
        byte[] content = new byte[Math.Clamp(status.Length - offset, 0, maxBytes)];
        if (content.Length > 0)
        {
            using DriveFile file = DriveFiles.Local.Open(status.FullName);
            file.Fill(content, offset);
        }

        return new FileChunk(status.Length, status.LastWriteTimeUtc, content);
    }

    /// <summary>Returns null if the folder is too large or cannot be read. The caller then asks for each file separately.</summary>
    public FolderSnapshot? FindSnapshot(string folder)
    {
        try
        {
            if (Stat(folder) == PathKind.Absent)
            {
                return new FolderSnapshot(folder, Entries: null, Metadata: null);
            }

            FolderEntry[] entries = [.. List(folder).Take(MaxSnapshotEntries + 1)];
            if (entries.Length > MaxSnapshotEntries)
            {
                return null;
            }

            FileChunk? metadata = entries.Any(entry => entry is { Name: FolderSnapshot.MetadataName, IsFolder: false })
                ? Read($"{folder}/{FolderSnapshot.MetadataName}", 0, MaxSnapshotMetadataBytes)
                : null;
            return metadata?.FileSizeBytes > MaxSnapshotMetadataBytes ? null : new FolderSnapshot(folder, entries, metadata);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
    }

    private string Resolve(string path)
    {
        string[] names = path == "" ? [] : path.Split('/');
        if (!root.HasMinio || path.Contains('\0', StringComparison.Ordinal) || names.Any(name => name is "" or "." or "..")
            || (names is [var top, ..] && !MinioFiles.IsTopFolder(top)))
        {
            throw Refuse(path);
        }

        string resolved = root.Location;
        foreach (string name in names)
        {
            resolved = Path.Join(resolved, name);
            FileAttributes attributes = new FileInfo(resolved).Attributes;
            if (attributes != (FileAttributes)(-1) && attributes.HasFlag(FileAttributes.ReparsePoint))
            {
                throw new UnauthorizedAccessException($"{resolved} is a symbolic link. Replace it with its target.");
            }
        }

        return resolved;
    }

    private UnauthorizedAccessException Refuse(string path) => new($"'{path}' is not among MinIO's files in {root.Location}.");
}
