using System.Runtime.InteropServices;

namespace Cairn.Brokers;

/// <summary>Returns the memory of decompressed responses to the operating system.</summary>
/// <remarks>Purpose: glibc gives threads separate arenas, and the thread of each broker would keep its largest response.</remarks>
internal static unsafe class NativeHeap
{
    private const long TrimIntervalBytes = 32 << 20;

    /// <summary>It is 0 with other C libraries.</summary>
    private static readonly nint MallocTrim =
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out nint address) ? address : 0;

    private static long _freedBytes;

    public static void NoteFreed(long sizeBytes)
    {
        if (MallocTrim != 0 && sizeBytes > 0 && Interlocked.Add(ref _freedBytes, sizeBytes) >= TrimIntervalBytes)
        {
            Interlocked.Exchange(ref _freedBytes, 0);
            _ = ((delegate* unmanaged<nuint, int>)MallocTrim)(0);
        }
    }
}
