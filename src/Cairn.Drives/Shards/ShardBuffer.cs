using Cairn.Primitives.Memory;

namespace Cairn.Drives.Shards;

/// <summary>Sizes of the buffers between shards and files.</summary>
internal static class ShardBuffer
{
    /// <summary>
    /// The number of chunks that one call reads or writes. With their checksums, they just fit a pooled buffer of 256
    /// KiB and its allowance for headers.
    /// </summary>
    public const int Chunks = 4;

    public const int Size = ShardLayout.HeaderSize + Chunks * ShardLayout.FrameSize;

    public static PooledBuffer<byte> Rent() => BufferPool.Rent(Size);
}
