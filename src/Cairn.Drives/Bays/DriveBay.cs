using Cairn.Drives.Local;
using Cairn.Drives.Losses;
using Cairn.Drives.Marks;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Bays;

/// <summary>
/// A place for a drive. It forwards calls to the drive while that is present, and returns Offline otherwise.
/// </summary>
/// <remarks>
/// Purpose: drives can be pulled, unmounted, emptied and put back while the node runs, and the layers above keep the
/// same IDrive throughout.
/// Steps:
/// (1) Check the path every period, and at once after a device fault.
/// (2) If the path no longer leads to the opened drive, take the drive out of service so that it stops responding, and
/// close it.
/// (3) If the right drive is back, or a poisoned one can be reopened, put it into service.
/// (4) If its index is damaged, replace it with one that holds the readable rows. Delete the old index once the other
/// drives have restored the rest. If both do not fit, delete it first, provided that the store does not need it.
/// (5) Keep a full drive open for reads until it has free space. If it were reopened earlier, its next write would
/// fail.
/// (6) Keep a drive that was restored to an older state open, but report it as Offline until the store has pruned it.
/// Invariants: at most one drive is open, and only the drive with the bay's ID is ever put into service.
/// Concurrency: any thread may call. One loop monitors the drive.
/// </remarks>
public sealed class DriveBay : IDrive
{
    /// <summary>The command that formats an empty replacement. Its argument is the drive's ID.</summary>
    public const string ReplaceCommand = "admin drive replace";

    private readonly DriveBayParts _parts;
    private readonly RepairSchedule _repairs;
    private readonly FailedReads _failedReads;
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile MountedDrive? _mounted;
    private volatile bool _isIndexDamaged;
    private volatile bool _isRepairing;
    private volatile bool _needsTrust;
    private volatile bool _isEmpty;
    private string? _problem;
    private string? _repairFailure;
    private bool _mayHaveOldIndex;
    private bool _toldDamage;
    private bool _toldFull;
    private DriveState _toldState = DriveState.Offline;
    private TimeSpan _retryPause;
    private Task? _closed;
    private int _isDisposed;

    private DriveBay(DriveBayParts parts)
    {
        _parts = parts;
        _repairs = new RepairSchedule(parts.Time, parts.IsOtherRepairing);
        _failedReads = new FailedReads(parts.Time);
    }

    /// <summary>
    /// Raised by the monitoring loop after State, Problem, IsFull or IsIndexDamaged has changed. The handler must
    /// return at once. A poisoned drive is reported within one probe period.
    /// </summary>
    public event Action<IDrive>? Changed;

    public DriveId Id => _parts.Id;

    /// <summary>The bay's path, by which users know it.</summary>
    public string Name => _parts.Name;

    public DriveState State => Served?.State ?? DriveState.Offline;

    public IReadOnlyList<PendingSlot> FindPending(TimeSpan age) => Served?.FindPending(age) ?? [];

    public TimeSpan? RecallAge => Served is { } drive ? drive.RecallAge : TimeSpan.MaxValue;

    public RebuildCheckpoint? Rebuild => Served?.Rebuild;

    public void SaveRebuild(RebuildCheckpoint checkpoint) => Served?.SaveRebuild(checkpoint);

    /// <summary>Why no drive is in service, as a sentence for the user; null while there is one.</summary>
    public string? Problem
    {
        get => Drive switch
        {
            not null when Obstacle is { } obstacle => obstacle.Message,
            { Marks.IsRefused: true } => $"The drive at {Name} belongs to another copy of this store, and is not used.",
            { Marks.IsRestored: true } =>
                $"The drive at {Name} went back in time, as after a restore from a snapshot. It keeps its data, and "
                + "will be rebuilt once it has been compared with the other drives.",
            { Marks.IsTrusted: false } when _needsTrust =>
                $"The drive at {Name} will be used once enough nodes have confirmed that it is not an old snapshot.",
            null when Replacement is { } remedy => $"{_problem} The empty drive can also replace it. {remedy.Describe()}",
            _ => _problem,
        };
        private set => _problem = value;
    }

