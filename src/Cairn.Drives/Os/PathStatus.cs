using System.Runtime.InteropServices;

namespace Cairn.Drives.Os;

/// <summary>The status of a path. All checks of whether a file exists go through this type.</summary>
/// <remarks>
/// Purpose: File.Exists and Directory.Exists also return false if access is denied or the device fails. Code that took
/// this for absence would then format, remove or mark something that is intact.
/// See: statx(2), whose structure is the same on all processors.
/// </remarks>
/// <param name="IsDirectory">Whether the path is a directory, after following links.</param>
/// <param name="Owner">User id.</param>
/// <param name="Device">Number of the device that the file system is on.</param>
public readonly unsafe partial record struct PathStatus(bool IsDirectory, uint Owner, ulong Device)
{
    private const int NoSuchEntry = 2;
    private const int NotADirectory = 20;
    private const int CurrentDirectory = -100;
    private const int WithoutFollowing = 0x100;
    private const uint BasicStatus = 0x7ff;
    private const int KindMask = 0xf000;
    private const int DirectoryKind = 0x4000;

    /// <summary>Group id.</summary>
    public uint Group { get; init; }

    /// <summary>Returns the status of an entry without following a link, or null if there is none.</summary>
    /// <exception cref="DriveIoException">The status could not be read; the message says why.</exception>
    public static PathStatus? FindEntry(string path) => Find(path, WithoutFollowing);

    /// <summary>Returns the path's status, or null if the path does not exist or is a dangling link.</summary>
    /// <exception cref="DriveIoException">The status could not be read; the message says why.</exception>
    public static PathStatus? Find(string path) => Find(path, 0);

    /// <summary>Whether an entry with this name exists, even if it is a dangling link.</summary>
    /// <exception cref="DriveIoException">The status could not be read; the message says why.</exception>
    public static bool IsEntry(string path) => FindEntry(path) is not null;

    /// <exception cref="DriveIoException">The status could not be read; the message says why.</exception>
    public static bool IsFile(string path) => Find(path) is { IsDirectory: false };

    /// <exception cref="DriveIoException">The status could not be read; the message says why.</exception>
    public static bool IsFolder(string path) => Find(path) is { IsDirectory: true };

    private static PathStatus? Find(string path, int flags)
    {
        FileStatus status;
        fixed (byte* name = Index.RocksDb.RocksDbOptions.Utf8Path(path))
        {
            if (GetStatus(CurrentDirectory, name, flags, BasicStatus, &status) == 0)
            {
                return new PathStatus(
                    (status.Mode & KindMask) == DirectoryKind,
                    status.Owner,
                    ((ulong)status.DeviceMajor << 32) | status.DeviceMinor)
                {
                    Group = status.Group,
                };
            }
        }

        int error = Marshal.GetLastSystemError();
        return error is NoSuchEntry or NotADirectory ? null : throw OsFault.FromErrno(error, "Reading the status of " + path);
    }

    [LibraryImport("libc", EntryPoint = "statx")]
    private static partial int GetStatus(int directory, byte* path, int flags, uint mask, FileStatus* status);

    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileStatus
    {
        [FieldOffset(20)]
        public uint Owner;

        [FieldOffset(24)]
        public uint Group;

        [FieldOffset(28)]
        public ushort Mode;

        [FieldOffset(136)]
        public uint DeviceMajor;

        [FieldOffset(140)]
        public uint DeviceMinor;
    }
}
