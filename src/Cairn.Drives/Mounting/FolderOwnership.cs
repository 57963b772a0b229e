using System.Runtime.InteropServices;
using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Mounting;

/// <summary>Lets root find the owner of a drive, and give unused folders to an ordinary user.</summary>
/// <remarks>
/// Invariants: a folder with data keeps its owner, and no change is recursive. No change follows a link in any part of
/// the path, because the ordinary user could have placed that link. The folder stays open from the check to the change.
/// </remarks>
public static partial class FolderOwnership
{
    private const string StatePrefix = ".cairn-";

    // A store's own files reveal its user. The drive's folder may belong to root and be writable for everybody.
    private static readonly string[] StoreNames =
        [DriveFormat.FileName, DriveLock.FileName, NestedDrive.FolderName, ".minio.sys", ".rustfs.sys"];

    /// <summary>Returns the owner of the data in a drive, or null if it has none or its device has failed.</summary>
    public static UnixUser? FindOwner(string drive)
    {
        try
        {
            if (!PathStatus.IsFolder(drive))
            {
                return null;
            }

            bool isReadable = ProcessUser.MayRead(drive);
            if (isReadable && BucketFolders.IsNewDrive(drive))
            {
                return null;
            }

            PathStatus? status = (isReadable ? StoreNames : [])
                .Select(name => PathStatus.FindEntry(Path.Join(drive, name)))
                .Append(PathStatus.Find(drive))
                .FirstOrDefault(found => found is not null);
            return status is { } known ? new UnixUser(known.Owner, known.Group) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Opening the drive reports the problem.
            return null;
        }
    }

    /// <summary>Creates a drive's folder if it is missing, and tries to give it to a user if it is new.</summary>
    public static void GiveNewDrive(string path, UnixUser user) => Change(path, mayCreate: true, folder =>
    {
        if (BucketFolders.IsNewDrive(folder))
        {
            Give(folder, BucketFolders.ListEmpty(folder).Except(BucketFolders.ListMounted(path)), user);
        }
    });

    /// <summary>Tries to give a folder to a user if it is empty, or holds only the state files of a node.</summary>
    public static void GiveStateFolder(string path, UnixUser user) => Change(path, mayCreate: false, folder =>
    {
        string[] names = [.. BucketFolders.ListNames(folder)];
        if (names.All(name => name.StartsWith(StatePrefix, StringComparison.Ordinal)))
        {
            Give(folder, names, user);
        }
    });

    /// <summary>Makes root give a new file to the owner of the file that it will replace, if there is one.</summary>
    /// <exception cref="DriveIoException">The owner could not be changed.</exception>
    public static void KeepOwner(SafeFileHandle file, string replaced)
    {
        if (ProcessUser.IsRoot
            && PathStatus.FindEntry(replaced) is { Owner: not 0 } old
            && ChangeOwner(file, old.Owner, old.Group) != 0)
        {
            throw OsFault.FromErrno(Marshal.GetLastPInvokeError(), $"Keeping the owner of {replaced}");
        }
    }

    private static void Give(string folder, IEnumerable<string> names, UnixUser user)
    {
        foreach (string name in names.Append("."))
        {
            // Some file systems have no owners, so the caller checks the user's access instead of this result.
            _ = ChangeOwner($"{folder}/{name}", user.Id, user.Group);
        }
    }

    private static void Change(string path, bool mayCreate, Action<string> change)
    {
        PinnedFolder folder = new("/");
        try
        {
            foreach (string name in Path.GetFullPath(path).Split('/', StringSplitOptions.RemoveEmptyEntries))
            {
                using PinnedFolder parent = folder;
                string child = Path.Join(parent.Path, name);
                if (mayCreate && !PathStatus.IsEntry(child))
                {
                    Directory.CreateDirectory(child);
                    LinuxCalls.SyncDirectory(parent.Path);
                }

                folder = new PinnedFolder(child, followsLink: false);
            }

            change(folder.Path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The folder keeps its owner. If that prevents its use, opening it reports the problem.
        }
        finally
        {
            folder.Dispose();
        }
    }

    [LibraryImport("libc", EntryPoint = "lchown", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(string path, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    private static partial int ChangeOwner(SafeFileHandle file, uint user, uint group);
}
