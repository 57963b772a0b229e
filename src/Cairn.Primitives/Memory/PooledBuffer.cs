using System.Buffers;
using System.Runtime.CompilerServices;

namespace Cairn.Primitives.Memory;

/// <summary>The single owner of a pooled array. Disposing it returns the array to its pool.</summary>
/// <remarks>
/// Purpose: an array that is returned twice is rented by two requests at once, and one of them stores the other's bytes.
/// Invariants: the array is returned at most once, and this object gives no access to it afterwards. A slice that was taken earlier
/// must not outlive the owner; tests overwrite returned buffers to find such slices.
/// Failure: if a call that hangs may still use the memory, do not dispose the buffer. The garbage collector then frees it.
/// </remarks>
public sealed class PooledBuffer<T> : IMemoryOwner<T>
{
    private readonly ArrayPool<T> _pool;
    private T[]? _array;

    internal PooledBuffer(ArrayPool<T> pool, int minLength)
    {
        BufferPool.Inspector?.OnRent();
        _pool = pool;
        _array = pool.Rent(minLength);
    }

    /// <summary>The capacity, which may be larger than what was asked for.</summary>
    public int Length => Array.Length;

    public Memory<T> Memory => Array;

    public Span<T> Span => Array;

    private T[] Array => _array ?? throw new ObjectDisposedException(nameof(PooledBuffer<>));

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _array, null) is not { } array)
        {
            BufferPool.ReportDoubleReturn();
            return;
        }

        if (BufferPool.Inspector is { } inspector && array is byte[] bytes)
        {
            inspector.OnReturn(bytes);
        }

        _pool.Return(array, clearArray: RuntimeHelpers.IsReferenceOrContainsReferences<T>());
    }
}
