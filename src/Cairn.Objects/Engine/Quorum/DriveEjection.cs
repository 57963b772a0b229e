using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Sets a drive aside that keeps silent when the others that were asked the same have answered.</summary>
/// <remarks>
/// Purpose: a drive or node that hangs must not be waited for again and again. One that is slow goes on to be asked: nobody
/// waits for it where the others are enough, and to bring it later what it missed would make a busy node busier still.
/// Steps: (1) five observations of silence, apart from each other and without any answer between them; (2) aside
/// for half a minute; (3) late again soon after that: aside for twice as long, up to ten minutes;
/// (4) back once it has answered in time, after its pause, what it was late with. A node that has just come back is late
/// for a moment while it compiles: that is not counted.
/// Invariants: it is a preference: what a quorum needs is asked of a drive that is set aside, too. Reads and writes are
/// counted apart: a device that hangs in every write may go on to answer reads from memory.
/// Concurrency: any caller. See: Envoy, "Outlier detection".
/// </remarks>
internal sealed class DriveEjection(TimeProvider time)
{
    private const int LatesBeforeAside = 5;

    // One pause of a device makes all calls late that are under way: they are one observation.
    private static readonly TimeSpan ObservationGap = TimeSpan.FromMilliseconds(100);
    private static readonly Backoff Ejections = new(TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(10));

    // Set aside at once, it would miss writes for half a minute, and a rolling restart would wait for that at each node.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Streak _reads = new();
    private readonly Streak _writes = new();
    private long _asideUntil;
    private long _coldUntil;
    private TimeSpan _pause;
    private volatile bool _isOut;
    private bool _isOutByWrites;

    /// <summary>Called after IsOut changed, perhaps under the lock of a round, so it must return at once.</summary>
    public Action OutChanged { get; set; } = static () => { };

    /// <summary>From being set aside until it has answered in time after it.</summary>
    public bool IsOut => _isOut;

    public bool IsAside => Volatile.Read(ref _asideUntil) is var until && until != 0 && time.GetTimestamp() < until;

    /// <summary>How long it stays aside; zero when it is not.</summary>
    public TimeSpan Rest
    {
        get
        {
            long until = Volatile.Read(ref _asideUntil);
            long now = time.GetTimestamp();
            return until > now ? time.GetElapsedTime(now, until) : TimeSpan.Zero;
        }
    }

    /// <param name="isWrite">What it answered.</param>
    /// <param name="isLate">Much later than others did.</param>
    public void NoteAnswer(bool isWrite, bool isLate)
    {
        (isWrite ? _writes : _reads).End();
        if (_isOut && !isLate)
        {
            ComeBack(isWrite);
        }
    }

    /// <summary>Others have answered long ago, and it has not yet.</summary>
    public void NoteLate(bool isWrite)
    {
        long now = time.GetTimestamp();
        Streak streak = isWrite ? _writes : _reads;
        bool isNews = false;
        lock (_gate)
        {
            if (now < _asideUntil || now < _coldUntil
                || (streak.Lates > 0 && time.GetElapsedTime(streak.LastLate, now) < ObservationGap))
            {
                return;
            }

            streak.Add(now);
            if (streak.Lates >= LatesBeforeAside) // (1)
            {
                SetAside(now);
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

    /// <summary>Its node has come back.</summary>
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

    private void SetAside(long now)
    {
        // (3) Well for as long as it was aside: the past is forgotten.
        bool isRelapse = _pause > TimeSpan.Zero && time.GetElapsedTime(_asideUntil, now) < _pause;
        _pause = isRelapse ? Ejections.Next(_pause) : Ejections.First;
        _reads.End();
        _writes.End();
        Volatile.Write(ref _asideUntil, After(now, _pause)); // (2)
    }

    private long After(long now, TimeSpan span) => now + (long)(span.TotalSeconds * time.TimestampFrequency);

    // An answer ends it without a lock: a lateness that is lost to it costs one observation.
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
