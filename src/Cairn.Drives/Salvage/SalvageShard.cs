using Cairn.Drives.Os;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Memory;

namespace Cairn.Drives.Salvage;

/// <summary>Reads the intact chunks of one shard.</summary>
/// <remarks>
/// The checksum of a chunk covers the data ID and the chunk's number. A chunk can therefore be trusted even if its file
/// is truncated or has a damaged header.
/// </remarks>
/// <param name="data">The data that the shard belongs to.</param>
/// <param name="inline">The verified bytes of an inline shard.</param>
/// <param name="file">The shard's file, which this object disposes, or null for an inline shard.</param>
public sealed class SalvageShard(DataId data, ReadOnlyMemory<byte> inline, IDriveFile? file) : IAsyncDisposable
{
    /// <summary>Reads the label of a shard file. Returns null if there is none, or if the header is unreadable.</summary>
    public async ValueTask<ShardLabel?> FindLabelAsync(CancellationToken cancellationToken)
    {
        byte[] header = new byte[ShardLayout.HeaderSize];
        try
        {
            int read = file is null ? 0 : await file.ReadAsync(0, header, cancellationToken);
            return read == 0 ? null : ShardLayout.CheckHeader(data, header.AsSpan(0, read));
        }
        catch (DriveIoException)
        {
            // The chunks do not depend on the header.
            return null;
        }
    }

    /// <summary>Fills a buffer of the chunk's length. Returns false if the chunk is missing or damaged.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public async ValueTask<bool> TryReadChunkAsync(long chunk, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (file is null)
        {
            long start = chunk * ShardLayout.ChunkSize;
            return start + buffer.Length <= inline.Length && inline.Slice((int)start, buffer.Length).TryCopyTo(buffer);
        }

        using PooledBuffer<byte> rented = BufferPool.Rent(ShardLayout.FrameSize);
        Memory<byte> frame = rented.Memory[..(buffer.Length + ShardLayout.ChecksumSize)];
        long position = ShardLayout.HeaderSize + (chunk * ShardLayout.FrameSize);
        return await file.ReadAsync(position, frame, cancellationToken) == frame.Length
            && ShardLayout.IsIntact(data, chunk, frame.Span)
            && frame[..buffer.Length].TryCopyTo(buffer);
    }

    public ValueTask DisposeAsync() => file?.DisposeAsync() ?? ValueTask.CompletedTask;
}
