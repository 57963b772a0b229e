using Cairn.Drives;
using Cairn.Drives.Os;
using Cairn.Drives.Shards;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Objects.Sites;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects;

public sealed class CachedChunksTests
{
    private const int Chunk = StripeGeometry.ChunkSize;

    private static readonly DataId Data = new(1, 2);

    [Theory]
    [InlineData(1, 3 * Chunk)]
    [InlineData(2, 40 * Chunk)]
    [InlineData(2, (4 * Chunk) + 1)]
    [InlineData(3, (6 * Chunk) - 1)]
    [InlineData(4, (4 * Chunk) + 5)]
    [InlineData(12, (12 * Chunk) + 100_001)]
    public async Task Whole_piece_is_copied_without_its_padding(int dataShards, int size) =>
        Assert.Equal(size, await CopyAsync(new(size, dataShards), 0, size));

    [Theory]
    [InlineData(Chunk, 3 * Chunk, 3 * Chunk)]
    [InlineData(Chunk, (3 * Chunk) - 1, 2 * Chunk)]
    [InlineData(Chunk + 1, 3 * Chunk, 0)]
    public async Task Copy_stops_at_a_chunk_that_the_range_covers_in_part(int offset, int count, int expected) =>
        Assert.Equal(expected, await CopyAsync(new(8 * Chunk, 2), offset, count));

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Copy_stops_before_a_damaged_chunk(int damaged) =>
        Assert.Equal(damaged * Chunk, await CopyAsync(new(8 * Chunk, 2), 0, 8 * Chunk, damaged));

    /// <summary>Returns the number of bytes copied, after it has compared them with the content.</summary>
    private static async Task<int> CopyAsync(StripeGeometry geometry, int offset, int count, int damagedChunk = -1)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        byte[] padded = new byte[geometry.Size + geometry.DataShards];
        new Random(7).NextBytes(padded.AsSpan(0, (int)geometry.Size));
        IShardReader[] readers = new IShardReader[geometry.DataShards];
        for (int shard = 0; shard < readers.Length; shard++)
        {
            CachedFile file = new(WriteShard(geometry, padded, shard, damagedChunk));
            readers[shard] = await LocalShardReader.OpenAsync(Data, file, geometry.ShardLength, fault => throw fault, token);
        }

        bool hasStarted = false;
        SlotReader.Collector output = new(count);
        CachedChunks chunks = new(readers, geometry, () => Task.FromResult(hasStarted = true));
        int copied = (int)Assert.NotNull(await chunks.CopyToAsync(output, offset, count, token));

        Assert.True(padded.AsSpan(offset, copied).SequenceEqual(output.Written.Span));
        Assert.Equal(copied > 0, hasStarted);
        return copied;
    }

    private static byte[] WriteShard(StripeGeometry geometry, byte[] padded, int shard, int damagedChunk)
    {
        byte[] file = new byte[ShardLayout.FileSize(geometry.ShardLength)];
        ShardLayout.WriteHeader(Data, file);
        for (int stripe = 0; stripe < geometry.StripeCount; stripe++)
        {
            int length = geometry.ChunkLengthOf(stripe);
            Span<byte> frame = file.AsSpan(ShardLayout.HeaderSize + (stripe * ShardLayout.FrameSize));
            padded.AsSpan((stripe * geometry.StripeSize) + (shard * length), length).CopyTo(frame);
            ShardLayout.WriteChecksum(Data, stripe, frame[..length], frame[length..]);
            if ((stripe * geometry.DataShards) + shard == damagedChunk)
            {
                frame[9] ^= 1;
            }
        }

        return file;
    }

    /// <summary>A read-only file that is always cached, which no real file system guarantees.</summary>
    private sealed class CachedFile(byte[] content) : IDriveFile
    {
        public long Length => content.Length;

        public bool TryReadCached(long offset, Span<byte> first, Span<byte> second) =>
            content.AsSpan((int)offset, first.Length).TryCopyTo(first)
            && content.AsSpan((int)offset + first.Length, second.Length).TryCopyTo(second);

        public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken cancellationToken) =>
            new(TryReadCached(offset, destination.Span, []) ? destination.Length : 0);

        public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask SyncAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
