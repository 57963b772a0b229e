using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>Recognizes the file systems on which an overwrite is cheaper to sync than an append.</summary>
/// <remarks>
/// XFS and ext4 overwrite in place, without a commit of their journal. ZFS and Btrfs allocate new blocks for each
/// write, and tmpfs has nothing to sync.
/// See: statfs(2), whose structure is the same on x64 and ARM64.
/// </remarks>
internal static unsafe partial class OverwriteSupport
{
    private const long Xfs = 0x58465342;
    private const long Ext4 = 0xef53;

    /// <returns>The free bytes of the file's file system, or zero unless it is known to overwrite in place.</returns>
    public static long ReadFreeBytes(SafeFileHandle file)
    {
        FileSystemStatus status;
        bool isInPlace = GetStatus(file, &status) == 0 && status.Type is Xfs or Ext4;
        return isInPlace ? status.AvailableBlocks * status.BlockSize : 0;
    }

    [LibraryImport("libc", EntryPoint = "fstatfs")]
    private static partial int GetStatus(SafeFileHandle file, FileSystemStatus* status);

    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileSystemStatus
    {
        [FieldOffset(0)]
        public long Type;

        [FieldOffset(8)]
        public long BlockSize;

        [FieldOffset(32)]
        public long AvailableBlocks;
    }
}
