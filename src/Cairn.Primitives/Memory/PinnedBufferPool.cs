using System.Buffers;

namespace Cairn.Primitives.Memory;

/// <summary>A pool of equally large buffers that the garbage collector never moves, for sockets and for direct writes.</summary>
/// <remarks>Concurrency: any thread. The last buffer in is the first one out, because it may still be in the processor's cache.</remarks>
/// <param name="length">The size of each buffer.</param>
/// <param name="maxIdle">Buffers that come back to a pool with this many are left to the garbage collector.</param>
public sealed class PinnedBufferPool(int length, int maxIdle)
{
    private readonly Arrays _arrays = new(maxIdle);

    /// <inheritdoc cref="BufferPool.Rent(int)"/>
    public PooledBuffer<byte> Rent() => new(_arrays, length);

    private sealed class Arrays(int maxIdle) : ArrayPool<byte>
    {
        private readonly Lock _gate = new();
        private readonly Stack<byte[]> _idle = new(maxIdle);

        public override byte[] Rent(int minimumLength)
        {
            lock (_gate)
            {
                if (_idle.TryPop(out byte[]? array))
                {
                    return array;
                }
            }

            return GC.AllocateUninitializedArray<byte>(minimumLength, pinned: true);
        }

        public override void Return(byte[] array, bool clearArray = false)
        {
            lock (_gate)
            {
                if (_idle.Count < maxIdle)
                {
                    _idle.Push(array);
                }
            }
        }
    }
}
