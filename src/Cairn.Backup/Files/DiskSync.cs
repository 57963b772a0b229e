using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Backup.Files;

/// <summary>Makes files, and the names in a folder, survive a power failure on Linux, macOS and Windows.</summary>
/// <remarks>Failure: an IOException.</remarks>
public static class DiskSync
{
    /// <summary>F_FULLFSYNC. On macOS, fsync leaves the data in the volatile cache of the device.</summary>
    private const int FullSync = 51;

    /// <summary>FILE_FLAG_BACKUP_SEMANTICS, without which Windows does not open a folder.</summary>
    private const FileOptions AllowFolder = (FileOptions)0x02000000;

    private const int Interrupted = 4;

    // EINVAL, EROFS and ENOTSUP mean that the file system cannot sync this kind of file, not that a write was lost.
    private const int InvalidArgument = 22;
    private const int ReadOnlyFileSystem = 30;
    private static readonly int UnsupportedOperation = OperatingSystem.IsMacOS() ? 45 : 95;

    // With these errors, Windows says that it cannot sync a folder.
    private const int InvalidFunction = unchecked((int)0x80070001);
    private const int NotSupported = unchecked((int)0x80070032);
    private const int InvalidParameter = unchecked((int)0x80070057);

    public static void SyncFile(SafeFileHandle file)
    {
        // Network file systems lack the full sync. If the device has failed, the ordinary sync fails too.
        if (!OperatingSystem.IsMacOS() || Control(file, FullSync) < 0)
        {
            SendToDevice(file);
        }
    }

    /// <summary>Like <see cref="SyncFile"/>, but on macOS the data is durable only after the next full sync.</summary>
    public static void SendToDevice(SafeFileHandle file)
    {
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        // RandomAccess.FlushToDisk does not report a failed fsync.
        int error;
        do
        {
            error = Sync(file) < 0 ? Marshal.GetLastPInvokeError() : 0;
        }
        while (error == Interrupted);

        if (error is not (0 or InvalidArgument or ReadOnlyFileSystem) && error != UnsupportedOperation)
        {
            throw new IOException($"the sync to disk failed: {Marshal.GetPInvokeErrorMessage(error)}");
        }
    }

    public static void SyncFolder(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            SyncWindowsFolder(folder);
            return;
        }

        // The runtime refuses to open folders.
        int descriptor = Open(Encoding.UTF8.GetBytes(folder + "\0"), flags: 0);
        if (descriptor < 0)
        {
            throw new IOException($"Cannot open the directory {folder} to sync it to disk");
        }

        using SafeFileHandle handle = new(descriptor, ownsHandle: true);
        SyncFile(handle);
    }

    private static void SyncWindowsFolder(string folder)
    {
        try
        {
            using SafeFileHandle handle = File.OpenHandle(
                folder, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, AllowFolder);
            RandomAccess.FlushToDisk(handle);
        }
        catch (Exception failure) when (failure is UnauthorizedAccessException
            or IOException { HResult: InvalidFunction or NotSupported or InvalidParameter })
        {
            // Network shares cannot sync a folder, and a user may create folders in C:\ but not open it for writing.
            // Windows offers nothing else for these cases.
        }
    }

    [DllImport("libc", EntryPoint = "open")]
    private static extern int Open(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static extern int Sync(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(SafeFileHandle file, int command);
}
