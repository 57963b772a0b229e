using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>Writes ranges of a file from the page cache to the device. This makes nothing durable.</summary>
/// <remarks>
/// A length of 0 means the rest of the file. On a system without sync_file_range, the sync writes the range.
/// Failure: the kernel reports a lost write once for each open file, to the first call that waits for any of its ranges
/// (see file_fdatawait_range in its documentation). All methods throw ObjectDisposedException if the file is closed.
/// </remarks>
internal partial class WriteBack
{
    private const uint WriteOnly = 2;
    private const uint WriteAndWait = 7;

    /// <summary>Starts writing a range. It does not wait, so a later call still reports any lost write.</summary>
    public void Start(SafeFileHandle file, long offset, long length) => _ = SyncRange(file, offset, length, WriteOnly);

    /// <summary>Writes a range and waits for it.</summary>
    /// <exception cref="DriveIoException">Written bytes are lost, and no later sync will report that.</exception>
    public void Complete(SafeFileHandle file, long offset, long length)
    {
        int error = SyncRange(file, offset, length, WriteAndWait);

        // Without flags the call does nothing, so it fails only if it is unsupported.
        if (error != 0 && SyncRange(file, offset, length, 0) == 0)
        {
            throw OsFault.FromErrno(error, "Writing a file to its device");
        }
    }

    /// <returns>The number of the error, or 0.</returns>
    protected virtual int SyncRange(SafeFileHandle file, long offset, long length, uint flags) =>
        SyncFileRange(file, offset, length, flags) == 0 ? 0 : Marshal.GetLastPInvokeError();

    [LibraryImport("libc", EntryPoint = "sync_file_range", SetLastError = true)]
    private static partial int SyncFileRange(SafeFileHandle file, long offset, long length, uint flags);
}
