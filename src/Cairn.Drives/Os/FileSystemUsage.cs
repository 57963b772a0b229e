using System.Runtime.InteropServices;

namespace Cairn.Drives.Os;

/// <summary>Reads the bytes and inodes of a file system. The framework reports no inodes.</summary>
/// <remarks>See: statvfs(3), whose structure is the same in glibc and musl on all 64-bit processors.</remarks>
internal static unsafe partial class FileSystemUsage
{
    /// <exception cref="DriveIoException">The path does not exist, or the device failed.</exception>
    public static DriveUsage Read(string path)
    {
        FileSystemStatus status;
        fixed (byte* name = Index.RocksDb.RocksDbOptions.Utf8Path(path))
        {
            if (GetStatus(name, &status) != 0)
            {
                throw OsFault.FromErrno(Marshal.GetLastSystemError(), "Reading the free space of " + path);
            }
        }

        // File systems without a limit report zero or all ones. CephFS reports all ones as its free inodes.
        bool hasLimit = status.Inodes > 0 && status.FreeInodes >= 0;
        return new DriveUsage(status.Blocks * status.BlockSize, status.AvailableBlocks * status.BlockSize)
        {
            TotalInodes = hasLimit ? status.Inodes : 0,
            FreeInodes = hasLimit ? status.FreeInodes : 0,
        };
    }

    [LibraryImport("libc", EntryPoint = "statvfs")]
    private static partial int GetStatus(byte* path, FileSystemStatus* status);

    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileSystemStatus
    {
        [FieldOffset(8)]
        public long BlockSize;

        [FieldOffset(16)]
        public long Blocks;

        [FieldOffset(32)]
        public long AvailableBlocks;

        [FieldOffset(40)]
        public long Inodes;

        [FieldOffset(48)]
        public long FreeInodes;
    }
}
