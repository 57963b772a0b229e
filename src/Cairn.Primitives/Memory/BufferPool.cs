using System.Buffers;
using System.Numerics;

namespace Cairn.Primitives.Memory;

/// <summary>The only way to rent pooled memory. A tidy test forbids the use of the runtime's pool elsewhere.</summary>
public static class BufferPool
{
    /// <summary>Up to this length the runtime's pool is used: it takes no lock, and what it keeps of such arrays is little.</summary>
    private const int MaxSmallLength = 32 << 10;

    /// <summary>Large buffers are a power of two and this much more, so that a header does not double the size of a frame.</summary>
    private const int HeaderAllowance = 1 << 10;

    private static readonly IdleArrays Large = new(isPinned: false) { MaxBytes = 64 << 20 };

    /// <summary>How much memory the pool keeps in large buffers that nobody uses.</summary>
    public static long MaxIdleBytes
    {
        get => Large.MaxBytes;
        set => Large.MaxBytes = value;
    }

    /// <summary>Null in production.</summary>
    internal static IBufferInspector? Inspector { get; set; }

    /// <summary>Rents at least this many bytes. They hold whatever their last owner left in them.</summary>
    /// <exception cref="OutOfMemoryException">The heap is at its limit.</exception>
    public static PooledBuffer<byte> Rent(int minLength) => minLength <= MaxSmallLength
        ? Rent<byte>(minLength)
        : new(Large, checked((int)BitOperations.RoundUpToPowerOf2((uint)(minLength - HeaderAllowance)) + HeaderAllowance));

    /// <summary>Rents a short array of any type.</summary>
    public static PooledBuffer<T> Rent<T>(int minLength) => new(ArrayPool<T>.Shared, minLength);

    /// <summary>Reports that an owner of pooled memory was disposed twice. The second disposal must have had no effect.</summary>
    public static void ReportDoubleReturn() => Inspector?.OnDoubleReturn();
}
