using System.Threading.Channels;
using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Commit;

/// <summary>
/// The only writer of a drive's index. It collects queued operations into a batch, makes the batch durable, and
/// responds to the callers.
/// </summary>
/// <remarks>
/// Purpose: all changes have a single order, so check-and-set needs no lock, and one fsync serves many callers.
/// Steps: (1) take queued operations, up to a limit; (2) evaluate each operation against the index and the earlier
/// changes in the batch; (3) write the batch durably; (4) release shard files that have no referrer; (5) respond to the
/// callers. On a slow device, a batch without urgent operations repeats (1) and (2) for a while, to share its sync.
/// Concurrency: any thread may submit. One loop runs steps (1) to (4), and step (5) overlaps with the next batch.
/// Failure: an operation that reads a bad row fails alone. A failed write poisons the drive, because the content of the
/// index is then unknown. Every operation in the batch or queued behind it fails. A write that fails for lack of space
/// also poisons the drive, but later callers get Full instead of Poisoned.
/// </remarks>
internal sealed class Committer : IAsyncDisposable
{
    private const int MostTaken = 64;

    // Half a revolution of a hard disk. A faster device has syncs to spare, and timers are too coarse for it.
    private static readonly TimeSpan SlowSync = TimeSpan.FromMilliseconds(4);

    private readonly Channel<DriveOperation> _queue;
    private readonly Channel<List<DriveOperation>> _answers = Channel.CreateUnbounded<List<DriveOperation>>(
        new UnboundedChannelOptions { SingleReader = true, SingleWriter = true });

    private readonly IDriveIndex _index;
    private readonly DriveStanding _standing;
    private readonly ShardFiles _files;
    private readonly SpaceGuard _space;
    private readonly LocalDriveOptions _options;
    private readonly BatchScope _scope;
    private readonly IndexBatch _batch = new();
    private readonly IWorkScheduler _scheduler;
    private readonly List<DriveOperation> _taken = [];
    private List<DriveOperation> _gathered = [];
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TimeProvider _time;
    private long _queuedBytes;
    private bool _isSlow;

    public Committer(
        LocalDriveParts parts, HeadCache heads, DriveStanding standing, ShardFiles files, SpaceGuard space, NoteBundles bundles)
    {
        _index = parts.Index;
        _scheduler = parts.Scheduler;
        _time = parts.Time;
        _options = parts.Options;
        _standing = standing;
        _files = files;
        _space = space;
        Pending = new PendingSlots(parts.Time);
        Notes = new ChangeNotes(parts.Index, bundles);
        _scope = new BatchScope(parts.Index, heads, standing, files, Pending, Notes);
        _queue = Channel.CreateBounded<DriveOperation>(new BoundedChannelOptions(_options.MaxQueuedOperations)
        {
            SingleReader = true,
        });
    }

    /// <summary>The registers with pending values, as of the last batch that was written.</summary>
    public PendingSlots Pending { get; }

    /// <summary>Changes that the change log may lack, as of the last batch that was written.</summary>
    public ChangeNotes Notes { get; }

    /// <summary>Called for device faults, so that the bay checks whether the drive is still present.</summary>
    public required Action<DriveIoException> OnFault { get; init; }

    /// <summary>
    /// The number of batches written since the drive was opened, excluding those that contain only marks.
    /// </summary>
    public long BatchCount { get; private set; }

    /// <summary>Identifies the batch that is being gathered.</summary>
    public long BatchNumber { get; private set; }

    /// <summary>Adds rows to a batch that will raise <see cref="BatchCount"/>, if the device is slow.</summary>
    public Action<BatchScope>? BeforeSlowWrite { get; set; }

    public void Start()
    {
        _scheduler.Start(RunAsync);
        _scheduler.Start(AnswerAllAsync);
    }

    /// <summary>Queues an operation, or fails it at once.</summary>
    public void Submit(DriveOperation operation)
    {
        if (_standing.State is DriveState.Offline or DriveState.Poisoned)
        {
            operation.Fail(Refusal());
            return;
        }

        operation.IsOfBackgroundWork = BackgroundScope.IsActive;
        int size = operation.SizeBytes;
        if (Interlocked.Add(ref _queuedBytes, size) > _options.MaxQueuedBytes || !_queue.Writer.TryWrite(operation))
        {
            Interlocked.Add(ref _queuedBytes, -size);
            operation.Fail(_standing.State == DriveState.Offline ? DriveFault.Offline : DriveFault.Busy);
        }
    }

    /// <summary>Stops accepting operations, and completes when all queued operations have their response.</summary>
    public async ValueTask DisposeAsync()
    {
        _queue.Writer.TryComplete();
        await _stopped.Task;
    }

    private DriveFault Refusal() => _standing.State switch
    {
        DriveState.Poisoned => _space.IsFull ? DriveFault.Full : DriveFault.Poisoned,
        _ => DriveFault.Offline,
    };

    private async Task RunAsync()
    {
        try
        {
            while (await _queue.Reader.WaitToReadAsync())
            {
                _scope.Clear();
                BatchNumber++;
                await GatherAsync();
                if (_isSlow)
                {
                    await GatherMoreAsync();
                }

                await CommitAsync();
            }
        }
        finally
        {
            _answers.Writer.Complete();
        }
    }

