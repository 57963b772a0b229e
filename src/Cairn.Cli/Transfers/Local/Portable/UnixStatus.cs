using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local.Portable;

/// <summary>Reads the status of files through the native library of the .NET runtime.</summary>
/// <remarks>
/// Purpose: the C library's struct stat differs between systems and processors, but the runtime's copy does not. A test
/// on Linux therefore checks the layout that macOS uses, and fails if a new runtime changes it.
/// </remarks>
internal sealed class UnixStatus : IStatusReader
{
    private const string Library = "libSystem.Native";
    private const int NoEntry = 2;
    private const int NotAFolder = 20;

    public FileStatus? Find(string path, bool followsLink)
    {
        byte[] encoded = Encoding.UTF8.GetBytes(path + "\0");
        if ((followsLink ? StatPath(encoded, out NativeStatus status) : StatLink(encoded, out status)) == 0)
        {
            return status.ToStatus();
        }

        if (Marshal.GetLastPInvokeError() is NoEntry or NotAFolder)
        {
            return null;
        }

        throw new IOException(Marshal.GetLastPInvokeErrorMessage());
    }

    public FileStatus Stat(SafeFileHandle file)
    {
        if (StatHandle(file, out NativeStatus status) != 0)
        {
            throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }

        return status.ToStatus();
    }

    [DllImport(Library, EntryPoint = "SystemNative_Stat", SetLastError = true)]
    private static extern int StatPath(byte[] path, out NativeStatus status);

    [DllImport(Library, EntryPoint = "SystemNative_LStat", SetLastError = true)]
    private static extern int StatLink(byte[] path, out NativeStatus status);

    [DllImport(Library, EntryPoint = "SystemNative_FStat", SetLastError = true)]
    private static extern int StatHandle(SafeFileHandle file, out NativeStatus status);

    /// <summary>FileStatus in the runtime's pal_io.h, with spare bytes for fields that it may gain.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private readonly struct NativeStatus
    {
        [FieldOffset(4)] private readonly int _mode;
        [FieldOffset(16)] private readonly long _size;
        [FieldOffset(40)] private readonly long _modifiedSeconds;
        [FieldOffset(48)] private readonly long _modifiedNanoseconds;
        [FieldOffset(56)] private readonly long _changedSeconds;
        [FieldOffset(64)] private readonly long _changedNanoseconds;
        [FieldOffset(88)] private readonly ulong _device;
        [FieldOffset(104)] private readonly ulong _inode;

        public FileStatus ToStatus() => FileStatus.FromUnix(
            _mode,
            _size,
            FileStatus.ToTime(_modifiedSeconds, _modifiedNanoseconds),
            FileStatus.ToTime(_changedSeconds, _changedNanoseconds),
            (_device, _inode));
    }
}
