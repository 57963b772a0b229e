using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>A drive's index, built on RocksDB with a separate write-ahead log.</summary>
/// <remarks>
/// Purpose: this is the production implementation of the index seam. A batch is appended to the log, which makes it
/// durable, and is then visible in a buffer. RocksDB receives the rows later, in large sorted batches, and its own log
/// is disabled. A log file is removed once RocksDB has made its rows durable.
/// Concurrency: as the seam specifies. Rows in memory are read on the caller's thread, which takes microseconds. Calls
/// that may wait for the device run on the drive's threads, except for a few while the device is fast (DevicePace).
/// Appends have their own thread, because each of them waits for a sync.
/// Failure: after a failed append, the log may or may not contain the batch, and nothing more is written. A failure in
/// the background also stops writes. When the index is next opened, the log is replayed into RocksDB.
/// See: docs/design/drive-index.md.
/// </remarks>
internal sealed class RocksDbIndex : IDriveIndex
{
    // A value rarely moves to another pack, so it will not move twice during one read.
    private const int MaxMoves = 3;

    // A log-only index holds its whole log in memory. It finds up to two files when it opens, and deletes get one more.
    private const int MaxLogOnlyFiles = 3;

    private readonly RocksDbHandle _handle;
    private readonly PackStore _packs;
    private readonly RocksDbBuffer _buffer;
    private readonly IndexLog _log;
    private readonly RepeatedHeads _repeated = new();
    private readonly RecentKeys _recentKeys;
    private readonly List<IndexChange>[]? _unstored;
    private readonly RocksDbEnvironment _environment;
    private readonly DriveThreads _threads;
    private readonly DriveThreads _writeThread;
    private readonly DevicePace _readPace = DevicePace.ForReads();
    private readonly DevicePace _writePace = new(limit: 1);
    private readonly TaskCompletionSource _closed;

    // A record is in the log before it is in the buffer. The log must not be dropped in between.
    private readonly AsyncLock _writeGate = new();
    private readonly ReclaimSchedule _schedule;
    private bool _isCollecting;
    private Task _drain = Task.CompletedTask;
    private Task _checkpoint = Task.CompletedTask;
    private long _uncollectedBytes;
    private volatile DriveIoException? _failure;
    private int _isDisposed;

    private RocksDbIndex(RocksDbOpening opening, DriveThreads threads, DriveThreads writeThread, TaskCompletionSource closed)
    {
        _handle = opening.Handle;
        _packs = opening.Packs;
        _buffer = opening.Buffer;
        _log = opening.Log;
        _recentKeys = new RecentKeys(opening.IsLogOnly ? _log.NextSequence : 0);
        _unstored = opening.Unstored;
        WasLossy = opening.WasLossy;
        StaleFiles = opening.StaleFiles;
        PendingAtOpening = opening.PendingKeys;
        IsLogOnly = opening.IsLogOnly;
        _environment = opening.Environment;
        _schedule = new ReclaimSchedule(_environment.Sizes);
        _threads = threads;
        _writeThread = writeThread;
        _closed = closed;
    }

    /// <summary>
    /// True if acknowledged writes may have been lost with a log. The drive must then not vote until it is rebuilt.
    /// This is reported each time the index is opened, until the LossMark is removed.
    /// </summary>
    public bool WasLossy { get; }

    /// <summary>The names of the log files and manifests that did not belong to the index when it was opened.</summary>
    public IReadOnlyList<string> StaleFiles { get; }

    public IReadOnlyList<byte[]>? PendingAtOpening { get; }

    /// <summary>Whether RocksDB is rewriting files in the background, or is about to.</summary>
    public bool IsCompacting =>
        Enum.GetValues<IndexFamily>().Any(family => _handle.ReadProperty(family, "rocksdb.compaction-pending") != "0")
        || _handle.ReadProperty(IndexFamily.System, "rocksdb.num-running-compactions") != "0";

    /// <summary>The index was opened with <see cref="RocksDbMode.LogOnly"/>.</summary>
    public bool IsLogOnly { get; }

