using System.Collections.Concurrent;

namespace Cairn.Drives.Os.Scheduling;

/// <summary>Decides when the calls of the drives on one device start.</summary>
/// <remarks>
/// Purpose: a call that has reached the kernel cannot be overtaken. So data waits here, which keeps the device's queue
/// short for the log and the index, and lets reads, writes and background work share the device by time.
/// Invariants: some call runs while any waits. The only call of a client never waits for background work that has not
/// started yet. On a fast device, no call of a client waits.
/// Concurrency: any thread. The scheduler owns no threads, and never waits for the device.
/// Failure: an overdue call stops counting, and so do all calls of a drive that hangs. They block only the threads of
/// their own drive. Such a drive starts only a few calls as probes, and the rest are parked until any call ends.
/// See: docs/design/disks.md.
/// </remarks>
internal sealed class DeviceScheduler
{
    // A call that runs longer than this is overdue. It is twenty times the target latency.
    private const double OverdueMs = 1000;

    // A lane that has had no call running for this long starts one, whatever its share, so that no caller times out.
    private const double MaxPauseMs = 250;

    // The log and background work are expected back for this long, and a client for a few of its round trips.
    private const double RecentMs = 1000;
    private const double ClientPauseMs = 100;

    // A sync may join one that started this recently, as the disk has not completed a seek since.
    private const double JoinMs = 3;

    // A group of syncs, or clients that delay no log, may exceed the depth by this factor.
    private const int DeepFactor = 4;

    // Beside clients, a single disk has time to spare only while it runs nothing. A device with more depth than a disk
    // can have serves several calls at once, so a few more delay nobody.
    private const long MaxDiskDepth = 9 * ScheduledCall.SeekCost;
    private const long MaxSpareLoad = 4 * ScheduledCall.SeekCost;

    private static readonly ConcurrentDictionary<string, DeviceScheduler> Devices = new(StringComparer.Ordinal);

    private readonly Lock _gate = new();
    private readonly LaneQueue _immediate = new();
    private readonly LaneQueue _reads = new();
    private readonly LaneQueue _writes = new();
    private readonly LaneQueue _background = new();
    private readonly LinkedList<ScheduledCall> _running = [];
    private readonly LinkedList<ScheduledCall> _parked = [];
    private readonly DiskTime _diskTime = new();
    private readonly TimeProvider _time;
    private readonly long _origin;
    private readonly ITimer _timer;
    private bool _isTimerSet;
    private double _nowMs;
    private double _loggedMs = double.NegativeInfinity;
    private volatile bool _hasBackground;

