using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>
/// Quarantines a drive ("sets it aside") that stays silent after the other drives have responded to the same request.
/// </summary>
/// <remarks>
/// Purpose: operations must not wait repeatedly for a drive or node that hangs. A drive that is merely slow is still
/// asked. No operation waits for it if the others are enough, and healing its missed writes later would make a busy
/// node even busier.
/// Steps:
/// (1) Observe five separate silences with no response between them, and no progress with other calls either.
/// Alternatively, observe five times in a row that the drive crawls (CrawlRule), because uploads do wait for it.
/// (2) Quarantine the drive for half a minute.
/// (3) If the drive is late again soon afterward, double the quarantine, up to ten minutes. After the first half minute,
/// a prompt response to a probe ends it, unless the drive crawls, which a probe would not show.
/// (4) After the quarantine, the drive is healthy again once it responds in time to the kind of call with which it was
/// late.
/// A node that has just restarted is briefly slow while it compiles code, so that period is ignored.
/// Invariants: quarantine is only a preference: a quarantined drive is still asked if a quorum needs it. Reads and
/// writes are counted separately, because a device that hangs on every write may still serve reads from memory.
/// Concurrency: any caller.
/// See: Envoy, "Outlier detection".
/// </remarks>
internal sealed class DriveEjection(TimeProvider time)
{
    private const int LatesBeforeAside = 5;

    // One stall of a device makes all calls in flight late, so they count as one observation.
    private static readonly TimeSpan ObservationGap = TimeSpan.FromMilliseconds(100);

    // A sync waits for the shard data in the device's queue, so a healthy drive can be silent for seconds under uploads.
    private static readonly TimeSpan BusyObservationGap = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BusyTime = TimeSpan.FromSeconds(5);

    private static readonly Backoff Ejections = new(TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(10));

    // This allows for a sync of a busy disk and for a round trip between regions.
    private static readonly TimeSpan MaxProbeTime = TimeSpan.FromSeconds(1);

    // A restarted node that was quarantined at once would miss writes for half a minute, and a rolling restart would
    // have to wait for that at each node.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Streak _reads = new();
    private readonly Streak _writes = new();
    private readonly Streak _crawls = new();
    private long _asideUntil;
    private long _probedFrom;
    private long _coldUntil;
    private long _busyUntil;
    private TimeSpan _pause;
    private volatile bool _isOut;
    private bool _isOutByWrites;

    /// <summary>Called after IsOut changed, perhaps under the lock of a round, so it must return at once.</summary>
    public Action OutChanged { get; set; } = static () => { };

    /// <summary>True from the start of a quarantine until the drive has responded in time after its end.</summary>
    public bool IsOut => _isOut;

    public bool IsAside => Volatile.Read(ref _asideUntil) is var until && until != 0 && time.GetTimestamp() < until;

    /// <summary>The quarantine has been extended, and would end if the drive proved that it works.</summary>
    public bool NeedsProbe => IsAside && time.GetTimestamp() >= Volatile.Read(ref _probedFrom);

    /// <summary>The remaining time of the quarantine, or zero if the drive is not quarantined.</summary>
    public TimeSpan Rest
    {
        get
        {
            long until = Volatile.Read(ref _asideUntil);
            long now = time.GetTimestamp();
            return until > now ? time.GetElapsedTime(now, until) : TimeSpan.Zero;
        }
    }

    /// <param name="isWrite">Whether the drive responded to a write or to a read.</param>
    /// <param name="isLate">The drive responded much later than the others.</param>
    public void NoteAnswer(bool isWrite, bool isLate)
    {
        (isWrite ? _writes : _reads).End();
        if (_isOut && !isLate)
        {
            ComeBack(isWrite);
        }
    }

    /// <summary>Records that a part of a large shard is being sent to the drive.</summary>
    public void NoteShardData() => Volatile.Write(ref _busyUntil, After(time.GetTimestamp(), BusyTime));

