namespace Cairn.Cli.Transfers.Local;

/// <summary>What the operating system knows about a file, a folder or a link.</summary>
/// <param name="Kind">The type of the entry.</param>
/// <param name="Size">The size in bytes.</param>
/// <param name="ModifiedAt">The modification time, which programs can set.</param>
/// <param name="ChangedAt">The time of the last change to the content or the metadata.</param>
/// <param name="Identity">The same value for all paths that lead to this entry.</param>
internal readonly record struct FileStatus(
    FileKind Kind, long Size, DateTimeOffset ModifiedAt, DateTimeOffset ChangedAt, (ulong Device, ulong Inode) Identity)
{
    /// <summary>The permission bits. Windows has none.</summary>
    public UnixFileMode Permissions { get; private init; }

    public bool IsFile => Kind == FileKind.File;

    public bool IsFolder => Kind == FileKind.Folder;

    public bool IsLink => Kind == FileKind.Link;

    public static FileStatus FromUnix(
        int mode, long size, DateTimeOffset modifiedAt, DateTimeOffset changedAt, (ulong, ulong) identity)
    {
        FileKind kind = (mode & 0xF000) switch
        {
            0x8000 => FileKind.File,
            0x4000 => FileKind.Folder,
            0xA000 => FileKind.Link,
            _ => FileKind.Special,
        };
        return new(kind, size, modifiedAt, changedAt, identity) { Permissions = (UnixFileMode)(mode & 0x1FF) };
    }

    public static DateTimeOffset ToTime(long unixSeconds, long nanoseconds) => DateTimeOffset
        .FromUnixTimeSeconds(Math.Clamp(unixSeconds, 0, DateTimeOffset.MaxValue.ToUnixTimeSeconds()))
        .AddTicks(nanoseconds / TimeSpan.NanosecondsPerTick);

    public TreeEntry ToEntry(string name) => new(name, Size, ModifiedAt) { ChangedAt = ChangedAt };

    /// <summary>Whether the file still has the size and the modification time of the entry.</summary>
    public bool Matches(TreeEntry entry) => Size == entry.Size && ModifiedAt == entry.ModifiedAt;
}