    // (1) and (2)
    private async ValueTask GatherAsync()
    {
        while (TryTake())
        {
            await _scope.PreloadAsync(_taken);
            foreach (DriveOperation operation in _taken)
            {
                if (await EvaluateAsync(operation))
                {
                    _gathered.Add(operation);
                }
            }
        }
    }

    // Waits for further operations until one of the gathered ones is due, or the batch is worth a sync of its own.
    private async ValueTask GatherMoreAsync()
    {
        long started = _time.GetTimestamp();
        BatchDelay delay = new();
        int seen = 0;
        while (!_scope.IsEmpty
            && _gathered.Count < Math.Min(MostTaken, _options.MaxBatchOperations)
            && _scope.SizeBytes < _options.MaxBatchBytes)
        {
            TimeSpan waited = _time.GetElapsedTime(started);
            for (; seen < _gathered.Count; seen++)
            {
                delay.Add(_gathered[seen], waited);
            }

            if (delay.Due <= waited || !await WaitForOperationAsync(delay.Due - waited))
            {
                return;
            }

            await GatherAsync();
        }
    }

    /// <returns>False if the drive is closing.</returns>
    private async ValueTask<bool> WaitForOperationAsync(TimeSpan timeout)
    {
        // If the queue is full or closed, the wait ends without the timer's operation.
        using ITimer timer = _time.CreateTimer(
            _ => _queue.Writer.TryWrite(new WakeOperation()), null, timeout, Timeout.InfiniteTimeSpan);
        return await _queue.Reader.WaitToReadAsync();
    }

    // Takes several operations at a time, so that their rows can be read together.
    private bool TryTake()
    {
        long bytes = _scope.SizeBytes;
        _taken.Clear();
        while (_taken.Count < MostTaken
            && _gathered.Count + _taken.Count < _options.MaxBatchOperations
            && bytes < _options.MaxBatchBytes
            && _queue.Reader.TryRead(out DriveOperation? operation))
        {
            Interlocked.Add(ref _queuedBytes, -operation.SizeBytes);
            bytes += operation.SizeBytes;
            _taken.Add(operation);
        }

        return _taken.Count != 0;
    }

    private async ValueTask<bool> EvaluateAsync(DriveOperation operation)
    {
        if (_standing.State == DriveState.Poisoned)
        {
            operation.Fail(DriveFault.Poisoned);
            return false;
        }

        _scope.BeginOperation();
        try
        {
            if (operation.NeedsRoom && await _space.IsFullAsync(operation.SizeBytes))
            {
                operation.Fail(DriveFault.Full);
                return false;
            }

            await operation.EvaluateAsync(_scope);
            return true;
        }
        catch (DriveIoException e)
        {
            _scope.Rollback();
            operation.Fail(e.Fault);
            OnFault(e);
            return false;
        }
    }

    // (3) to (5)
    private async ValueTask CommitAsync()
    {
        try
        {
            if (!_scope.IsEmpty)
            {
                bool isCounted = _gathered.Exists(static operation => operation.IsCounted);
                if (isCounted && _isSlow)
                {
                    BeforeSlowWrite?.Invoke(_scope);
                }

                _batch.Clear();
                _batch.IsOfOnlyDrive = _standing.Loss.IsOnlyDrive();
                _scope.BeginWrite(_batch);
                long started = _time.GetTimestamp();
                await _index.WriteAsync(_batch);
                _isSlow = _time.GetElapsedTime(started) >= SlowSync;
                _scope.EndWrite();
                BatchCount += isCounted ? 1 : 0;
            }
        }
        catch (DriveIoException e)
        {
            bool isFull = e.Fault == DriveFault.Full;
            if (isFull)
            {
                _space.NoteFull();
            }

            _standing.Poison();
            _scope.AbandonWrite();
            foreach (DriveOperation operation in _gathered)
            {
                // Full and Busy would guarantee that nothing was written. But a lack of space or file descriptors may
                // leave the batch in the log, so report Poisoned.
                operation.Fail(isFull || e.IsOutOfResources ? DriveFault.Poisoned : e.Fault);
            }

            _gathered.Clear();
            OnFault(e);
            return;
        }

        foreach (DataId data in _scope.NamedFiles)
        {
            _files.MarkNamed(data);
        }

        foreach (DataId data in _scope.DroppedFiles)
        {
            _files.StartRemoval(data);
        }

        Answer();
    }

    private void Answer()
    {
        if (_gathered.Count != 0)
        {
            _answers.Writer.TryWrite(_gathered);
            _gathered = [];
        }
    }

    // The callers' continuations run inline here, one batch after another. This is a separate loop so that they overlap
    // with the next batch instead of delaying it.
    private async Task AnswerAllAsync()
    {
        while (await _answers.Reader.WaitToReadAsync())
        {
            while (_answers.Reader.TryRead(out List<DriveOperation>? answered))
            {
                foreach (DriveOperation operation in answered)
                {
                    operation.Complete();
                }
            }
        }

        _stopped.SetResult();
    }
}
