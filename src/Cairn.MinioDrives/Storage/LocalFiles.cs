using System.IO.Enumeration;
using Microsoft.Win32.SafeHandles;

namespace Cairn.MinioDrives.Storage;

/// <summary>Reads drives that are mounted on this machine.</summary>
internal sealed class LocalFiles : DriveFiles
{
    private static readonly EnumerationOptions AllEntries = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    public override PathKind Stat(string path) => new FileInfo(path).Attributes switch
    {
        (FileAttributes)(-1) => PathKind.Absent,
        var attributes when attributes.HasFlag(FileAttributes.Directory) => PathKind.Folder,
        _ => PathKind.File,
    };

    public override IEnumerable<FolderEntry> List(string folder) => new FileSystemEnumerable<FolderEntry>(
        folder,
        (ref entry) => new FolderEntry(entry.FileName.ToString(), entry.IsDirectory, entry.Attributes.HasFlag(FileAttributes.ReparsePoint)),
        AllEntries);

    public override DriveFile Open(string path) =>
        new LocalFile(File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));

    private sealed class LocalFile(SafeFileHandle handle) : DriveFile
    {
        public override long SizeBytes => RandomAccess.GetLength(handle);

        public override DateTime Modified => File.GetLastWriteTimeUtc(handle);

        protected override int Read(Span<byte> buffer, long offset) => RandomAccess.Read(handle, buffer, offset);

        protected override void Close() => handle.Dispose();
    }
}
