using Cairn.Drives.Os;
using Cairn.Primitives.Memory;

namespace Cairn.Drives.Shards;

/// <summary>Writes a shard file in whole chunks.</summary>
/// <remarks>
/// Purpose: whole chunks that arrive together are written straight from the caller's buffers, with their checksums in
/// between. Other data is collected in a buffer first.
/// Concurrency: one caller at a time. A caller that has timed out may dispose the writer while a call hangs. That call
/// then does the cleanup when it returns, because the file is in use until then.
/// Failure: after any fault the shard is unusable. Disposing removes the file if this writer still owns it. A failed
/// sync poisons the drive, because the operating system may have discarded the bytes and will not report the error
/// again.
/// </remarks>
internal sealed class LocalShardWriter(
    ShardClaim claim, IDriveFile file, ShardFiles files, Action<DriveIoException, bool> onFault) : IShardWriter
{
    private readonly Lock _gate = new();
    private readonly ChunkTags _tags = new();
    private bool _isBusy;
    private volatile bool _isDisposed;
    private PooledBuffer<byte>? _buffer;
    private ShardChecksum _checksum;
    private bool _isBegun;
    private int _buffered;
    private int _chunkStart;
    private long _fileOffset;
    private long _length;
    private long _chunk;
    private bool _isWriting;
    private bool _isSealed;
    private DriveFault _fault;

    /// <summary>Set if the shard is to replace a damaged one; null for a new shard.</summary>
    public ShardReplacement? Replacement { get; init; }

    public ValueTask<DriveFault> WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte>[] chunks = new ReadOnlyMemory<byte>[ShardLayout.ChunkCount(bytes.Length)];
        for (int i = 0; i < chunks.Length; i++)
        {
            chunks[i] = bytes[..Math.Min(bytes.Length, ShardLayout.ChunkSize)];
            bytes = bytes[chunks[i].Length..];
        }

        return WriteAsync(chunks, cancellationToken);
    }

    public async ValueTask<DriveFault> WriteAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> runs, CancellationToken cancellationToken)
    {
        Enter();
        try
        {
            return await WriteRunsAsync(runs, cancellationToken);
        }
        finally
        {
            await ExitAsync();
        }
    }

    public async ValueTask<DriveFault> SealAsync(ulong? checksum, CancellationToken cancellationToken)
    {
        Enter();
        try
        {
            return await EndShardAsync(checksum, cancellationToken);
        }
        finally
        {
            await ExitAsync();
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return ValueTask.CompletedTask;
            }

            _isDisposed = true;
            if (_isBusy)
            {
                return ValueTask.CompletedTask;
            }
        }

        return EndAsync();
    }

    private void Enter()
    {
        lock (_gate)
        {
            _isBusy = true;
        }
    }

    private ValueTask ExitAsync()
    {
        lock (_gate)
        {
            _isBusy = false;
            if (!_isDisposed)
            {
                return ValueTask.CompletedTask;
            }
        }

        return EndAsync();
    }

    private async ValueTask<DriveFault> WriteRunAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        if (_fault != DriveFault.None)
        {
            return _fault;
        }

        try
        {
            while (!bytes.IsEmpty)
            {
                int taken = TakeIn(bytes.Span);
                bytes = bytes[taken..];
                if (_buffered == ShardBuffer.Size || IsFullOfChunks)
                {
                    await FlushAsync(cancellationToken);
                }
            }

            return DriveFault.None;
        }
        catch (DriveIoException e)
        {
            return Fail(e, isSync: false);
        }
    }

    private async ValueTask<DriveFault> WriteRunsAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> runs, CancellationToken cancellationToken)
    {
        int whole = CountWholeChunks(runs);
        DriveFault fault = whole == 0 ? _fault : await WriteChunksAsync(runs, whole, cancellationToken);
        for (int i = whole; i < runs.Count && fault == DriveFault.None; i++)
        {
            fault = await WriteRunAsync(runs[i], cancellationToken);
        }

        return fault;
    }

    private async ValueTask<DriveFault> EndShardAsync(ulong? checksum, CancellationToken cancellationToken)
    {
        if (_fault != DriveFault.None)
        {
            return _fault;
        }

        bool isSync = false;
        try
        {
            EndChunk();
            if (checksum is { } expected && expected != _checksum.Value)
            {
                // The bytes were wrong before they got here, so the drive is not to blame.
                return _fault = DriveFault.Corrupt;
            }

            if (!_isBegun)
            {
                EnsureBuffer();
            }

            claim.Tags = _tags.ToArray();
            await FlushAsync(cancellationToken);
            isSync = true;
            await file.SyncAsync(cancellationToken);
            if (Replacement is { } replacement)
            {
                isSync = false;
                _fault = await replacement.TakePlaceAsync(claim, _length);
                _isSealed = _fault == DriveFault.None;
                return _fault;
            }

            // If the writer was disposed in the meantime, no caller waits for the shard and no accept would refer to
            // it.
            _isSealed = !_isDisposed && await files.TrySealAsync(claim, _length);
            _fault = _isSealed ? DriveFault.None : DriveFault.NotFound;
            return _fault;
        }
        catch (DriveIoException e)
        {
            return Fail(e, isSync || Replacement is { IsSyncing: true });
        }
    }

    private async ValueTask EndAsync()
    {
        if (_buffer is { } buffer)
        {
            _buffer = null;

            // A write that hangs, or failed in an unknown way, may still read the buffer, so it must not return to the
            // pool.
            if (!_isWriting)
            {
                buffer.Dispose();
            }
        }

        await file.DisposeAsync();
        Replacement?.Dispose();
        if (_isSealed)
        {
            return;
        }

        _isSealed = true;
        try
        {
            await files.AbandonAsync(claim);
        }
        catch (DriveIoException e)
        {
            onFault(e, false);
        }
    }

    private bool IsFullOfChunks => _buffered - _chunkStart == 0 && ShardBuffer.Size - _buffered < ShardLayout.FrameSize;

    /// <returns>The number of leading runs that are whole chunks and start at a chunk boundary.</returns>
    private int CountWholeChunks(IReadOnlyList<ReadOnlyMemory<byte>> runs)
    {
        int count = 0;
        while (_buffered == _chunkStart && count < runs.Count && runs[count].Length == ShardLayout.ChunkSize)
        {
            count++;
        }

        return count;
    }

    private async ValueTask<DriveFault> WriteChunksAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> runs, int count, CancellationToken cancellationToken)
    {
        if (_fault != DriveFault.None)
        {
            return _fault;
        }

        try
        {
            await FlushAsync(cancellationToken);
            ReadOnlyMemory<byte>[] parts = FrameChunks(runs, count);
            await file.WriteAsync(_fileOffset, parts, cancellationToken);
            foreach (ReadOnlyMemory<byte> part in parts)
            {
                _fileOffset += part.Length;
            }

            _length += (long)count * ShardLayout.ChunkSize;
            return DriveFault.None;
        }
        catch (DriveIoException e)
        {
            return Fail(e, isSync: false);
        }
    }

    /// <summary>Interleaves the chunks with their checksums, after the header if the file is still empty.</summary>
    private ReadOnlyMemory<byte>[] FrameChunks(IReadOnlyList<ReadOnlyMemory<byte>> chunks, int count)
    {
        ReadOnlyMemory<byte>[] parts = new ReadOnlyMemory<byte>[1 + (2 * count)];
        Memory<byte> between = new byte[ShardLayout.HeaderSize + (count * ShardLayout.ChecksumSize)];
        if (!_isBegun)
        {
            _isBegun = true;
            ShardLayout.WriteHeader(new ShardId(claim.Data, claim.Label), between.Span);
            parts[0] = between[..ShardLayout.HeaderSize];
        }

        for (int i = 0; i < count; i++)
        {
            between = between[^((count - i) * ShardLayout.ChecksumSize)..];
            AddChecksum(ShardLayout.WriteChecksum(claim.Data, _chunk++, chunks[i].Span, between.Span));
            parts[1 + (2 * i)] = chunks[i];
            parts[2 + (2 * i)] = between[..ShardLayout.ChecksumSize];
        }

        return parts;
    }

    private int TakeIn(ReadOnlySpan<byte> bytes)
    {
        Span<byte> buffer = EnsureBuffer();
        int inChunk = _buffered - _chunkStart;
        int taken = Math.Min(bytes.Length, ShardLayout.ChunkSize - inChunk);
        bytes[..taken].CopyTo(buffer[_buffered..]);
        _buffered += taken;
        _length += taken;
        if (inChunk + taken == ShardLayout.ChunkSize)
        {
            EndChunk();
        }

        return taken;
    }

    private Span<byte> EnsureBuffer()
    {
        _buffer ??= ShardBuffer.Rent();
        if (!_isBegun)
        {
            _isBegun = true;
            ShardLayout.WriteHeader(new ShardId(claim.Data, claim.Label), _buffer.Span);
            _buffered = _chunkStart = ShardLayout.HeaderSize;
        }

        return _buffer.Span;
    }

    private void EndChunk()
    {
        if (_buffered == _chunkStart)
        {
            return;
        }

        Span<byte> buffer = _buffer!.Span;
        AddChecksum(ShardLayout.WriteChecksum(claim.Data, _chunk++, buffer[_chunkStart.._buffered], buffer[_buffered..]));
        _buffered += ShardLayout.ChecksumSize;
        _chunkStart = _buffered;
    }

    private void AddChecksum(ulong checksum)
    {
        _checksum.Add(checksum);
        _tags.Add(checksum);
    }

    private async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        if (_buffered == 0)
        {
            return;
        }

        _isWriting = true;
        await file.WriteAsync(_fileOffset, _buffer!.Memory[.._buffered], cancellationToken);
        _isWriting = false;
        _fileOffset += _buffered;
        _buffered = _chunkStart = 0;
    }

    private DriveFault Fail(DriveIoException fault, bool isSync)
    {
        _fault = fault.Fault;
        onFault(fault, isSync);
        return fault.Fault;
    }
}
