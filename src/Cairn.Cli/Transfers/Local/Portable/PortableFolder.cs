using System.Security.AccessControl;
using Cairn.Backup.Files;
using Cairn.Cli.Credentials;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local.Portable;

/// <summary>A folder that is known by its full path.</summary>
/// <remarks>
/// Invariants: a subfolder is opened only if it is neither a link nor a junction, and only by its listed name. Unlike
/// on Linux, a local program that replaces a folder with a link after this check can redirect the write in progress.
/// </remarks>
internal sealed class PortableFolder(string path, IStatusReader status, FolderListings listings) : IOpenFolder
{
    public FileStatus? Find(string name, bool followsLink) => status.Find(PathOf(name), followsLink);

    public IOpenFolder? TryOpenFolder(string name)
    {
        if (Find(name, followsLink: false) is not { } found)
        {
            return null;
        }

        if (!found.IsFolder)
        {
            throw LocalFiles.FolderNeeded(name);
        }

        listings.Require(path, name);
        return new PortableFolder(PathOf(name), status, listings);
    }

    public IOpenFolder Reopen() => this;

    public void EnsureFolder(string name)
    {
        lock (listings.Naming)
        {
            if (Find(name, followsLink: false) is not null)
            {
                return;
            }

            Change(name, () => Directory.CreateDirectory(PathOf(name)));
            listings.AddFolder(path, name);
        }

        // SyncGroup covers only the folders that receive files, and not their parents.
        Sync();
    }

    public SafeFileHandle CreateDraft(string draft, string name, FileStatus? old)
    {
        if (old is null)
        {
            return File.OpenHandle(PathOf(draft), FileMode.CreateNew, FileAccess.Write);
        }

        listings.Require(path, name);

        // Only streams can be created with permissions. A stream that is never disposed leaves its handle open.
        return CreateLike(PathOf(draft), PathOf(name), old.Value.Permissions).SafeFileHandle;
    }

    public void Rename(string from, string to)
    {
        lock (listings.Naming)
        {
            // Another worker may have stored a key with another spelling since the draft was created.
            bool exists = Find(to, followsLink: false) is not null;
            if (exists)
            {
                listings.Require(path, to);
            }

            Change(to, () => File.Move(PathOf(from), PathOf(to), overwrite: exists));
        }
    }

    public void Delete(string name)
    {
        Change(name, () => File.Delete(PathOf(name)));
        listings.Remove(path, name);
    }

    public void DeleteEmptyFolder(string name)
    {
        Change(name, () => Directory.Delete(PathOf(name)));
        listings.Remove(path, name);
    }

    public void Sync() => DiskSync.SyncFolder(path);

    public object ReadSyncGroup() => path;

    public void SyncGroup()
    {
        // A sync may have replaced the folder with a file since the last call.
        if (Directory.Exists(path))
        {
            Sync();
        }
    }

    public void Dispose()
    {
        // A path holds no resource.
    }

    private static FileStream CreateLike(string draft, string original, UnixFileMode permissions)
    {
        if (OperatingSystem.IsWindows())
        {
            FileSecurity security = new FileInfo(original).GetAccessControl(AccessControlSections.Access);
            return PrivateFile.Open(draft, FileMode.CreateNew, security);
        }

        return new FileStream(draft, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 0,
            UnixCreateMode = permissions,
        });
    }

    private static void Change(string name, Action change)
    {
        try
        {
            change();
        }
        catch (UnauthorizedAccessException denied)
        {
            string causes = OperatingSystem.IsWindows() ? ", and that it is neither read-only nor open elsewhere" : "";
            throw new IOException($"access to {name} is denied; check the permissions{causes}", denied);
        }
    }

    private string PathOf(string name) => Path.Join(path, name);
}
