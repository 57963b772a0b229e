using Cairn.Backup.Files;
using Cairn.Primitives.Files;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local.Portable;

/// <summary>
/// Local files on macOS and Windows, where folders are used through their paths. It also runs on Linux.
/// </summary>
internal sealed class PortableFiles(IStatusReader status, FileNameRules names) : LocalFiles(names)
{
    private readonly FolderListings _listings = new();

    public override bool ChecksSpelling => true;

    public override FileStatus? Find(string path, bool followsLink) => status.Find(path, followsLink);

    public override FileStatus Stat(SafeFileHandle file) => status.Stat(file);

    /// <remarks>Other programs may keep changing the file, as on Linux. The reader notices that at the end.</remarks>
    public override SafeFileHandle OpenFile(string path) =>
        File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    public override IOpenFolder OpenFolder(string path) => new PortableFolder(path, status, _listings);

    public override void RequireSpelling(string folder, string name) => _listings.Require(folder, name);

    /// <remarks>
    /// These systems cannot sync a whole file system. The sync of the folder empties the device's cache.
    /// </remarks>
    public override void PrepareGroupSync(SafeFileHandle file) => DiskSync.SendToDevice(file);
}