    /// <summary>The reason why the open drive cannot return to service by itself. The store sets it.</summary>
    public DriveObstacle? Obstacle { get; set; }

    /// <summary>The command that would make the drive vote again, if one is advised.</summary>
    public Remedy? Remedy => Drive is null ? Replacement : Obstacle?.Remedy;

    /// <summary>Whether the store has read quorums without this drive.</summary>
    /// <remarks>It is null until a store uses the bay.</remarks>
    public Func<bool>? IsDispensable { get; set; }

    /// <summary>Whether the drive is the only one of its store. It is null until a store uses the bay.</summary>
    public Func<bool>? IsOnlyDrive { get; set; }

    /// <summary>Finds out whether the store would lose nothing with the index of the closed drive. That can take hours.</summary>
    /// <remarks>The argument is the drive's testimony, if that is readable. The answer is no until a store uses the bay.</remarks>
    public Func<Testimony?, CancellationToken, ValueTask<bool>> IsIndexSpareAsync { get; set; } = static (_, _) => new(false);

    /// <summary>True if the drive's index is damaged, and has not been repaired yet.</summary>
    public bool IsIndexDamaged => _isIndexDamaged;

    /// <summary>True while the drive is closed for the repair of its index.</summary>
    public bool IsRepairing => _isRepairing;

    /// <summary>Why the last repair of the index failed, in complete sentences; null if it did not.</summary>
    public string? RepairFailure => _isIndexDamaged ? Volatile.Read(ref _repairFailure) : null;

    /// <summary>True if the drive has too little free space to accept data.</summary>
    public bool IsFull => _mounted?.Drive.IsFull ?? false;

    /// <summary>
    /// True if the bay and its drive are closed. If it is false after disposal, the drive's device hangs.
    /// </summary>
    public bool IsClosed => _closed is { IsCompletedSuccessfully: true };

    /// <summary>Whether the node has begun to close the drive.</summary>
    public bool IsClosing => Volatile.Read(ref _isDisposed) != 0;

    /// <summary>
    /// True if the last attempt to open the drive found it locked. It is false while the first attempt is still
    /// running.
    /// </summary>
    internal bool IsLockedByOther { get; private set; }

    /// <summary>Opens the bay, and also its drive if that is present and responds in time.</summary>
    public static async ValueTask<DriveBay> OpenAsync(DriveBayParts parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        DriveBay bay = new(parts)
        {
            Problem = $"The drive at {parts.Name} is not responding. It will be used as soon as it responds.",
        };
        Task mounting = bay.MountFirstAsync();
        await mounting.EndsWithinAsync(parts.OpenLimit, parts.Time);
        bay._toldState = bay.State;
        parts.Scheduler.Start(() => bay.WatchAsync(mounting));
        return bay;
    }

