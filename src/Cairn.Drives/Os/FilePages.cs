using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>Loads ranges of a file into the page cache, and evicts them.</summary>
/// <remarks>Failure: all methods throw ObjectDisposedException if the file is closed.</remarks>
internal static unsafe partial class FilePages
{
    // The kernel truncates an advice to the device's largest request, which is rarely smaller than this.
    private const int AdviceBytes = 256 << 10;

    private const int WillNeed = 3;
    private const int DontNeed = 4;
    private const int Readable = 1;
    private const int Shared = 1;

    /// <summary>Whether a range of a few megabytes is in the page cache. Unlike a read, this starts no I/O.</summary>
    /// <returns>False also if the system does not say.</returns>
    public static bool AreCached(SafeFileHandle file, long offset, int length)
    {
        int pageSize = Environment.SystemPageSize;
        int before = (int)(offset % pageSize);
        nuint size = (nuint)(before + length);
        nint address = Map(0, size, Readable, Shared, file, offset - before);
        if (address == -1)
        {
            return false;
        }

        int count = (before + length + pageSize - 1) / pageSize;
        byte* pages = stackalloc byte[count];
        bool isKnown = FindResident(address, size, pages) == 0;
        _ = Unmap(address, size);
        return isKnown && !new ReadOnlySpan<byte>(pages, count).Contains((byte)0);
    }

    /// <summary>Requests a whole range from the device at once, and waits until it is in the page cache.</summary>
    /// <remarks>The lock is held while the range is requested, but not during the wait.</remarks>
    /// <exception cref="IOException">The device failed.</exception>
    public static void Load(SafeFileHandle file, long offset, int length, Lock requesting)
    {
        long end = offset + length;
        long start = offset - (offset % Environment.SystemPageSize);
        lock (requesting)
        {
            for (long at = start; at < end; at += AdviceBytes)
            {
                _ = Advise(file, at, Math.Min(AdviceBytes, end - at), WillNeed);
            }
        }

        // The device may complete the requests in any order.
        Span<byte> last = stackalloc byte[1];
        for (long at = start; at < end; at += AdviceBytes)
        {
            _ = RandomAccess.Read(file, last, Math.Min(at + AdviceBytes, end) - 1);
        }
    }

    /// <summary>Frees the pages of a range that has been written out.</summary>
    public static void Evict(SafeFileHandle file, long offset, long length) =>
        _ = Advise(file, offset, length, DontNeed);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle file, long offset, long length, int advice);

    [LibraryImport("libc", EntryPoint = "mmap")]
    private static partial nint Map(nint address, nuint size, int access, int flags, SafeFileHandle file, long offset);

    [LibraryImport("libc", EntryPoint = "mincore")]
    private static partial int FindResident(nint address, nuint size, byte* pages);

    [LibraryImport("libc", EntryPoint = "munmap")]
    private static partial int Unmap(nint address, nuint size);
}