    /// <param name="settings">The location and mode of the index.</param>
    /// <param name="threads">The drive's threads, which outlive the index.</param>
    /// <exception cref="DriveIoException">It cannot be opened; the message is RocksDB's.</exception>
    public static async ValueTask<RocksDbIndex> OpenAsync(RocksDbSettings settings, DriveThreads threads)
    {
        DriveThreads writeThread = new("cairn-index", 1, limit: 64);
        TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        void WhenUnused(RocksDbHandle handle) => _ = writeThread.RunAsync(() =>
        {
            handle.Close();
            closed.SetResult();
        });

        try
        {
            RocksDbOpening opening = await writeThread.RunAsync(() => RocksDbOpening.Run(settings, WhenUnused));
            return new RocksDbIndex(opening, threads, writeThread, closed);
        }
        catch
        {
            writeThread.Dispose();
            throw;
        }
    }

    public ValueTask<byte[]?> GetAsync(IndexFamily family, ReadOnlyMemory<byte> key)
    {
        DemandOpen();
        if (_buffer.TryGet(family, key, out byte[]? value))
        {
            return ValueTask.FromResult(value);
        }

        if (_readPace.TryEnter())
        {
            return ValueTask.FromResult(GetHere(family, key.Span));
        }

        return TryGet(family, key.Span, BlockUse.OnlyCached, out value)
            ? ValueTask.FromResult(value)
            : new ValueTask<byte[]?>(GetOnThreadAsync(family, key));
    }

    public async ValueTask<byte[]?[]> GetManyAsync(IndexFamily family, IReadOnlyList<ReadOnlyMemory<byte>> keys)
    {
        DemandOpen();
        byte[]?[] values = new byte[]?[keys.Count];
        List<int> absent = new(keys.Count);
        for (int i = 0; i < keys.Count; i++)
        {
            if (!_buffer.TryGet(family, keys[i], out values[i]))
            {
                absent.Add(i);
            }
        }

        if (absent.Count == 0)
        {
            return values;
        }

        if (!_readPace.TryEnter())
        {
            return await FillOnThreadAsync(family, keys, values, absent);
        }

        using DevicePace.InlineCall inline = _readPace.BeginInline(absent.Count);
        Fill(family, keys, BlockUse.NotKept, values, absent);
        return values;
    }

    public async ValueTask WriteAsync(IndexBatch batch)
    {
        using AsyncLock.Holder held = await _writeGate.AcquireAsync(CancellationToken.None);
        DemandOpen();
        if (_failure is { } failure)
        {
            throw new DriveIoException(
                failure.Fault == DriveFault.Full ? DriveFault.Full : DriveFault.Poisoned,
                "An earlier write to the index failed: " + failure.Message,
                failure)
            {
                IsOfIndex = failure.IsOfIndex,
            };
        }

        // Every opening writes a few rows of System. If they were refused, the drive would be reopened forever.
        bool isLogFull = IsLogOnly && _buffer.SizeBytes >= MaxLogOnlyFiles * _environment.Sizes.LogFileBytes;
        if (isLogFull && batch.Changes.Any(static change => change.Family != IndexFamily.System))
        {
            throw new DriveIoException(DriveFault.Full, "The index needs free bytes and inodes to store its log.");
        }

        batch = _recentKeys.AddTo(_repeated.AddTo(batch), batch, _log.NextSequence);
        int size = LogRecord.SizeOf(batch);
        PooledBuffer<byte> record = BufferPool.Rent(size);
        LogRecord.Encode(batch, _log.NextSequence, record.Span[..size]);
        try
        {
            if (_writePace.TryEnter())
            {
                AppendHere(record.Span[..size]);
            }
            else
            {
                await AppendOnThreadAsync(record.Memory[..size]);
            }
        }
        catch (DriveIoException e)
        {
            _failure = e;
            throw;
        }

        _buffer.Add(record, size);
        _uncollectedBytes += size;
        _schedule.NoteWrite(batch, size);
        if (!IsLogOnly)
        {
            await MakeRoomAsync();
        }
    }