    public ValueTask<DriveResult<AcceptReply>> AcceptAsync(AcceptRequest request, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.AcceptAsync(request, cancellationToken) : Absent<AcceptReply>();

    public ValueTask<DriveResult<PrepareReply>> PrepareAsync(
        RegisterKey key, Ballot ballot, VersionId? slot, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.PrepareAsync(key, ballot, slot, cancellationToken) : Absent<PrepareReply>();

    public ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.CommitAsync(request, cancellationToken) : Absent();

    public ValueTask<DriveFault> ForgetAsync(
        RegisterKey key, VersionId slot, Ballot ballot, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.ForgetAsync(key, slot, ballot, cancellationToken) : Absent();

    public ValueTask<DriveFault> EvictAsync(RegisterKey key, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.EvictAsync(key, cancellationToken) : Absent();

    public ValueTask<DriveResult<RegisterView>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.ReadAsync(key, slot, withInline, cancellationToken) : Absent<RegisterView>();

    public ValueTask<DriveResult<ListReply>> ListAsync(ListRequest request, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.ListAsync(request, cancellationToken) : Absent<ListReply>();

    public ValueTask<DriveResult<IShardWriter>> CreateShardAsync(
        ShardId shard, long sizeHint, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.CreateShardAsync(shard, sizeHint, cancellationToken) : Absent<IShardWriter>();

    public ValueTask<DriveResult<IShardWriter>> ReplaceShardAsync(ShardId shard, long size, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.ReplaceShardAsync(shard, size, cancellationToken) : Absent<IShardWriter>();

    public ValueTask<DriveFault> AdmitLostShardAsync(DataId data, long size, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.AdmitLostShardAsync(data, size, cancellationToken) : Absent();

    public ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.OpenShardAsync(data, cancellationToken) : Absent<IShardReader>();

    public ValueTask<DriveResult<IShardHold>> HoldShardsAsync(
        IReadOnlyList<DataId> data, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.HoldShardsAsync(data, cancellationToken) : Absent<IShardHold>();

    public ValueTask<DriveFault> RestoreInlineAsync(
        RegisterKey key, ShardId id, ReadOnlyMemory<byte> shard, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.RestoreInlineAsync(key, id, shard, cancellationToken) : Absent();

    public ValueTask<DriveFault> DropShardAsync(DataId data, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.DropShardAsync(data, cancellationToken) : Absent();

    public ValueTask<DriveFault> SetBucketGateAsync(BucketGate gate, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.SetBucketGateAsync(gate, cancellationToken) : Absent();

    public ValueTask<DriveResult<IReadOnlyList<BucketGate>>> ListBucketGatesAsync(
        BucketId? after, int limit, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.ListBucketGatesAsync(after, limit, cancellationToken) : Absent<IReadOnlyList<BucketGate>>();

    public ValueTask<DriveResult<IReadOnlyList<MissedWrite>>> ListMissedAsync(
        DriveId missing, RegisterKey? after, int limit, CancellationToken cancellationToken) => Served switch
        {
            null => Absent<IReadOnlyList<MissedWrite>>(),
            var drive when missing == LossReport.Mark =>
                ValueTask.FromResult(new DriveResult<IReadOnlyList<MissedWrite>>(DriveFault.None, drive.Damage.Report())),
            var drive when missing == LossReport.UnharmedMark && after is { } key => drive.ListUnharmedAsync(key, cancellationToken),
            var drive => drive.ListMissedAsync(missing, after, limit, cancellationToken),
        };

    public ValueTask<DriveFault> ClearMissedAsync(
        IReadOnlyList<MissedWrite> repaired, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.ClearMissedAsync(repaired, cancellationToken) : Absent();

    public ValueTask<DriveResult<IReadOnlyList<ChangeNote>>> ListNotesAsync(
        Ballot after, int limit, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.ListNotesAsync(after, limit, cancellationToken) : Absent<IReadOnlyList<ChangeNote>>();

    public ValueTask<DriveFault> AddNotesAsync(IReadOnlyList<ChangeNote> notes, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.AddNotesAsync(notes, cancellationToken) : Absent();

    public ValueTask<DriveFault> ClearNotesAsync(IReadOnlyList<Ballot> changes, CancellationToken cancellationToken) =>
        Served is { } drive ? drive.ClearNotesAsync(changes, cancellationToken) : Absent();

    public ValueTask<DriveFault> EndRecoveryAsync(CancellationToken cancellationToken) =>
        Served is { } drive ? drive.EndRecoveryAsync(cancellationToken) : Absent();

    public ValueTask<DriveResult<DriveUsage>> StatAsync(CancellationToken cancellationToken) =>
        Served is { } drive ? drive.StatAsync(cancellationToken) : Absent<DriveUsage>();

    /// <summary>Closes the drive. It stops waiting if the device hangs (see <see cref="IsClosed"/>).</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _closing.Cancel();
        Wake();
        _closed = CloseAsync();
        await _closed.EndsWithinAsync(_parts.CloseLimit, _parts.Time);
    }

    /// <summary>The drive itself while it is open, for members that IDrive does not have.</summary>
    public LocalDrive? Drive => _mounted?.Drive;

    /// <summary>From now on, a drive serves only while it is trusted. Call <see cref="Wake"/> when that changes.</summary>
    public void RequireTrust()
    {
        _needsTrust = true;
        _toldState = State;
    }

    /// <summary>Formats an empty replacement, which the bay then opens as a recovering drive.</summary>
    /// <exception cref="DriveIoException">The path is not an empty replacement, or the device failed.</exception>
    public async ValueTask FormatEmptyAsync()
    {
        await _parts.FormatEmptyAsync();
        _isIndexDamaged = false;
        Wake();
    }

    /// <summary>Makes the bay check its drive and report changes at once.</summary>
    public void Wake() => Volatile.Read(ref _wake).TrySetResult();

    // A node that is still starting has no admin API, and a drive that the store cannot do without cannot be rebuilt.
    private Remedy? Replacement =>
        _isEmpty && _needsTrust && IsDispensable?.Invoke() != false ? new(ReplaceCommand, [Id.ToString()]) : null;

    private LocalDrive? Served => _mounted?.Drive is { } drive && (!_needsTrust || drive.Marks.IsTrusted) ? drive : null;

    private static ValueTask<DriveResult<T>> Absent<T>() => new(DriveFault.Offline);

    private static ValueTask<DriveFault> Absent() => new(DriveFault.Offline);

    private async Task CloseAsync()
    {
        await _stopped.Task;
        await UnmountAsync("The node is shutting down.");
        _closing.Dispose();
    }

    // (1)
    private async Task WatchAsync(Task mounting)
    {
        try
        {
            await mounting;
            while (!_closing.IsCancellationRequested)
            {
                TellChange();
                await PauseAsync();
                if (!_closing.IsCancellationRequested)
                {
                    await LookAsync();
                }
            }
        }
        catch (OperationCanceledException) when (_closing.IsCancellationRequested)
        {
            // The bay was closed while the loop was checking its drive.
        }
        finally
        {
            _stopped.SetResult();
        }
    }

    private async ValueTask LookAsync()
    {
        if (_mounted is { } mounted && !await IsPresentAsync(mounted))
        {
            _retryPause = TimeSpan.Zero;
            await UnmountAsync($"The drive at {Name} is missing. It will be used again when you put it back.");
        }

        if (_isIndexDamaged && !_isEmpty && _repairs.IsDue(isServing: Drive is not null))
        {
            await RepairIndexAsync();
        }

        await DeleteOldIndexAsync();
        if (_mounted?.NeedsReopening() == true)
        {
            await UnmountAsync($"The drive at {Name} has free space again and is being reopened.");
        }

        bool wasFull = IsFull;
        if (wasFull && !await Drive!.TryFindRoomAsync(_closing.Token)) // (5)
        {
            return;
        }

        if (Drive?.State is DriveState.Online or DriveState.Recovering)
        {
            _retryPause = TimeSpan.Zero;
            return;
        }

        // Back off if the drive is present but does not open, or fails again at once.
        await UnmountAsync($"The drive at {Name} {(wasFull ? "has free space again" : "failed a write")} and is being reopened.");
        await TryMountAsync();
        _retryPause = new Backoff(_parts.ProbePeriod, _parts.MaxRetryPause).Next(_retryPause);
    }

    private static async ValueTask<bool> IsPresentAsync(MountedDrive mounted)
    {
        try
        {
            return await mounted.IsPresentAsync();
        }
        catch (DriveIoException e)
        {
            // A device that cannot even be checked counts as absent, unless the only problem is that its queue is full.
            return e.Fault == DriveFault.Busy;
        }
    }

    // (2)
    private async ValueTask UnmountAsync(string problem)
    {
        if (_mounted is not { } mounted)
        {
            return;
        }

        Problem = problem;
        _mounted = null;
        TellChange();
        await mounted.ReleaseAsync();
    }

    // A node with a single drive cannot start without it, so the repair does not wait for the loop.
    private async Task MountFirstAsync()
    {
        await TryMountAsync();
        if (_isIndexDamaged && Drive is null)
        {
            await RepairIndexAsync();
        }
    }

    // (3)
    private async ValueTask TryMountAsync()
    {
        try
        {
            MountedDrive mounted = await _parts.MountAsync(OnFault);
            mounted.Drive.Damage.IsOnlyDrive = () => IsOnlyDrive?.Invoke() == true;
            _mounted = mounted;
            _mayHaveOldIndex = true;
            Problem = null;
            IsLockedByOther = false;
            _isEmpty = false;
        }
        catch (DriveIoException e)
        {
            IsLockedByOther = e is { Fault: DriveFault.Busy, IsOutOfResources: false };
            _isEmpty = e.IsEmptyFolder;
            _isIndexDamaged = !_isEmpty && (_isIndexDamaged || _failedReads.ShowsDamage(e));
            Problem = e.IsOfIndex && _isIndexDamaged
                ? $"{e.Message} {RepairFailure ?? "Its index will be repaired automatically."}"
                : e.Message;
        }
    }

    // (4)
    private async ValueTask RepairIndexAsync()
    {
        long began = _parts.Time.GetTimestamp();
        string problem = $"The index of the drive at {Name} is damaged and is being repaired.";
        _isRepairing = true;
        try
        {
            await UnmountAsync(problem);
            Problem = problem;
            await _parts.RepairIndexAsync(this, _closing.Token);
            _isIndexDamaged = false;
            Volatile.Write(ref _repairFailure, null);
        }
        catch (DriveIoException e)
        {
            string remedy = e.Fault == DriveFault.Full ? " Free some space on the drive, or copy it to a larger one." : "";
            Volatile.Write(ref _repairFailure, $"The repair of its index failed, and will be retried: {e.Message.TrimEnd('.')}.{remedy}");
        }
        finally
        {
            _isRepairing = false;
            _repairs.NoteEnd(began);
        }

        await TryMountAsync();
    }

    // The only drive keeps its old index, because nothing else may hold what the repair could not read.
    private async ValueTask DeleteOldIndexAsync()
    {
        if (_mayHaveOldIndex
            && !_isIndexDamaged
            && _mounted is { } mounted
            && Served is { State: DriveState.Online, IsRetaining: false, Damage.IsEmpty: true }
            && IsOnlyDrive?.Invoke() == false)
        {
            _mayHaveOldIndex = false;
            try
            {
                await mounted.DeleteOldIndexesAsync();
            }
            catch (DriveIoException)
            {
                // An old index only takes space. The next opening tries again.
            }
        }
    }

    private void OnFault(DriveIoException fault)
    {
        if (!_isIndexDamaged && _failedReads.ShowsDamage(fault))
        {
            _isIndexDamaged = true;
            Wake();
        }

        if (fault.Fault is DriveFault.Io or DriveFault.Offline or DriveFault.NotFound or DriveFault.Poisoned)
        {
            Wake();
        }
    }

    private async ValueTask PauseAsync()
    {
        TimeSpan pause = _retryPause > _parts.ProbePeriod ? _retryPause : _parts.Time.GetAlignedDelay(_parts.ProbePeriod);
        using CancellationTokenSource timer = new(pause, _parts.Time);
        TaskCompletionSource wake = Volatile.Read(ref _wake);
        await using (timer.Token.Register(static state => ((TaskCompletionSource)state!).TrySetResult(), wake))
        {
            await wake.Task;
        }

        Volatile.Write(ref _wake, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
    }

    private void TellChange()
    {
        DriveState state = State;
        bool isIndexDamaged = _isIndexDamaged;
        bool isFull = IsFull;
        if (isFull && _toldFull)
        {
            // The drive may have become poisoned since, but only because it is full, which was already reported.
            return;
        }

        if (state != _toldState || isIndexDamaged != _toldDamage || isFull != _toldFull)
        {
            _toldState = state;
            _toldFull = isFull;
            _toldDamage = isIndexDamaged;
            Changed?.Invoke(this);
        }
    }
}
