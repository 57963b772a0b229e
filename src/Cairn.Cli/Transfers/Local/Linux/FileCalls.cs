using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local.Linux;

/// <summary>The Linux calls that work relative to an open folder. The runtime only takes paths, and follows the links in them.</summary>
/// <remarks>Failure: an IOException with the system's description of the error.</remarks>
[SupportedOSPlatform("linux")]
internal static class FileCalls
{
    private const int NoEntry = 2;
    private const int AlreadyExists = 17;
    private const int NotAFolder = 20;
    private const int CloseOnExec = 0x80000;
    private const int NonBlocking = 0x800;
    private const int SetFlags = 4;
    private const int CreateNewForWriting = 0x1 | 0x40 | 0x80;
    private const int StatLinkItself = 0x100;
    private const int StatHandleItself = 0x1000;
    private const int RemoveFolder = 0x200;
    private const int BasicStatus = 0x7FF;
    private const int StartWrite = 2;
    private const int MayRead = 4;
    private const int MayWrite = 2;
    private const int AllPermissions = 0x1FF;
    private const int ReadWritePermissions = 0x1B6;

    private static readonly bool IsArm = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;
    private static readonly int OnlyFolder = IsArm ? 0x4000 : 0x10000;
    private static readonly int NoFollow = IsArm ? 0x8000 : 0x20000;

    /// <summary>AT_FDCWD, which makes a name an ordinary path.</summary>
    public static SafeFileHandle WorkingFolder { get; } = new(-100, ownsHandle: false);

    public static uint UserId => GetUserId();

    public static bool CanRead(string path) => Access(Encode(path), MayRead) == 0;

    public static bool CanWrite(string path) => Access(Encode(path), MayWrite) == 0;

    /// <summary>Whether the path is a folder of the current user, and not a link to one.</summary>
    public static bool IsOwnFolder(string path) =>
        StatAt(WorkingFolder, Encode(path), StatLinkItself, BasicStatus, out Statx status) == 0
        && status.ToStatus().IsFolder && status.Owner == UserId;

    /// <returns>Null if the name does not exist.</returns>
    public static FileStatus? Find(SafeFileHandle folder, string name, bool followsLink) =>
        StatAt(folder, Encode(name), followsLink ? 0 : StatLinkItself, BasicStatus, out Statx status) == 0
        ? status.ToStatus()
        : Marshal.GetLastPInvokeError() is NoEntry or NotAFolder ? null
        : throw LastError();

    public static FileStatus Stat(SafeFileHandle file) =>
        StatAt(file, [0], StatHandleItself, BasicStatus, out Statx status) == 0 ? status.ToStatus() : throw LastError();

    /// <summary>Opens a file or a folder for reading, and follows links.</summary>
    /// <remarks>A pipe must not block the call. The flag is then cleared, because the runtime ignores offsets on such a handle.</remarks>
    public static SafeFileHandle Open(string path)
    {
        SafeFileHandle file = Own(OpenAt(WorkingFolder, Encode(path), NonBlocking | CloseOnExec, 0));
        if (Control(file, SetFlags, 0) < 0)
        {
            using (file)
            {
                throw LastError();
            }
        }

        return file;
    }

    /// <summary>Opens a subfolder, but never a link to one.</summary>
    /// <returns>Null if the name does not exist.</returns>
    public static SafeFileHandle? TryOpenFolder(SafeFileHandle parent, string name)
    {
        int descriptor = OpenAt(parent, Encode(name), OnlyFolder | NoFollow | CloseOnExec, 0);
        return (descriptor < 0 ? Marshal.GetLastPInvokeError() : 0) switch
        {
            NoEntry => null,
            NotAFolder => throw LocalFiles.FolderNeeded(name),
            _ => Own(descriptor),
        };
    }

    public static void EnsureFolder(SafeFileHandle parent, string name)
    {
        if (MakeFolderAt(parent, Encode(name), AllPermissions) < 0 && Marshal.GetLastPInvokeError() != AlreadyExists)
        {
            throw LastError();
        }
    }

    public static SafeFileHandle Create(SafeFileHandle folder, string name, UnixFileMode? permissions) =>
        Own(OpenAt(folder, Encode(name), CreateNewForWriting | CloseOnExec, (int?)permissions ?? ReadWritePermissions));

    public static void Rename(SafeFileHandle folder, string from, string to) => Check(RenameAt(folder, Encode(from), folder, Encode(to)));

    public static void Delete(SafeFileHandle folder, string name) => Check(UnlinkAt(folder, Encode(name), 0));

    public static void DeleteEmptyFolder(SafeFileHandle parent, string name) => Check(UnlinkAt(parent, Encode(name), RemoveFolder));

    /// <summary>Starts writing a file to its device without waiting. The later sync reports any error.</summary>
    public static void StartWriteback(SafeFileHandle file) => _ = SyncRange(file, 0, 0, StartWrite);

    public static void SyncFileSystem(SafeFileHandle folder) => Check(SyncAll(folder));

    private static byte[] Encode(string name) => Encoding.UTF8.GetBytes(name + "\0");

    private static SafeFileHandle Own(int descriptor) => new(Check(descriptor), ownsHandle: true);

    private static int Check(int result) => result >= 0 ? result : throw LastError();

    private static IOException LastError() => new(Marshal.GetLastPInvokeErrorMessage());

    [DllImport("libc", EntryPoint = "geteuid")]
    private static extern uint GetUserId();

    [DllImport("libc", EntryPoint = "access")]
    private static extern int Access(byte[] name, int mode);

    [DllImport("libc", EntryPoint = "statx", SetLastError = true)]
    private static extern int StatAt(SafeFileHandle folder, byte[] name, int flags, int mask, out Statx status);

    [DllImport("libc", EntryPoint = "openat", SetLastError = true)]
    private static extern int OpenAt(SafeFileHandle folder, byte[] name, int flags, int mode);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static extern int Control(SafeFileHandle file, int command, int argument);

    [DllImport("libc", EntryPoint = "mkdirat", SetLastError = true)]
    private static extern int MakeFolderAt(SafeFileHandle folder, byte[] name, int mode);

    [DllImport("libc", EntryPoint = "renameat", SetLastError = true)]
    private static extern int RenameAt(SafeFileHandle fromFolder, byte[] from, SafeFileHandle toFolder, byte[] to);

    [DllImport("libc", EntryPoint = "unlinkat", SetLastError = true)]
    private static extern int UnlinkAt(SafeFileHandle folder, byte[] name, int flags);

    [DllImport("libc", EntryPoint = "sync_file_range")]
    private static extern int SyncRange(SafeFileHandle file, long offset, long length, int flags);

    [DllImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static extern int SyncAll(SafeFileHandle folder);
}
