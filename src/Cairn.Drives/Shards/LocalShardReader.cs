using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Memory;

namespace Cairn.Drives.Shards;

/// <summary>Reads a shard file, checking every chunk it touches.</summary>
/// <remarks>
/// Invariants: the header is checked with the first chunk, because a separate read would cost a seek. The other chunks
/// do not depend on it, since their checksums include the data ID, and the row has their tags.
/// Concurrency: any number of reads at once.
/// </remarks>
internal sealed class LocalShardReader : IShardReader
{
    private readonly DataId _data;
    private readonly IDriveFile _file;
    private readonly Action<DriveIoException> _onFault;
    private readonly ReadOnlyMemory<byte> _tags;
    private ReadWindows? _windows;
    private long _limit = long.MaxValue;

    private LocalShardReader(DataId data, IDriveFile file, ShardRow row, Action<DriveIoException> onFault)
    {
        _data = data;
        _file = file;
        _onFault = onFault;
        _tags = row.Proof?.Tags ?? default;
        Length = row.FileLength;
        Label = row.Proof?.Label;
        IsProven = row.ProvesFile;
    }

    public long Length { get; }

    public ShardLabel? Label { get; set; }

    public bool IsProven { get; }

    /// <summary>Opens a file of which only the length is known.</summary>
    public static ValueTask<LocalShardReader> OpenAsync(
        DataId data, IDriveFile file, long length, Action<DriveIoException> onFault, CancellationToken cancellationToken) =>
        OpenAsync(data, file, new ShardRow { Referrers = [], FileLength = length }, onFault, cancellationToken);

    /// <summary>Opens a reader, which takes ownership of the file even if opening fails.</summary>
    /// <exception cref="DriveIoException">The file has the wrong length.</exception>
    public static async ValueTask<LocalShardReader> OpenAsync(
        DataId data, IDriveFile file, ShardRow row, Action<DriveIoException> onFault, CancellationToken cancellationToken)
    {
        try
        {
            LocalShardReader reader = new(data, file, row, onFault);
            long length = row.FileLength;
            bool isComplete = file.Length == ShardLayout.FileSize(length);

            // An empty shard has no first chunk, and a newer format may explain another length.
            if (length == 0 || !isComplete)
            {
                await reader.CheckHeaderAsync(cancellationToken);
            }

            if (!isComplete)
            {
                throw new DriveIoException(
                    DriveFault.Corrupt,
                    $"Shard {data} has a file of {file.Length} bytes instead of {ShardLayout.FileSize(length)}.");
            }

            return reader;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    /// <returns>The label in the header, if it has one.</returns>
    /// <exception cref="DriveIoException">The header is damaged, or of another shard or a newer format.</exception>
    public async ValueTask<ShardLabel?> CheckHeaderAsync(CancellationToken cancellationToken)
    {
        byte[] header = new byte[ShardLayout.HeaderSize];
        int read = await _file.ReadAsync(0, header, cancellationToken);
        return CheckHeader(header.AsSpan(0, read));
    }

    /// <summary>Like <see cref="CheckHeaderAsync"/>, but returns false instead of waiting for the device.</summary>
    public bool TryCheckCachedHeader(out ShardLabel? label)
    {
        Span<byte> header = stackalloc byte[ShardLayout.HeaderSize];
        bool isCached = _file.TryReadCached(0, header, []);
        label = isCached ? CheckHeader(header) : null;
        return isCached;
    }

    public void LimitReadAhead(long offset) => Volatile.Write(ref _limit, offset);

    public async ValueTask<DriveResult<int>> ReadAsync(
        long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        long wanted = Math.Min(destination.Length, Length - offset);
        if (wanted <= 0)
        {
            return 0;
        }

        await LoadAsync(offset, (int)wanted);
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

    // A read that misses the cache would make the kernel fetch a small piece, so the window must be there first.
    public bool TryReadCachedChunk(long offset, Span<byte> destination) =>
        offset + destination.Length <= Length
        && LoadAsync(offset, destination.Length).IsCompleted
        && TryReadChunk(offset, destination);

    public ValueTask DisposeAsync() => _file.DisposeAsync();

    // A fast device is left to the kernel's read-ahead, whose larger pages cost less processor time.
    private Task LoadAsync(long offset, int count)
    {
        if (!_file.MaySeek)
        {
            return Task.CompletedTask;
        }

        if (_windows is null)
        {
            Interlocked.CompareExchange(ref _windows, new ReadWindows(_file, Length), null);
        }

        return _windows.LoadAsync(offset, count, Volatile.Read(ref _limit));
    }

    private bool TryReadChunk(long offset, Span<byte> destination)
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
                && ShardLayout.IsIntact(_data, chunk, destination, checksum)
                && HasTag(chunk, checksum)
                && (chunk > 0 || TryCheckCachedHeader(out _));
        }
        catch (DriveIoException)
        {
            // The ordinary read that follows reports the fault.
            return false;
        }
    }

    private ShardLabel? CheckHeader(ReadOnlySpan<byte> header)
    {
        ShardLabel? found = ShardLayout.CheckHeader(_data, header);
        if (!_tags.IsEmpty && found is { } label && label.Position != Label?.Position)
        {
            throw new DriveIoException(
                DriveFault.Corrupt, $"The file of shard {_data} belongs to position {label.Position}, not to this drive.");
        }

        return found;
    }

    private bool HasTag(long chunk, ReadOnlySpan<byte> checksum) =>
        ChunkTags.Match(_tags.Span, ShardLayout.ChunkCount(Length), chunk, checksum);

    // One chunk per call, so that it is verified while it is still in the processor's cache.
    private int ReadCachedChunks(long offset, Span<byte> destination)
    {
        int filled = 0;
        while (filled < destination.Length)
        {
            Span<byte> chunk = destination.Slice(filled, Math.Min(ShardLayout.ChunkSize, destination.Length - filled));
            if (!TryReadChunk(offset + filled, chunk))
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
        (long position, int size) = ShardLayout.Locate(first, last + 1, Length);
        Memory<byte> frames = buffer[..size];
        if (await _file.ReadAsync(position, frames, cancellationToken) != size)
        {
            throw new DriveIoException(DriveFault.Corrupt, $"The file of shard {_data} was truncated.");
        }

        if (first == 0)
        {
            CheckHeader(frames.Span);
            frames = frames[ShardLayout.HeaderSize..];
        }

        try
        {
            return Verify(first, offset, frames.Span, destination.Span);
        }
        catch (DriveIoException) when (first > 0)
        {
            // A file of a newer format must not be reported as damaged.
            await CheckHeaderAsync(cancellationToken);
            throw;
        }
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

            if (!HasTag(chunk, frame[^ShardLayout.ChecksumSize..]))
            {
                throw new DriveIoException(DriveFault.Corrupt, $"Chunk {chunk} of shard {_data} was not written to this drive.");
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
