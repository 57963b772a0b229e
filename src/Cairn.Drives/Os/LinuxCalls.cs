using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>System calls that the framework does not offer, or not with the needed meaning.</summary>
/// <remarks>The framework's flush ignores errors of some file systems and always writes the metadata too.</remarks>
internal static unsafe partial class LinuxCalls
{
    private const int CloseOnExec = 0x80000;
    private const int KeepSize = 1;
    private const int GetFlags = 3;
    private const int SetFlags = 4;
    private const int Exclusive = 2;
    private const int NonBlocking = 4;
    private const int WithoutWaiting = 8;
    private const int NoAccessTime = 0x40000;
    private const int OfThread = 1;

    /// <summary>For <see cref="MayUse"/>: the permission to access a folder's entries.</summary>
    public const int Enter = 1;

    /// <summary>For <see cref="MayUse"/>.</summary>
    public const int Write = 2;

    /// <summary>For <see cref="MayUse"/>.</summary>
    public const int Read = 4;

    private const int LongestPath = 4096;

    // On ARM, the values of O_DIRECT and O_DIRECTORY are swapped.
    private static readonly bool IsArm = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;
    private static readonly int Direct = IsArm ? 0x10000 : 0x4000;
    private static readonly int WithoutFollowing = IsArm ? 0x8000 : 0x20000;
    private static readonly int ReadOnlyDirectory = (IsArm ? 0x4000 : 0x10000) | CloseOnExec;

    private const int Interrupted = 4;
    private const int TryAgain = 11;
    private const int NoSuchCall = 38;
    private const int NotSupported = 95;

    /// <summary>_exit: ends the process without the exit handlers of its libraries.</summary>
    [LibraryImport("libc", EntryPoint = "_exit")]
    public static partial void EndProcess(int code);

    /// <summary>Lowers the priority of the calling thread, if the system allows it.</summary>
    /// <remarks>POSIX applies this to the whole process, but Linux keeps a priority for each thread.</remarks>
    [LibraryImport("libc", EntryPoint = "nice")]
    public static partial int LowerPriority(int steps);

    /// <summary>Makes the C library return its free pages to the system. Only glibc has this call.</summary>
    public static void TrimHeap()
    {
        try
        {
            _ = MallocTrim(0);
        }
        catch (EntryPointNotFoundException)
        {
            // musl returns free pages by itself.
        }
    }

    /// <summary>Returns how often the calling thread has given up the processor to wait for something.</summary>
    /// <remarks>If the system does not say, every call returns another number, as if the thread had slept.</remarks>
    public static long CountSleeps()
    {
        // On 64-bit Linux, struct rusage consists of 18 longs, and ru_nvcsw is the last but one.
        long* usage = stackalloc long[18];
        return GetResourceUsage(OfThread, usage) == 0 ? usage[16] : Stopwatch.GetTimestamp();
    }

    /// <summary>fdatasync: makes a file's content and length durable.</summary>
    /// <exception cref="DriveIoException">What was written since the last sync may be lost.</exception>
    public static void SyncContent(SafeFileHandle handle)
    {
        bool isHeld = false;
        try
        {
            handle.DangerousAddRef(ref isHeld);
            if (FileDataSync((int)handle.DangerousGetHandle()) != 0)
            {
                throw OsFault.FromErrno(Marshal.GetLastSystemError(), "fdatasync");
            }
        }
        catch (ObjectDisposedException e)
        {
            throw new DriveIoException(DriveFault.Offline, "The file is closed.", e);
        }
        finally
        {
            if (isHeld)
            {
                handle.DangerousRelease();
            }
        }
    }

    /// <summary>O_NOATIME: keeps reads from changing the inode. It has no effect on a file of another user.</summary>
    /// <exception cref="ObjectDisposedException">The file is closed.</exception>
    public static void KeepAccessTime(SafeFileHandle file) => _ = FileControl(file, SetFlags, NoAccessTime);

    /// <summary>fallocate: reserves space for a file without changing its length.</summary>
    /// <remarks>
    /// Errors are ignored. If space is short or the call is unsupported, the writes report any problem.
    /// </remarks>
    /// <exception cref="ObjectDisposedException">The file is closed.</exception>
    public static void TakeBlocks(SafeFileHandle file, long length) => _ = Allocate(file, KeepSize, 0, length);

    /// <summary>O_DIRECT: sets whether later writes bypass the page cache.</summary>
    /// <returns>False when the file system cannot do it.</returns>
    /// <exception cref="ObjectDisposedException">The file is closed.</exception>
    public static bool TrySetDirect(SafeFileHandle file, bool isDirect)
    {
        int flags = FileControl(file, GetFlags, 0);
        return flags >= 0 && FileControl(file, SetFlags, isDirect ? flags | Direct : flags & ~Direct) == 0;
    }

    /// <summary>fsync of a directory: makes its entries durable.</summary>
    /// <exception cref="DriveIoException">NotFound, or entries created since the last sync may be lost.</exception>
    public static void SyncDirectory(string path)
    {
        int descriptor;
        fixed (byte* name = Index.RocksDb.RocksDbOptions.Utf8Path(path))
        {
            descriptor = Open(name, ReadOnlyDirectory);
        }

        if (descriptor < 0)
        {
            throw OsFault.FromErrno(Marshal.GetLastSystemError(), "Opening directory " + path);
        }

        try
        {
            if (FileSync(descriptor) != 0)
            {
                throw OsFault.FromErrno(Marshal.GetLastSystemError(), "fsync of directory " + path);
            }
        }
        finally
        {
            _ = Close(descriptor);
        }
    }