    public DeviceScheduler(TimeProvider time)
    {
        _time = time;
        _origin = time.GetTimestamp();
        _timer = time.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public SeekDetector Seeks { get; } = new();

    /// <summary>False while there is nothing to decide, so that clients can bypass the scheduler.</summary>
    public bool IsNeeded => _hasBackground || Seeks.IsSlow;

    /// <summary>Whether no admitted call moves data. The answer may be out of date.</summary>
    public bool IsIdle => DataLoad == 0;

    public double NowMs => _time.GetElapsedTime(_origin).TotalMilliseconds;

    private long DataLoad => _reads.Load + _writes.Load + _background.Load;

    private bool IsBackgroundOwed =>
        !_diskTime.IsBackgroundAhead && _background.Load < Math.Max(_diskTime.Depth, _reads.Load + _writes.Load);

    private bool AreWritesOwed => !_reads.IsActive || (_writes.IsActive && !_diskTime.AreWritesAhead);

    /// <summary>Returns the scheduler of the disks below a folder. It blocks while the device hangs.</summary>
    public static DeviceScheduler For(string folder) => BlockDevices.Find(folder) is { } location
        ? Devices.GetOrAdd(string.Join(' ', location.Disks), static _ => new DeviceScheduler(TimeProvider.System))
        : new DeviceScheduler(TimeProvider.System);

    /// <summary>Reports a write to the log, which runs at once and needs a short queue in the device.</summary>
    public void NoteLogWrite()
    {
        if (Seeks.IsSlow)
        {
            Volatile.Write(ref _loggedMs, NowMs);
        }
    }

    /// <summary>Starts the call now or later. Once it has run, the caller must pass it to <see cref="End"/>.</summary>
    /// <returns>False if too many calls of its drive wait in its lane.</returns>
    public bool TrySubmit(ScheduledCall call)
    {
        lock (_gate)
        {
            if (!call.User.TryBeginWait(call.Lane))
            {
                return false;
            }

            Advance();
            QueueOf(call).Add(call);
            if (call.Kind == DeviceCallKind.Sync && _nowMs - QueueOf(call).LastSyncTurnMs < JoinMs)
            {
                StartSyncsLike(call);
            }

            Dispatch();
            return true;
        }
    }

    public void End(ScheduledCall call)
    {
        lock (_gate)
        {
            Advance();
            call.User.LastEndMs = _nowMs;
            if (call.User.IsHung)
            {
                call.User.IsHung = false;
                ReviewParked();
            }

            if (call.Place.List is not null)
            {
                _diskTime.Record(call);
                Release(call);
            }

            Dispatch();
        }
    }

    /// <summary>Stops parking the calls of a drive whose threads now refuse them.</summary>
    public void Close(DeviceUser user)
    {
        lock (_gate)
        {
            user.IsClosed = true;
            ReviewParked();
        }
    }

    private void Tick()
    {
        lock (_gate)
        {
            _isTimerSet = false;
            Advance();
            ReviewParked();
            Dispatch();
        }
    }

    private void Advance()
    {
        _nowMs = NowMs;
        _diskTime.Charge(_nowMs, _immediate, _reads, _writes, _background);
        while (_running.First?.Value is { } oldest && _nowMs - oldest.StartMs >= OverdueMs)
        {
            oldest.User.IsHung = oldest.User.LastEndMs <= oldest.StartMs;
            Release(oldest);
        }
    }

    private void Dispatch()
    {
        while (Choose() is { } lane)
        {
            ScheduledCall call = lane.Take();
            StartOrPark(call);
            if (call.Kind == DeviceCallKind.Sync)
            {
                lane.LastSyncTurnMs = _nowMs;
                StartSyncsLike(call);
            }
        }

        _hasBackground = WasActive(_background, RecentMs);
        if (!_isTimerSet && _reads.Waiting + _writes.Waiting + _background.Waiting + _parked.Count != 0)
        {
            _isTimerSet = _timer.Change(TimeSpan.FromMilliseconds(MaxPauseMs), Timeout.InfiniteTimeSpan);
        }
    }

    // Syncs that run together share the file system's commit and the device's flush.
    private void StartSyncsLike(ScheduledCall sync)
    {
        LaneQueue lane = QueueOf(sync);
        while (lane.Load < DeepFactor * _diskTime.Depth && lane.TryTakeLike(sync) is { } next)
        {
            StartOrPark(next);
        }
    }

    private LaneQueue? Choose()
    {
        if (_immediate.Waiting != 0)
        {
            return _immediate;
        }

        // All lanes fill the same depth. If the load rose and fell with their turns, they would pay different prices.
        bool hasRoom = !Seeks.IsSlow || DataLoad < ComputeDepth();

        // Background work goes first while it has had less than its share.
        if (IsReady(_background, hasRoom && IsBackgroundOwed))
        {
            return _background;
        }

        // Of reads and writes, the lane that is owed time may always have one call running, even in a full queue.
        (LaneQueue owed, LaneQueue ahead) = AreWritesOwed ? (_writes, _reads) : (_reads, _writes);
        if (IsReady(owed, hasRoom || owed.Load == 0))
        {
            return owed;
        }

        if (IsReady(ahead, hasRoom))
        {
            return ahead;
        }

        // Beyond its share, background work gets only the time that clients leave unused.
        return IsReady(_background, DataLoad + _immediate.Load < ComputeSpareDepth()) ? _background : null;
    }

    // A deep queue lets the disk reorder more. But it delays the log, and background work that has few calls.
    private double ComputeDepth()
    {
        double urgency = _nowMs - Volatile.Read(ref _loggedMs) < RecentMs ? 1
            : _background.IsActive ? _diskTime.BackgroundShortfall
            : 0;
        return _diskTime.Depth * double.Lerp(DeepFactor, 1, urgency);
    }

    /// <summary>The load below which background work may exceed its share.</summary>
    private long ComputeSpareDepth() =>
        WasActive(_immediate, ClientPauseMs) || WasActive(_reads, ClientPauseMs) || WasActive(_writes, ClientPauseMs)
            ? Math.Clamp(_diskTime.Depth - MaxDiskDepth, 1, MaxSpareLoad)
            : _diskTime.Depth;

    private bool IsReady(LaneQueue lane, bool hasTurn) =>
        lane.Waiting != 0 && (hasTurn || (lane.Load == 0 && _nowMs - lane.LastEndMs >= MaxPauseMs));

    private bool WasActive(LaneQueue lane, double withinMs) => lane.IsActive || _nowMs - lane.LastEndMs < withinMs;

    // If the disk has only stalled, the log will have to wait for every call that was started meanwhile.
    private void StartOrPark(ScheduledCall call)
    {
        bool canWait = call.Lane == DeviceLane.Background || (call.Lane != DeviceLane.Immediate && Seeks.IsSlow);
        if (call.User.IsHung && canWait && !TryPassHung(call))
        {
            call.Place.Value = call;
            _parked.AddLast(call.Place);
            return;
        }

        Start(call);
    }

    private void ReviewParked()
    {
        LinkedListNode<ScheduledCall>? next = _parked.First;
        while (next?.Value is { } call)
        {
            next = next.Next;
            if (!call.User.IsHung)
            {
                _parked.Remove(call.Place);
                QueueOf(call).Add(call);
            }
            else if (TryPassHung(call))
            {
                _parked.Remove(call.Place);
                Start(call);
            }
        }
    }

    private bool TryPassHung(ScheduledCall call) =>
        call.User.IsClosed || call.User.TryProbe(call.Lane, _nowMs, MaxPauseMs);

    private void Start(ScheduledCall call)
    {
        call.User.EndWait(call.Lane);
        if (call.TryStart() && !call.User.IsHung)
        {
            call.StartMs = _nowMs;
            call.StartMsPerSeek = _diskTime.MsPerSeek;
            call.Place.Value = call;
            _running.AddLast(call.Place);
            QueueOf(call).NoteStart(call);
        }
    }

    private void Release(ScheduledCall call)
    {
        _running.Remove(call.Place);
        QueueOf(call).NoteEnd(call, _nowMs);
    }

    private LaneQueue QueueOf(ScheduledCall call) => call.Lane switch
    {
        DeviceLane.Reads => _reads,
        DeviceLane.Writes => _writes,
        DeviceLane.Background => _background,
        _ => _immediate,
    };
}