    /// <summary>Records that the drive has not responded yet, although others did long ago.</summary>
    /// <param name="isWrite">Whether the drive is late with a write or with a read.</param>
    /// <param name="hasProgress">The drive completes other calls, so it is not quarantined for now.</param>
    public void NoteLate(bool isWrite, bool hasProgress = false)
    {
        bool isBusy = isWrite && time.GetTimestamp() < Volatile.Read(ref _busyUntil);
        Observe(isWrite ? _writes : _reads, isBusy ? BusyObservationGap : ObservationGap, isWrite, hasProgress);
    }

    /// <summary>Records that the drive has held up an upload because it crawls.</summary>
    public void NoteCrawl() => Observe(_crawls, BusyObservationGap, isWrite: true, hasProgress: false);

    /// <summary>Records that the drive writes shards at an acceptable pace.</summary>
    public void EndCrawl() => _crawls.End();

    /// <summary>Records that the drive has completed a write that served as a probe.</summary>
    public void NoteProbe(TimeSpan duration)
    {
        lock (_gate)
        {
            if (NeedsProbe && duration < MaxProbeTime) // (3)
            {
                Volatile.Write(ref _asideUntil, time.GetTimestamp());
            }
        }
    }

    private void Observe(Streak streak, TimeSpan gap, bool isWrite, bool hasProgress)
    {
        long now = time.GetTimestamp();
        bool isNews = false;
        lock (_gate)
        {
            if (now < _asideUntil || now < _coldUntil)
            {
                return;
            }

            if (streak.Lates == 0 || time.GetElapsedTime(streak.LastLate, now) >= gap)
            {
                streak.Add(now);
            }

            if (streak.Lates >= LatesBeforeAside && !hasProgress) // (1)
            {
                SetAside(now, isCrawling: streak == _crawls);
                isNews = !_isOut;
                _isOut = true;
                _isOutByWrites = isWrite;
            }
        }

        if (isNews)
        {
            OutChanged();
        }
    }

    /// <summary>Ignores lateness for a while, because the drive's node has just restarted.</summary>
    public void BeginWarmUp()
    {
        lock (_gate)
        {
            _coldUntil = After(time.GetTimestamp(), WarmUp);
        }
    }

    public void Reset()
    {
        lock (_gate)
        {
            _reads.End();
            _writes.End();
            _crawls.End();
            _asideUntil = 0;
            _pause = TimeSpan.Zero;
            _isOut = false;
        }
    }

    // (4)
    private void ComeBack(bool isWrite)
    {
        lock (_gate)
        {
            if (!_isOut || isWrite != _isOutByWrites || IsAside)
            {
                return;
            }

            _isOut = false;
        }

        OutChanged();
    }

    private void SetAside(long now, bool isCrawling)
    {
        // (3) Start over with the shortest quarantine if the drive has been healthy for as long as the last one took.
        bool isRelapse = _pause > TimeSpan.Zero && time.GetElapsedTime(_asideUntil, now) < _pause;
        _pause = isRelapse ? Ejections.Next(_pause) : Ejections.First;
        _reads.End();
        _writes.End();
        _crawls.End();
        Volatile.Write(ref _probedFrom, After(now, isCrawling ? _pause : Ejections.First));
        Volatile.Write(ref _asideUntil, After(now, _pause)); // (2)
    }

    private long After(long now, TimeSpan span) => now + (long)(span.TotalSeconds * time.TimestampFrequency);

    // A response ends the streak without taking the lock. If that races with a late call, only one observation is lost.
    private sealed class Streak
    {
        private int _lates;

        public int Lates => Volatile.Read(ref _lates);

        public long LastLate { get; private set; }

        public void Add(long now)
        {
            LastLate = now;
            Interlocked.Increment(ref _lates);
        }

        public void End()
        {
            if (Lates != 0)
            {
                Volatile.Write(ref _lates, 0);
            }
        }
    }
}
