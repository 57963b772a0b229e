using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>A file of the operating system; every call that may wait for the device runs on the drive's threads.</summary>
/// <remarks>
/// A read from the page cache runs on the caller's thread, because it costs less than two thread switches. If the file
/// system cannot report what is cached, DevicePace decides.
/// Write-back starts while the file is still being written. Otherwise the sync would have to write all of a large file.
/// On a slow device, the page cache is the write buffer: one piece collects there while the previous one is written out
/// in a call that the scheduler admits.
/// Failure: the kernel reports a lost write only once. So after a piece or a sync has failed, all later ones fail too.
/// </remarks>
internal sealed class OsDriveFile(SafeFileHandle handle, DriveThreads threads, DevicePace readPace, SyncBatches syncs)
    : IDriveFile
{
    /// <summary>A hard disk writes this much in about 40 ms, which is as long as the log should wait.</summary>
    public const int PieceSize = 8 << 20;

    /// <summary>A file, or the rest of one, of up to this size is written out with its batch of syncs.</summary>
    public const int MaxBatchedSize = 2 << 20;

    // Below this size, seeking would take longer than writing.
    private const int MinPieceSize = 1 << 20;

    // This is enough to keep a fast device busy, and larger than most files.
    private const int WriteOutSize = 8 << 20;

    // The latest piece or sync. It is replaced only after it has succeeded, or by a task that includes its result.
    private Task _writingOut = Task.CompletedTask;
    private long _written;
    private long _sentOut;
    private long _pieceStart;
    private long _held;

    public WriteBacklog Backlog { get; init; } = WriteBacklog.Shared;

    /// <summary>The length that a new file will have, or 0 if that is unknown.</summary>
    public long ExpectedLength { get; init; }

    /// <summary>The number of pieces that were written out in calls of their own.</summary>
    public int PieceCount { get; private set; }

    public long Length => OsFault.Guard(() => RandomAccess.GetLength(handle));

    public bool IsSlow => threads.IsSlow;

    public bool MaySeek => threads.MaySeek;

    /// <summary>Reports that the bytes before this offset have reached the device by another way.</summary>
    public void SkipTo(long offset) => _sentOut = offset;

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        WriteAsync(() => RandomAccess.Write(handle, bytes.Span, offset), offset + bytes.Length, cancellationToken);

    public ValueTask WriteAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken cancellationToken) =>
        WriteAsync(
            () => RandomAccess.Write(handle, parts, offset),
            offset + parts.Sum(static part => (long)part.Length),
            cancellationToken);

    public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (TryReadCached(offset, destination.Span, []))
        {
            return ValueTask.FromResult(destination.Length);
        }

        return readPace.RunAsync(
            threads, () => OsFault.Guard(() => FileReading.Fill(handle, offset, destination.Span)), destination.Length);
    }

    public bool TryReadCached(long offset, Span<byte> first, Span<byte> second) =>
        LinuxCalls.ReadCached(handle, offset, first, second) == first.Length + second.Length;

    public ValueTask LoadAsync(long offset, int length) =>
        OsFault.Guard(() => FilePages.AreCached(handle, offset, length))
            ? ValueTask.CompletedTask
            : new ValueTask(threads.RunAsync(
                DeviceCall.Read(length),
                () => OsFault.Guard(() => FilePages.Load(handle, offset, length, threads.Requesting))));

    public ValueTask SyncAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _writingOut = IsSlow || !_writingOut.IsCompletedSuccessfully
            ? SyncInBatchAsync(_writingOut)
            : threads.RunAsync(DeviceCall.Sync(_written - _sentOut), () => LinuxCalls.SyncContent(handle));
        return new ValueTask(_writingOut);
    }

    public ValueTask DisposeAsync()
    {
        Hold(0);
        handle.Dispose();
        return ValueTask.CompletedTask;
    }

    private ValueTask WriteAsync(Action write, long end, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _written = Math.Max(_written, end);
        if (IsSlow)
        {
            return CollectAsync(write);
        }

        return new ValueTask(threads.RunAsync(DeviceCall.Write(0), () => OsFault.Guard(() =>
        {
            write();
            if (_written - _sentOut >= WriteOutSize)
            {
                syncs.WriteBack.Start(handle, _sentOut, _written - _sentOut);
                _sentOut = _written;
            }
        })));
    }

    private async ValueTask CollectAsync(Action write)
    {
        // The copy takes no disk time, so it needs no turn even in the background.
        await threads.RunAsync(() => OsFault.Guard(write));
        Hold(_written - (_writingOut.IsCompleted ? _sentOut : _pieceStart));

        // An idle device has time to seek. Small pieces do not fragment a file whose blocks are reserved.
        int size = Backlog.IsFull || (ExpectedLength > MaxBatchedSize && threads.IsIdle) ? MinPieceSize : PieceSize;

        // Pieces end at multiples of their size, so that no page is written twice. The last one includes a short rest.
        long end = _written - (_written % size);
        bool isLast = _written <= ExpectedLength && ExpectedLength - end < MinPieceSize;
        if (end > _sentOut && !isLast)
        {
            await _writingOut;
            _writingOut = WriteOutAsync(end);
        }
    }

    private void Hold(long bytes)
    {
        long before = Interlocked.Exchange(ref _held, bytes);
        if (bytes != before)
        {
            Backlog.Add(bytes - before);
        }
    }

    private async Task SyncInBatchAsync(Task previous)
    {
        await (_written - _sentOut > MaxBatchedSize ? Task.WhenAll(previous, WriteOutAsync(_written)) : previous);
        await syncs.SyncAsync(handle, _written - _sentOut);
    }

    private Task WriteOutAsync(long end)
    {
        long start = _sentOut;
        _pieceStart = start;
        _sentOut = end;
        PieceCount++;
        return threads.RunAsync(DeviceCall.Write(end - start), () => OsFault.Guard(() =>
        {
            syncs.WriteBack.Complete(handle, start, end - start);

            // Large uploads must not push the index and the directories out of the cache.
            FilePages.Evict(handle, start, end - start);
        }));
    }
}
