namespace Cairn.Primitives.Memory;

/// <summary>A pool of equally large buffers that the garbage collector never moves, for sockets and for direct writes.</summary>
/// <param name="length">The size of each buffer.</param>
/// <param name="maxIdle">Buffers that come back to a pool with this many are left to the garbage collector.</param>
public sealed class PinnedBufferPool(int length, int maxIdle)
{
    private readonly IdleArrays _arrays = new(isPinned: true) { MaxBytes = (long)length * maxIdle };

    /// <inheritdoc cref="BufferPool.Rent(int)"/>
    public PooledBuffer<byte> Rent() => new(_arrays, length);
}