    /// <exception cref="DriveIoException">There is no such directory, or it cannot be opened.</exception>
    public static SafeFileHandle OpenDirectory(string path, bool followsLink = true)
    {
        int descriptor;
        fixed (byte* name = Index.RocksDb.RocksDbOptions.Utf8Path(path))
        {
            descriptor = Open(name, ReadOnlyDirectory | (followsLink ? 0 : WithoutFollowing));
        }

        return descriptor >= 0
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw OsFault.FromErrno(Marshal.GetLastSystemError(), "Opening the folder");
    }

    /// <summary>access(2): whether this process has all of the given permissions.</summary>
    public static bool MayUse(string path, int permissions)
    {
        fixed (byte* name = Index.RocksDb.RocksDbOptions.Utf8Path(path))
        {
            return Access(name, permissions) == 0;
        }
    }

    /// <summary>realpath(3): where a path leads when every link in it is followed.</summary>
    /// <exception cref="DriveIoException">NotFound, or it cannot be followed.</exception>
    public static string ResolvePath(string path)
    {
        byte* resolved = stackalloc byte[LongestPath];
        fixed (byte* name = Index.RocksDb.RocksDbOptions.Utf8Path(path))
        {
            return RealPath(name, resolved) != null
                ? Marshal.PtrToStringUTF8((nint)resolved)!
                : throw OsFault.FromErrno(Marshal.GetLastSystemError(), "Resolving " + path);
        }
    }

    /// <summary>An advisory lock that ends with the process or with the handle, whichever comes first.</summary>
    /// <returns>False if another process, or another handle, holds the lock.</returns>
    public static bool TryLock(SafeFileHandle handle) =>
        FileLock((int)handle.DangerousGetHandle(), Exclusive | NonBlocking) == 0;

    /// <summary>Waits for the same kind of lock. Use it only for locks that are held briefly.</summary>
    /// <exception cref="DriveIoException">The file system has no locks.</exception>
    public static void Lock(SafeFileHandle handle)
    {
        while (FileLock((int)handle.DangerousGetHandle(), Exclusive) != 0)
        {
            int error = Marshal.GetLastSystemError();
            if (error != Interrupted)
            {
                throw OsFault.FromErrno(error, "Locking the folder");
            }
        }
    }

    /// <summary>preadv2 with RWF_NOWAIT: reads from the page cache without waiting for the device.</summary>
    /// <returns>The number of bytes read, which may be less than requested. It is -1 if the read would block or the
    /// file system does not support this.</returns>
    /// <exception cref="DriveIoException">The device failed; Offline when the file is closed.</exception>
    public static int ReadCached(SafeFileHandle handle, long offset, Span<byte> first, Span<byte> second = default)
    {
        bool isHeld = false;
        try
        {
            handle.DangerousAddRef(ref isHeld);
            fixed (byte* firstStart = first, secondStart = second)
            {
                IoVector* vectors = stackalloc IoVector[] { new(firstStart, (nuint)first.Length), new(secondStart, (nuint)second.Length) };
                nint read = ReadVector((int)handle.DangerousGetHandle(), vectors, second.IsEmpty ? 1 : 2, offset, WithoutWaiting);
                if (read >= 0)
                {
                    return (int)read;
                }
            }

            int error = Marshal.GetLastSystemError();
            return error is TryAgain or NotSupported or Interrupted or NoSuchCall
                ? -1
                : throw OsFault.FromErrno(error, "Reading from the page cache");
        }
        catch (ObjectDisposedException e)
        {
            throw OsFault.ToDriveException(e);
        }
        finally
        {
            if (isHeld)
            {
                handle.DangerousRelease();
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "preadv2")]
    private static partial nint ReadVector(int descriptor, IoVector* vectors, int count, long offset, int flags);

    private readonly struct IoVector(byte* start, nuint length)
    {
        public readonly byte* Start = start;
        public readonly nuint Length = length;
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int MallocTrim(nuint kept);

    [LibraryImport("libc", EntryPoint = "access")]
    private static partial int Access(byte* path, int permissions);

    [LibraryImport("libc", EntryPoint = "realpath")]
    private static partial byte* RealPath(byte* path, byte* resolved);

    [LibraryImport("libc", EntryPoint = "fdatasync")]
    private static partial int FileDataSync(int descriptor);

    [LibraryImport("libc", EntryPoint = "fallocate")]
    private static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int FileControl(SafeFileHandle file, int command, int argument);

    [LibraryImport("libc", EntryPoint = "fsync")]
    private static partial int FileSync(int descriptor);

    [LibraryImport("libc", EntryPoint = "open")]
    private static partial int Open(byte* path, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "getrusage")]
    private static partial int GetResourceUsage(int who, long* usage);

    [LibraryImport("libc", EntryPoint = "flock")]
    private static partial int FileLock(int descriptor, int operation);
}
