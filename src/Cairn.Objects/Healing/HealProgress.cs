using System.Collections.Concurrent;
using Cairn.Drives.Registers;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Healing;

/// <summary>Counts one drive's healing; written by its run, read by anyone.</summary>
internal sealed class HealProgress(TimeProvider time)
{
    private const int MaxFailures = 100_000;

    /// <summary>A run that has not ended never shows 100 %.</summary>
    private const double MaxProgress = 0.99;

    private readonly ConcurrentDictionary<RegisterKey, bool> _failures = [];
    private readonly RemainingTime _remaining = new(time);
    private long _objects;
    private long _bytes;
    private long _bytesOfAllRuns;
    private volatile int _lastFailures;
    private long _seen;
    private long _expected;
    private long _started;
    private TimeSpan _lastRun;
    private volatile int _activity;
    private volatile string? _unhealed;
    private volatile string? _waitsFor;
    private TimeSpan? _wait;
    private long _waitBegan;

    public HealActivity Activity => (HealActivity)_activity;

    public long Objects => Interlocked.Read(ref _objects);

    public long Bytes => Interlocked.Read(ref _bytes);

    public long BytesOfAllRuns => Interlocked.Read(ref _bytesOfAllRuns);

    /// <summary>The number of keys that the drive still lacks after the last attempt, or so far in this one.</summary>
    public long Failed => Math.Max(_lastFailures, _failures.Count);

    /// <summary>Whether a key has failed in the current attempt.</summary>
    public bool HasFailures => !_failures.IsEmpty;

    /// <summary>Bucket and key of one of the values that failed in the last pass of a rebuild.</summary>
    public string? Unhealed
    {
        get => _unhealed;
        set => _unhealed = value;
    }

    /// <summary>What it waits for, in a few words; null while it works.</summary>
    public string? WaitsFor => _waitsFor;

    public TimeSpan Elapsed => Activity == HealActivity.Idle ? _lastRun : time.GetElapsedTime(_started);

    /// <summary>The share of the work that is done. It is 0 until the work has been counted.</summary>
    public double Progress
    {
        get
        {
            long expected = Interlocked.Read(ref _expected);
            return Activity == HealActivity.Idle ? 1
                : expected == 0 ? 0
                : Math.Min(MaxProgress, (double)Interlocked.Read(ref _seen) / expected);
        }
    }

    public TimeSpan? Remaining
    {
        get
        {
            if (Activity == HealActivity.Idle)
            {
                return TimeSpan.Zero;
            }

            if (_wait is { } wait)
            {
                return TimeSpan.FromTicks(Math.Max(0, (wait - time.GetElapsedTime(_waitBegan)).Ticks));
            }

            // Nobody knows how many attempts a failure will take.
            bool isOnTrack = Activity != HealActivity.Waiting && Failed == 0;
            return isOnTrack ? _remaining.Estimate(Interlocked.Read(ref _expected)) : null;
        }
    }

    public void Begin(HealActivity activity)
    {
        Interlocked.Exchange(ref _objects, 0);
        Interlocked.Exchange(ref _bytes, 0);
        Resume(done: 0, total: 0);
        _unhealed = null;
        _waitsFor = null;
        _failures.Clear();
        _started = time.GetTimestamp();
        _activity = (int)activity;
    }

    /// <summary>Another pass over what may have failed before.</summary>
    public void BeginPass()
    {
        _activity = (int)HealActivity.Rebuilding;
        _failures.Clear();
        _waitsFor = null;
        _unhealed = null;
    }

    public void Expect(long work) => Interlocked.Exchange(ref _expected, work);

    /// <summary>Sets the work that earlier passes have done, and the work of the whole run, in any one unit.</summary>
    public void Resume(long done, long total)
    {
        Interlocked.Exchange(ref _seen, done);
        Expect(total);
        _remaining.Begin(done);
    }

    public void See(long work = 1) => _remaining.Note(Interlocked.Add(ref _seen, work));

    public void Count(RegisterKey key, HealOutcome outcome)
    {
        if (outcome.Verdict == HealVerdict.Healed)
        {
            Interlocked.Increment(ref _objects);
            Interlocked.Add(ref _bytes, outcome.Bytes);
            Interlocked.Add(ref _bytesOfAllRuns, outcome.Bytes);
        }
        else if (!outcome.IsWhole && _failures.Count < MaxFailures)
        {
            _failures[key] = true;
        }
    }

    /// <summary>Something could not be healed; another attempt follows.</summary>
    public void Retry(string reason)
    {
        // The first attempt can fail before it has begun a run.
        if (Activity == HealActivity.Idle)
        {
            _started = time.GetTimestamp();
        }

        _activity = (int)HealActivity.Waiting;
        _waitsFor = reason;
        _lastFailures = _failures.Count;
        _failures.Clear();
    }

    /// <summary>All is there, and the drive cannot count yet.</summary>
    public void Wait(string reason, TimeSpan pause)
    {
        _lastFailures = 0;
        _waitBegan = time.GetTimestamp();
        _wait = pause;
        _waitsFor = reason;
    }

    /// <summary>What was waited for is over.</summary>
    public void GoOn()
    {
        _wait = null;
        _waitsFor = null;
    }

    public void End()
    {
        _lastRun = time.GetElapsedTime(_started);
        _failures.Clear();
        _lastFailures = 0;
        _unhealed = null;
        _waitsFor = null;
        _activity = (int)HealActivity.Idle;
    }
}
