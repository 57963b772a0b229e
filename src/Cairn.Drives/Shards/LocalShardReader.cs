using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Memory;

namespace Cairn.Drives.Shards;

/// <summary>Reads a shard file, checking every chunk it touches.</summary>
/// <remarks>Concurrency: any number of reads at once.</remarks>
internal sealed class LocalShardReader : IShardReader
{
    private readonly DataId _data;
    private readonly IDriveFile _file;
    private readonly Action<DriveIoException> _onFault;

    private LocalShardReader(DataId data, IDriveFile file, long length, Action<DriveIoException> onFault)
    {
        _data = data;
        _file = file;
        _onFault = onFault;
        Length = length;
    }

    public long Length { get; }

    /// <summary>Opens a reader, which takes ownership of the file even if opening fails.</summary>
    /// <exception cref="DriveIoException">The file holds another shard or is incomplete.</exception>
    public static async ValueTask<LocalShardReader> OpenAsync(
        DataId data, IDriveFile file, long length, Action<DriveIoException> onFault, CancellationToken cancellationToken)
    {
        try
        {
            byte[] header = new byte[ShardLayout.HeaderSize];
            int read = await file.ReadAsync(0, header, cancellationToken);
            ShardLayout.CheckHeader(data, header.AsSpan(0, read));
            if (file.Length != ShardLayout.FileSize(length))
            {
                throw new DriveIoException(
                    DriveFault.Corrupt,
                    $"Shard {data} has a file of {file.Length} bytes instead of {ShardLayout.FileSize(length)}.");
            }

            return new LocalShardReader(data, file, length, onFault);
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    public async ValueTask<DriveResult<int>> ReadAsync(
        long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        long wanted = Math.Min(destination.Length, Length - offset);
        if (wanted <= 0)
        {
            return 0;
        }

        int filled = ReadCachedChunks(offset, destination.Span[..(int)wanted]);
        if (filled == wanted)
        {
            return filled;
        }

        using PooledBuffer<byte> buffer = ShardBuffer.Rent();
        try
        {
            while (filled < wanted)
            {
                filled += await ReadChunksAsync(
                    offset + filled, destination[filled..(int)wanted], buffer.Memory, cancellationToken);
            }

            return filled;
        }
        catch (DriveIoException e)
        {
            _onFault(e);
            return e.Fault;
        }
    }

    public bool TryReadCachedChunk(long offset, Span<byte> destination)
    {
        (long chunk, long within) = Math.DivRem(offset, ShardLayout.ChunkSize);
        if (within != 0 || destination.Length != Math.Min(ShardLayout.ChunkSize, Length - offset))
        {
            return false;
        }

        Span<byte> checksum = stackalloc byte[ShardLayout.ChecksumSize];
        try
        {
            return _file.TryReadCached(ShardLayout.HeaderSize + chunk * ShardLayout.FrameSize, destination, checksum)
                && ShardLayout.IsIntact(_data, chunk, destination, checksum);
        }
        catch (DriveIoException)
        {
            // The ordinary read that follows reports the fault.
            return false;
        }
    }

    public ValueTask DisposeAsync() => _file.DisposeAsync();

    // One chunk per call, so that it is verified while it is still in the processor's cache.
    private int ReadCachedChunks(long offset, Span<byte> destination)
    {
        int filled = 0;
        while (filled < destination.Length)
        {
            Span<byte> chunk = destination.Slice(filled, Math.Min(ShardLayout.ChunkSize, destination.Length - filled));
            if (!TryReadCachedChunk(offset + filled, chunk))
            {
                break;
            }

            filled += chunk.Length;
        }

        return filled;
    }

    private async ValueTask<int> ReadChunksAsync(
        long offset, Memory<byte> destination, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        long first = offset / ShardLayout.ChunkSize;
        long last = Math.Min((offset + destination.Length - 1) / ShardLayout.ChunkSize, first + ShardBuffer.Chunks - 1);
        long contentLength = Math.Min(Length, (last + 1) * ShardLayout.ChunkSize) - first * ShardLayout.ChunkSize;
        int framesLength = (int)(contentLength + (last - first + 1) * ShardLayout.ChecksumSize);
        long position = ShardLayout.HeaderSize + first * ShardLayout.FrameSize;
        int read = await _file.ReadAsync(position, buffer[..framesLength], cancellationToken);
        if (read != framesLength)
        {
            throw new DriveIoException(DriveFault.Corrupt, $"The file of shard {_data} was truncated.");
        }

        return Verify(first, offset, buffer.Span[..framesLength], destination.Span);
    }

    private int Verify(long chunk, long offset, ReadOnlySpan<byte> frames, Span<byte> destination)
    {
        int filled = 0;
        int skip = (int)(offset - chunk * ShardLayout.ChunkSize);
        while (!frames.IsEmpty)
        {
            ReadOnlySpan<byte> frame = frames[..Math.Min(frames.Length, ShardLayout.FrameSize)];
            if (!ShardLayout.IsIntact(_data, chunk, frame))
            {
                throw new DriveIoException(DriveFault.Corrupt, $"Chunk {chunk} of shard {_data} fails its checksum.");
            }

            ReadOnlySpan<byte> content = frame[skip..^ShardLayout.ChecksumSize];
            content = content[..Math.Min(content.Length, destination.Length - filled)];
            content.CopyTo(destination[filled..]);
            filled += content.Length;
            frames = frames[frame.Length..];
            skip = 0;
            chunk++;
        }

        return filled;
    }
}
