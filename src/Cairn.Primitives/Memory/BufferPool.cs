using System.Buffers;

namespace Cairn.Primitives.Memory;

/// <summary>The only way to rent pooled memory. A tidy test forbids the use of the runtime's pool elsewhere.</summary>
public static class BufferPool
{
    /// <summary>Null in production.</summary>
    internal static IBufferInspector? Inspector { get; set; }

    /// <summary>Rents at least this many bytes. They hold whatever their last owner left in them.</summary>
    /// <exception cref="OutOfMemoryException">The heap is at its limit.</exception>
    public static PooledBuffer<byte> Rent(int minLength) => Rent<byte>(minLength);

    /// <inheritdoc cref="Rent(int)"/>
    public static PooledBuffer<T> Rent<T>(int minLength) => new(ArrayPool<T>.Shared, minLength);

    /// <summary>Reports that an owner of pooled memory was disposed twice. The second disposal must have had no effect.</summary>
    public static void ReportDoubleReturn() => Inspector?.OnDoubleReturn();
}
