using Cairn.Drives;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>
/// Tracks a drive's response times to decide when to ask another drive (hedging), and whether the drive is
/// unresponsive.
/// </summary>
/// <remarks>
/// Invariants: HedgeDelayOf lies in [MinHedgeDelay, MaxHedgeDelay]. A drive is silent after a call has timed out, until
/// any call gets a response or the backoff expires. Each further timeout doubles the backoff.
/// Concurrency: any caller.
/// </remarks>
internal sealed class DriveTiming(TimeProvider time, TimeSpan deadline)
{
    // The threads of a busy node stall for about this long. All its responses are then late together, and the
    // substitute node has other work too. With 2 ms, a sixth of all small reads were sent twice for no gain
    // (docs/internals/hot-code.md).
    public static readonly TimeSpan MinHedgeDelay = TimeSpan.FromMilliseconds(20);
    public static readonly TimeSpan MaxHedgeDelay = TimeSpan.FromSeconds(1);

    /// <summary>A healthy hard disk completes calls at shorter intervals than this, even large ones.</summary>
    public static readonly TimeSpan SlowPace = TimeSpan.FromMilliseconds(100);

    // A disk that flushes its cache completes nothing else for a while.
    private static readonly TimeSpan ProgressGap = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SeekTime = TimeSpan.FromMilliseconds(8);
    private static readonly Backoff Silences = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));
    private static readonly TimeSpan AvoidanceTime = TimeSpan.FromSeconds(5);

    // A node that was suspected for less than this was overloaded and did not restart, so its lateness still counts.
    private static readonly TimeSpan ShortestRestart = TimeSpan.FromSeconds(2);

    // Calls that start close together share a deadline, so they need one timer instead of one each.
    private const int DeadlineSlices = 8;

    private const int LatesBeforeAvoided = 3;

    private SharedDeadline? _shared;
    private readonly CallQueue?[] _queues = new CallQueue?[DriveCalls.KindCount];
    private long _silentUntil;
    private int _silences;
    private int _lates;
    private long _avoidedUntil;
    private volatile bool _isDoubted;
    private long _doubtedSince;
    private int _isToldOut;
    private long _reads;
    private long _writes;
    private long _errors;
    private long _waitedTicks;

    /// <summary>
    /// Called once when the drive is quarantined because of its own behavior, and once with None when it responds in
    /// time again. It may run under the lock of a round, so it must return at once.
    /// </summary>
    public Action<AsideReason> AsideChanged
    {
        get;
        set
        {
            field = value;
            Ejection.OutChanged = TellAside;
        }
    } = static _ => { };

    /// <summary>
    /// The drive's node is suspect: the membership protocol found it unresponsive, or it is about to shut down.
    /// </summary>
    public bool IsDoubted
    {
        get => _isDoubted;
        set
        {
            if (value && !_isDoubted)
            {
                Volatile.Write(ref _doubtedSince, time.GetTimestamp());
            }
            else if (!value && _isDoubted && time.GetElapsedTime(Volatile.Read(ref _doubtedSince)) >= ShortestRestart)
            {
                Ejection.BeginWarmUp();
            }

            _isDoubted = value;
        }
    }

    /// <summary>
    /// Tracks how the drive's response times compare with those of other drives for the same requests.
    /// </summary>
    public DriveEjection Ejection { get; } = new(time);

    public LateShardLimit LateShards { get; } = new();

    /// <summary>
    /// The drive is quarantined: it is asked only if the others are too few. A write that reaches its quorum without
    /// the drive is recorded as missed.
    /// </summary>
    public bool IsAside => _isDoubted || IsSilent || Ejection.IsAside;

    /// <summary>Why the drive is quarantined, or OnTrial if its quarantine has just expired.</summary>
    public AsideReason AsideReason =>
        _isDoubted ? AsideReason.Node
        : IsSilent ? AsideReason.Silent
        : Ejection.IsAside ? AsideReason.Lagging
        : Ejection.IsOut ? AsideReason.OnTrial
        : AsideReason.None;

    /// <summary>
    /// Returns a token that is canceled after at least 7/8 of the deadline, and at most the whole deadline.
    /// </summary>
    public CancellationToken Deadline()
    {
        SharedDeadline? shared = Volatile.Read(ref _shared);
        if (shared is not null && time.GetElapsedTime(shared.Started) < deadline / DeadlineSlices)
        {
            return shared.Token;
        }

        shared = new SharedDeadline(time, deadline);
        Volatile.Write(ref _shared, shared);
        return shared.Token;
    }

    /// <summary>A call has timed out, and the drive is not expected to respond until its backoff expires.</summary>
    public bool IsSilent => Volatile.Read(ref _silences) > 0 && time.GetTimestamp() < Volatile.Read(ref _silentUntil);

    /// <summary>
    /// Returns the time after which a read of this kind is late, based on the drive's past latencies.
    /// </summary>
    /// <param name="call">The kind of the read.</param>
    /// <param name="isOpening">The shard must be opened first, so the read waits in the queue twice.</param>
    public TimeSpan HedgeDelayOf(DriveCall call, bool isOpening = false)
    {
        LatencyEstimate latency = QueueOf(call).Latency;
        TimeSpan late = isOpening ? latency.Mean + latency.Late : latency.Late;
        return late < MinHedgeDelay ? MinHedgeDelay : late > MaxHedgeDelay ? MaxHedgeDelay : late;
    }

    public CallQueue QueueOf(DriveCall call)
    {
        ref CallQueue? queue = ref _queues[(int)call];
        if (Volatile.Read(ref queue) is { } known)
        {
            return known;
        }

        CallQueue created = new(time);
        return Interlocked.CompareExchange(ref queue, created, null) ?? created;
    }

    /// <summary>Whether the drive still completes comparable calls that have waited about this long.</summary>
    /// <remarks>Quick responses prove nothing, because a device that hangs may still respond from memory.</remarks>
    public bool HasProgress(DriveCall call, TimeSpan age)
    {
        // On a saturated disk, a sync takes far longer than any read. While a write is within the usual time of the
        // drive's syncs, any call that reaches the device shows that it works.
        if (call.IsWrite() && age < 4 * QueueOf(DriveCall.Write).Latency.Mean && HasUsedDevice(ProgressGap))
        {
            return true;
        }

        TimeSpan within = age / 2 > ProgressGap ? age / 2 : ProgressGap;
        for (int kind = 0; kind < _queues.Length; kind++)
        {
            if (FindComparableQueue(kind, call) is { } queue && queue.HasCompleted(age / 4, within))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A recent read has taken at least as long as a seek.</summary>
    public bool HasSlowReads =>
        QueueOf(DriveCall.Read).IsUsual(SeekTime) || QueueOf(DriveCall.ReadShard.InScope()).IsUsual(SeekTime);

    /// <summary>Uploads have recently waited for the device.</summary>
    public bool IsWritingShards => QueueOf(DriveCall.WriteShard).HasCompleted(SeekTime, within: 2 * ProgressGap);

    /// <summary>Whether a queue that moves at a healthy pace explains why a call has waited this long.</summary>
    public bool IsBusy(DriveCall call, TimeSpan age)
    {
        for (int kind = 0; kind < _queues.Length; kind++)
        {
            // One sync completes many records, so their pace looks healthy even on a drive that crawls.
            if ((kind != (int)DriveCall.Write || call == DriveCall.Write)
                && FindComparableQueue(kind, call) is { } queue
                && queue.Pace < SlowPace
                && queue.IsMoving(age))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Several consecutive reads were late and no response has arrived since, so other drives are asked first for a
    /// while.
    /// </summary>
    public bool IsLate =>
        Volatile.Read(ref _lates) >= LatesBeforeAvoided && time.GetTimestamp() < Volatile.Read(ref _avoidedUntil);

    /// <summary>Records that a caller stopped waiting for a read from this drive.</summary>
    public void NoteLate()
    {
        if (Interlocked.Increment(ref _lates) >= LatesBeforeAvoided)
        {
            Volatile.Write(ref _avoidedUntil, time.GetTimestamp() + TicksOf(AvoidanceTime));
        }
    }

    public DriveCallCounts Counts => new(
        Volatile.Read(ref _reads), Volatile.Read(ref _writes), Volatile.Read(ref _errors), new TimeSpan(Volatile.Read(ref _waitedTicks)));

    public CallQueue.Ticket Begin(DriveCall call) => QueueOf(call).Begin();

    public void End(DriveCall call, CallQueue.Ticket ticket, DriveFault fault)
    {
        TimeSpan waited = ticket.Queue.End(ticket.Started, isCompleted: fault == DriveFault.None);
        Interlocked.Increment(ref call.IsWrite() ? ref _writes : ref _reads);
        Interlocked.Add(ref _waitedTicks, waited.Ticks);
        if (fault == DriveFault.Timeout && call.IsBackground() && HasUsedDevice(within: waited / 2))
        {
            // The drive has let clients go first, as it should.
            return;
        }

        CountIfError(fault);
        if (fault == DriveFault.Timeout)
        {
            int silences = Interlocked.Increment(ref _silences);
            TimeSpan pause = Silences.After(silences + 1);
            Volatile.Write(ref _silentUntil, time.GetTimestamp() + TicksOf(pause));
            TellAside();
            return;
        }

        if (Volatile.Read(ref _silences) != 0)
        {
            Volatile.Write(ref _silences, 0);
            TellAside();
        }

        Volatile.Write(ref _lates, 0);
    }

    public void CountIfError(DriveFault fault)
    {
        if (fault is DriveFault.Timeout or DriveFault.Io or DriveFault.Corrupt)
        {
            Interlocked.Increment(ref _errors);
        }
    }

    public void Reset()
    {
        Volatile.Write(ref _silences, 0);
        Volatile.Write(ref _lates, 0);
        Array.Clear(_queues);
        Ejection.Reset();
        Volatile.Write(ref _isToldOut, 0);
    }

    // Report one start and one end of the quarantine, however many reasons overlap.
    private void TellAside()
    {
        bool isOut = Ejection.IsOut || Volatile.Read(ref _silences) != 0;
        if (Interlocked.Exchange(ref _isToldOut, isOut ? 1 : 0) != (isOut ? 1 : 0))
        {
            AsideChanged(!isOut ? AsideReason.None : Ejection.IsOut ? AsideReason.Lagging : AsideReason.Silent);
        }
    }

    // Background calls wait for seconds by design, so they cannot explain why a client waits.
    private CallQueue? FindComparableQueue(int kind, DriveCall call) =>
        call.IsBackground() || !((DriveCall)kind).IsBackground() ? _queues[kind] : null;

    private bool HasUsedDevice(TimeSpan within) =>
        Array.Exists(_queues, queue => queue is not null && queue.HasCompleted(SeekTime, within));

    private long TicksOf(TimeSpan span) => (long)(span.TotalSeconds * time.TimestampFrequency);

    private sealed class SharedDeadline
    {
        public SharedDeadline(TimeProvider time, TimeSpan deadline)
        {
            Started = time.GetTimestamp();
            // The source is not disposed. It is garbage-collected once its timer has fired and the last call has ended.
            Token = new CancellationTokenSource(deadline, time).Token;
        }

        public long Started { get; }

        public CancellationToken Token { get; }
    }
}
