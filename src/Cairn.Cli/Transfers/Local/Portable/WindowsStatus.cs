using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local.Portable;

/// <summary>Reads the status of files on Windows.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsStatus : IStatusReader
{
    private const string Library = "kernel32.dll";
    private const int FileNotFound = 2;
    private const int PathNotFound = 3;
    private const int InvalidName = 123;
    private const int ReadAttributes = 0x80;
    private const int AllowFolder = 0x02000000;
    private const int OpenLinkItself = 0x00200000;
    private const int BasicClass = 0;
    private const int TagClass = 9;

    /// <summary>The bit of a reparse tag which says that the entry stands for another path.</summary>
    private const uint NameSurrogate = 0x20000000;

    private static readonly long UnixEpochFileTime = DateTime.UnixEpoch.ToFileTimeUtc();

    public FileStatus? Find(string path, bool followsLink)
    {
        string fullPath = Path.GetFullPath(path);
        OpenOptions options = new(AllowFolder | (followsLink ? 0 : OpenLinkItself));
        using SafeFileHandle handle =
            Open(ToLongPath(fullPath), ReadAttributes, FileShare.ReadWrite | FileShare.Delete, FileMode.Open, options);
        if (handle.IsInvalid)
        {
            Require(Marshal.GetLastPInvokeError() is FileNotFound or PathNotFound or InvalidName);
            return null;
        }

        FileStatus status = Stat(handle);
        if (status.Identity.Inode is 0 or ulong.MaxValue)
        {
            // Some network file systems have no file ids. Each of their folders would seem to contain itself.
            status = status with { Identity = (0, (uint)fullPath.GetHashCode(StringComparison.OrdinalIgnoreCase)) };
        }

        return !followsLink && IsLink(fullPath, handle) ? status with { Kind = FileKind.Link } : status;
    }

    public FileStatus Stat(SafeFileHandle file)
    {
        Require(ReadDetails(file, out Details details));
        Require(ReadTimes(file, BasicClass, out Times times, Marshal.SizeOf<Times>()));

        // FAT has no change time, and a copy can inherit that of its original. The copy's creation time is new, though.
        return new FileStatus(
            details.Attributes.HasFlag(FileAttributes.Directory) ? FileKind.Folder : FileKind.File,
            ((long)details.SizeHigh << 32) | details.SizeLow,
            ToTime(times.Modified),
            ToTime(Math.Max(times.Changed == 0 ? times.Modified : times.Changed, times.Created)),
            (details.Volume, ((ulong)details.IndexHigh << 32) | details.IndexLow));
    }

    /// <summary>
    /// Cloud and deduplicated files are reparse points too. One whose tag is unknown is taken for a link.
    /// </summary>
    private static bool IsLink(string path, SafeFileHandle handle) =>
        File.GetAttributes(path).HasFlag(FileAttributes.ReparsePoint)
        && (!ReadTag(handle, TagClass, out Reparse reparse, Marshal.SizeOf<Reparse>())
            || reparse.Tag == 0
            || (reparse.Tag & NameSurrogate) != 0);

    /// <summary>The prefix lifts the limit of 260 characters.</summary>
    private static string ToLongPath(string fullPath) => fullPath switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] => fullPath,
        ['\\', '\\', .. var share] => @"\\?\UNC\" + share,
        _ => @"\\?\" + fullPath,
    };

    private static DateTimeOffset ToTime(long fileTime)
    {
        long ticks = Math.Max(fileTime, UnixEpochFileTime) - UnixEpochFileTime;
        return FileStatus.ToTime(
            ticks / TimeSpan.TicksPerSecond, ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick);
    }

    private static void Require(bool hasSucceeded)
    {
        if (!hasSucceeded)
        {
            throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }
    }

    [DllImport(Library, EntryPoint = "CreateFile2", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern SafeFileHandle Open(
        string path, int access, FileShare share, FileMode mode, in OpenOptions options);

    [DllImport(Library, EntryPoint = "GetFileInformationByHandle", SetLastError = true)]
    private static extern bool ReadDetails(SafeFileHandle file, out Details details);

    [DllImport(Library, EntryPoint = "GetFileInformationByHandleEx", SetLastError = true)]
    private static extern bool ReadTimes(SafeFileHandle file, int informationClass, out Times times, int sizeBytes);

    [DllImport(Library, EntryPoint = "GetFileInformationByHandleEx")]
    private static extern bool ReadTag(SafeFileHandle file, int informationClass, out Reparse reparse, int sizeBytes);

    /// <summary>CREATEFILE2_EXTENDED_PARAMETERS of a 64-bit process.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private readonly struct OpenOptions(int flags)
    {
        [FieldOffset(0)] public readonly int SizeBytes = 32;
        [FieldOffset(4)] public readonly int Attributes = 0;
        [FieldOffset(8)] public readonly int Flags = flags;
        [FieldOffset(12)] public readonly int SecurityFlags = 0;
        [FieldOffset(16)] public readonly nint Security = 0;
        [FieldOffset(24)] public readonly nint Template = 0;
    }

    /// <summary>BY_HANDLE_FILE_INFORMATION.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 52)]
    private readonly struct Details
    {
        [FieldOffset(0)] public readonly FileAttributes Attributes;
        [FieldOffset(28)] public readonly uint Volume;
        [FieldOffset(32)] public readonly uint SizeHigh;
        [FieldOffset(36)] public readonly uint SizeLow;
        [FieldOffset(44)] public readonly uint IndexHigh;
        [FieldOffset(48)] public readonly uint IndexLow;
    }

    /// <summary>FILE_BASIC_INFO.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 40)]
    private readonly struct Times
    {
        [FieldOffset(0)] public readonly long Created;
        [FieldOffset(16)] public readonly long Modified;
        [FieldOffset(24)] public readonly long Changed;
    }

    /// <summary>FILE_ATTRIBUTE_TAG_INFO.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 8)]
    private readonly struct Reparse
    {
        [FieldOffset(4)] public readonly uint Tag;
    }
}
