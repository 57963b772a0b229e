using System.Runtime.Versioning;
using Cairn.Backup.Files;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local.Linux;

/// <summary>A folder's descriptor. A link that replaces the folder later cannot redirect any operation.</summary>
[SupportedOSPlatform("linux")]
internal sealed class LinuxFolder(SafeFileHandle handle) : IOpenFolder
{
    public FileStatus? Find(string name, bool followsLink) => FileCalls.Find(handle, name, followsLink);

    public IOpenFolder? TryOpenFolder(string name) =>
        FileCalls.TryOpenFolder(handle, name) is { } child ? new LinuxFolder(child) : null;

    public IOpenFolder Reopen() => TryOpenFolder(".") ?? throw LocalFiles.FolderRemoved();

    public void EnsureFolder(string name) => FileCalls.EnsureFolder(handle, name);

    public SafeFileHandle CreateDraft(string draft, string name, FileStatus? old) =>
        FileCalls.Create(handle, draft, old?.Permissions);

    public void Rename(string from, string to) => FileCalls.Rename(handle, from, to);

    public void Delete(string name) => FileCalls.Delete(handle, name);

    public void DeleteEmptyFolder(string name) => FileCalls.DeleteEmptyFolder(handle, name);

    public void Sync() => DiskSync.SyncFile(handle);

    public object ReadSyncGroup() => FileCalls.Stat(handle).Identity.Device;

    public void SyncGroup() => FileCalls.SyncFileSystem(handle);

    public void Dispose() => handle.Dispose();
}
