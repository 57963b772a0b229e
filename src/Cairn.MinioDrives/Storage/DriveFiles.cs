using Cairn.MinioDrives.Formats;

namespace Cairn.MinioDrives.Storage;

/// <summary>Opens and lists the files of MinIO's drives, and only ever for reading.</summary>
/// <remarks>
/// Purpose: the drives may be on other nodes, so the reader reaches their files only through this class.
/// Failure: only a path that does not exist counts as absent. Any other error, such as a denied permission, throws.
/// </remarks>
public abstract class DriveFiles
{
    /// <summary>Enough for an xl.meta with 15,000 versions that all have inline data of the default maximum size.</summary>
    private const int MaxMetadataBytes = 256 << 20;

    /// <summary>The files of this machine.</summary>
    public static DriveFiles Local { get; } = new LocalFiles();

    public abstract PathKind Stat(string path);

    public abstract IEnumerable<FolderEntry> List(string folder);

    public abstract DriveFile Open(string path);

    /// <summary>Announces that these folders are about to be listed, and that their xl.meta files are about to be read.</summary>
    public virtual void Prefetch(IEnumerable<string> folders)
    {
    }

    internal bool IsFile(string path) => Stat(path) == PathKind.File;

    internal bool IsFolder(string path) => Stat(path) == PathKind.Folder;

    /// <summary>Returns false both if the path is absent and if it cannot be examined.</summary>
    internal bool IsVisible(string path)
    {
        try
        {
            return Stat(path) != PathKind.Absent;
        }
        catch (Exception error) when (Decoding.IsReadFailure(error))
        {
            return false;
        }
    }

    /// <summary>Opens a file, which must still have the modification time that the listing saw.</summary>
    internal DriveFile Open(string path, DateTime modified)
    {
        DriveFile file = Open(path);
        if (modified != file.Modified)
        {
            file.Dispose();
            throw new InvalidDataException($"{path} changed during the migration. Stop MinIO and try again.");
        }

        return file;
    }

    /// <summary>Reads a whole metadata file, or returns null if there is none.</summary>
    internal (byte[] Content, DateTime Modified)? Find(string path)
    {
        if (!IsFile(path))
        {
            return null;
        }

        using DriveFile file = Open(path);
        long size = file.SizeBytes;
        if (size > MaxMetadataBytes)
        {
            throw new InvalidDataException($"{path} is larger than {MaxMetadataBytes >> 20} MiB, the limit for a metadata file.");
        }

        byte[] content = new byte[size];
        file.Fill(content, 0);
        return (content, file.Modified);
    }
}