    /// <summary>Reclaims the space of deleted rows, from one pack and the log, or else from the table files.</summary>
    /// <remarks>
    /// One caller at a time may run it, concurrently with the writer. It writes nothing if nothing is worth collecting.
    /// </remarks>
    /// <returns>Whether to call again at once.</returns>
    /// <exception cref="DriveIoException">The drive is overloaded, or the index was closed meanwhile.</exception>
    public async ValueTask<bool> ReclaimAsync(ReclaimPlan plan)
    {
        Task round;
        using (await _writeGate.AcquireAsync(CancellationToken.None))
        {
            bool isWritable = Volatile.Read(ref _isDisposed) == 0 && _failure is null && !IsLogOnly;
            bool hasWorkLeft = _isCollecting || _packs.HasEmptied;
            if (!isWritable || !_checkpoint.IsCompleted || !_schedule.TryBeginRound(plan, hasWorkLeft))
            {
                return false;
            }

            if (_log.OpenBytes >= _environment.Sizes.LogFileBytes / plan.Ratio)
            {
                await _writeThread.RunAsync(() => TryInBackground(_log.BeginFile));
            }

            round = CollectAsync(plan, _log.Newest, dropsLog: _log.HasOlder);
            _checkpoint = round;
        }

        await round;
        if (!_isCollecting && _failure is null)
        {
            await _threads.RunAsync(() => RocksDbCompaction.Run(_handle, plan, _environment.Sizes));
        }

        return _isCollecting && !_packs.HasEmptied;
    }

    public IIndexCursor OpenCursor(IndexFamily family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        DemandOpen();
        return OpenOverlaid(DrainForCursor(family == IndexFamily.Shards), null, family, lower, upper);
    }

    public (IIndexCursor First, IIndexCursor Second) OpenCursors(IndexRange first, IndexRange second)
    {
        DemandOpen();
        bool withShards = first.Family == IndexFamily.Shards || second.Family == IndexFamily.Shards;
        List<IndexChange>[] unstored = DrainForCursor(withShards);
        _handle.Enter();
        try
        {
            RocksDbSnapshot snapshot = new(_handle);
            return (
                OpenOverlaid(unstored, snapshot, first.Family, first.Lower.Span, first.Upper.Span),
                OpenOverlaid(unstored, snapshot, second.Family, second.Lower.Span, second.Upper.Span));
        }
        finally
        {
            _handle.Exit();
        }
    }

    public ValueTask ScanAsync(Action work) => new(_threads.RunAsync(DeviceCall.Index, work));

    /// <summary>Flushes all rows to RocksDB, and closes the database once its last reader is done.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        using AsyncLock.Holder held = await _writeGate.AcquireAsync(CancellationToken.None);
        await _drain;
        await _checkpoint;
        bool isFlushing = _failure is null && _unstored is null && !IsLogOnly;
        if (isFlushing)
        {
            // If this fails, the rows are still in the log, which is replayed when the index is next opened.
            await _writeThread.RunAsync(() => TryInBackground(() =>
            {
                _buffer.Drain();
                Flush(_log.Newest + 1, isClosing: true);
            }));
        }

        _handle.BeginClose();
        await _closed.Task;
        if (isFlushing && _failure is null)
        {
            // A cursor may have kept emptied packs, which the next opening would not recognize.
            await _writeThread.RunAsync(() => TryInBackground(() => _packs.Drop(_packs.TakeEmptied())));
        }

