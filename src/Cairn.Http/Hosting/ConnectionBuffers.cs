using System.Buffers;
using Cairn.Primitives.Memory;

namespace Cairn.Http.Hosting;

/// <summary>The blocks that connections receive into and send from.</summary>
/// <remarks>
/// Purpose: a socket is read once for each block. Kestrel's own blocks of 4 KiB mean sixteen thousand system calls, and as
/// many chances to change threads, for a body of 64 MiB; and two of each for a body of 4 KiB behind its headers.
/// </remarks>
internal sealed class ConnectionBuffers : MemoryPool<byte>
{
    /// <summary>
    /// Of a block: large enough that the copying of its bytes outweighs the call, small enough for thousands of
    /// connections that each hold one.
    /// </summary>
    public const int BlockSize = 32 << 10;

    /// <summary>A download asks for a block that holds a whole chunk of a shard, or brings its own.</summary>
    private const int LargeBlockSize = 64 << 10;

    private readonly PinnedBufferPool _blocks = new(BlockSize, CountIdle(BlockSize, minBytes: 16 << 20));
    private readonly PinnedBufferPool _largeBlocks = new(LargeBlockSize, CountIdle(LargeBlockSize, minBytes: 8 << 20));

    public override int MaxBufferSize => LargeBlockSize;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, LargeBlockSize);
        if (minBufferSize <= BlockSize)
        {
            return _blocks.Rent();
        }

        return BlockHandover.TryTake(minBufferSize) ?? _largeBlocks.Rent();
    }

    protected override void Dispose(bool disposing)
    {
        // The idle blocks are managed memory, and are collected with this pool.
    }

    /// <summary>Kestrel creates up to one pool for each processor, so they share a quarter of the node's allowance.</summary>
    private static int CountIdle(int blockSize, long minBytes) =>
        (int)(Math.Max(minBytes, BufferPool.MaxIdleBytes / 4 / Environment.ProcessorCount) / blockSize);
}