        _writeThread.Dispose();
        _log.Dispose();
        _packs.Dispose();
    }

    /// <summary>Reads a row from RocksDB, and fetches its value from a pack if it is stored there.</summary>
    /// <returns>False if only cached data may be used and the result is not in memory.</returns>
    private bool TryGet(IndexFamily family, ReadOnlySpan<byte> key, BlockUse use, out byte[]? value)
    {
        if (family != IndexFamily.Shards)
        {
            return _handle.TryGet(family, key, use, out value);
        }

        PackPlace place = default;
        for (int i = 0; i < MaxMoves; i++)
        {
            if (i != 0 || !_packs.Places.TryFind(key, out place))
            {
                int stamp = _packs.Places.StampOf(key);
                if (!_handle.TryGet(family, key, use, out value))
                {
                    return false;
                }

                if (value is null || !PackPlace.TryDecode(value, out place))
                {
                    return true;
                }

                _packs.Places.Offer(key, place, stamp);
            }

            if (use != BlockUse.OnlyCached)
            {
                value = _packs.TryRead(place);
            }
            else if (!_packs.TryReadCached(place, out value))
            {
                return false;
            }

            if (value is not null)
            {
                return true;
            }
        }

        throw new DriveIoException(DriveFault.Corrupt, $"Pack {place.Pack} is missing.") { IsOfIndex = true };
    }

    private Task<byte[]?[]> FillOnThreadAsync(
        IndexFamily family, IReadOnlyList<ReadOnlyMemory<byte>> keys, byte[]?[] values, List<int> absent) =>
        _readPace.RunOnThreadAsync(
            _threads,
            (index: this, family, keys, values, absent),
            static call =>
            {
                call.index.Fill(call.family, call.keys, BlockUse.Kept, call.values, call.absent);
                return call.values;
            },
            absent.Count);

    private void Fill(
        IndexFamily family, IReadOnlyList<ReadOnlyMemory<byte>> keys, BlockUse use, byte[]?[] values, List<int> absent)
    {
        ReadOnlySpan<ReadOnlyMemory<byte>> wanted = [.. absent.Select(i => keys[i])];
        byte[]?[] found = new byte[]?[wanted.Length];
        for (int first = 0; first < wanted.Length; first += RocksDbHandle.MostAtOnce)
        {
            int count = Math.Min(RocksDbHandle.MostAtOnce, wanted.Length - first);
            _handle.GetMany(family, wanted.Slice(first, count), use, found.AsSpan(first, count));
        }

        for (int i = 0; i < found.Length; i++)
        {
            values[absent[i]] = found[i];
            if (family == IndexFamily.Shards && found[i] is { } row && PackPlace.TryDecode(row, out _))
            {
                TryGet(family, wanted[i].Span, use, out values[absent[i]]);
            }
        }
    }

    private IIndexCursor OpenOverlaid(
        List<IndexChange>[] unstored,
        RocksDbSnapshot? snapshot,
        IndexFamily family,
        ReadOnlySpan<byte> lower,
        ReadOnlySpan<byte> upper)
    {
        IIndexCursor cursor = OpenStored(snapshot, family, lower, upper);
        foreach (List<IndexChange> changes in unstored)
        {
            cursor = new OverlaidCursor(cursor, changes, family, lower.ToArray(), upper.ToArray());
        }

        return cursor;
    }

    // A cursor over Shards also resolves pack locations to their values.
    private IIndexCursor OpenStored(
        RocksDbSnapshot? snapshot, IndexFamily family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        if (family != IndexFamily.Shards)
        {
            return new RocksDbCursor(_handle, snapshot, family, lower, upper);
        }

        _packs.Pin();
        try
        {
            return new PackedCursor(new RocksDbCursor(_handle, snapshot, family, lower, upper), _packs);
        }
        catch
        {
            _packs.Unpin();
            throw;
        }
    }

    private void DemandOpen()
    {
        if (Volatile.Read(ref _isDisposed) != 0)
        {
            throw RocksDbHandle.Closed();
        }
    }

    private byte[]? GetHere(IndexFamily family, ReadOnlySpan<byte> key)
    {
        using DevicePace.InlineCall inline = _readPace.BeginInline();
        TryGet(family, key, BlockUse.NotKept, out byte[]? value);
        return value;
    }

    private Task<byte[]?> GetOnThreadAsync(IndexFamily family, ReadOnlyMemory<byte> key) =>
        _readPace.RunOnThreadAsync(_threads, (index: this, family, key), call: DeviceCall.Index, work: static call =>
        {
            call.index.TryGet(call.family, call.key.Span, BlockUse.Kept, out byte[]? value);
            return value;
        });

    private void AppendHere(ReadOnlySpan<byte> record)
    {
        using DevicePace.InlineCall inline = _writePace.BeginInline();
        _log.Append(record, _recentKeys.Row);
    }

    private Task<bool> AppendOnThreadAsync(ReadOnlyMemory<byte> record) =>
        _writePace.RunOnThreadAsync(_writeThread, (index: this, record), static call =>
        {
            call.index._threads.NoteLogWrite();
            call.index._log.Append(call.record.Span, call.index._recentKeys.Row);
            return true;
        });

    private async ValueTask MakeRoomAsync()
    {
        // Count the bytes written, not the bytes buffered. Cursors also drain the buffer, but they do not collect
        // packs, because that would delay them.
        if (_uncollectedBytes >= _environment.Sizes.BufferBytes)
        {
            // There are at most two buffers: one fills while the other is drained.
            await _drain;
            _uncollectedBytes = 0;
            _drain = _writeThread.RunAsync(() => TryInBackground(() =>
            {
                _buffer.Drain();
                _buffer.Collect();
            }));
        }

        if (_log.HasOlder && _checkpoint.IsCompleted)
        {
            _checkpoint = CheckpointAsync(_log.Newest);
        }
    }

    // The pack is dropped before the next one is collected, because the copies of both may not fit.
    private async Task CollectAsync(ReclaimPlan plan, long keptLog, bool dropsLog)
    {
        _isCollecting = true;
        try
        {
            await _threads.RunAsync(() => TryInBackground(_buffer.Drain));
            while (_isCollecting && _failure is null && !_packs.HasEmptied && Volatile.Read(ref _isDisposed) == 0)
            {
                await _threads.RunAsync(() => TryInBackground(() => _isCollecting = _buffer.TryCollect(plan)));
            }

            if (dropsLog || _packs.HasEmptied)
            {
                await CheckpointAsync(keptLog);
            }
        }
        catch (DriveIoException)
        {
            // Too many calls are waiting for the drive. The next round continues.
        }
    }

    /// <summary>Makes RocksDB flush the rows of all log files before the newest, and then drops those files.</summary>
    private async Task CheckpointAsync(long newest)
    {
        await _writeThread.RunAsync(() => TryInBackground(_buffer.Drain));
        if (_failure is not null)
        {
            return;
        }

        try
        {
            // This does not run on the append thread, because appends must not wait for the flush.
            await _threads.RunAsync(() => TryInBackground(() =>
            {
                Flush(newest, isClosing: false);
                _environment.ReleaseFreedMemory();
            }));
        }
        catch (DriveIoException)
        {
            // The drive's queue is full. The log keeps its files until the next write, or closing the index, tries
            // again.
        }
    }

    /// <summary>Makes the drained rows durable, and drops the log files and packs that they no longer need.</summary>
    private void Flush(long keptLog, bool isClosing)
    {
        long[] emptied = _packs.TakeEmptied();
        _handle.Flush();
        _packs.Drop(emptied);
        if (isClosing || _log.HasOlder)
        {
            _buffer.Store(new LogCheckpoint(_log.Opening!.Value, keptLog, NeedsFile: !isClosing));
            _log.DropBefore(keptLog);
        }
    }

    private void TryInBackground(Action work)
    {
        try
        {
            work();
        }
        catch (DriveIoException e)
        {
            _failure = e;
        }
    }

    /// <summary>Drains the buffer into RocksDB, so that cursors need to read only RocksDB.</summary>
    /// <returns>The rows that could not be drained, as on a full device. The cursor must overlay them.</returns>
    private List<IndexChange>[] DrainForCursor(bool withShards)
    {
        if (_unstored is not null)
        {
            return _unstored;
        }

        if (IsLogOnly)
        {
            return _buffer.Sort();
        }

        try
        {
            if (withShards)
            {
                _buffer.Drain();
            }
            else
            {
                _buffer.DrainExceptShards();
            }

            return [];
        }
        catch (DriveIoException e) when (e.Fault != DriveFault.Offline)
        {
            _failure = e;
            return _buffer.Sort();
        }
    }
}
