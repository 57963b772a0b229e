using System.Numerics;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Measures how one drive works through this node's calls of one kind.</summary>
/// <remarks>
/// Purpose: a long wait does not show what is wrong. A busy drive keeps completing calls that have waited about as
/// long. A drive that hangs completes none, or only quick ones from memory. A drive that crawls completes calls, but
/// with long intervals between them.
/// Concurrency: any caller. The number of waiting calls is exact; elsewhere, a race loses one sample.
/// </remarks>
internal sealed class CallQueue(TimeProvider time)
{
    // Class c holds the latencies from 2^c to 2^(c+1) milliseconds. The last class reaches beyond the deadline.
    private const int Classes = 16;
    private const int FirstClass = 2;

    // Only about one in sixteen calls of a large transfer waits for the device.
    private const int PaceWeight = 16;

    // An avoided drive gets one read again after this many times its expected wait.
    private const int WaitsUntilOutdated = 10;

    // Each needless hedge is paid off by this many responses, so hedges add about 3 % to the reads.
    private const int CallsPerHedge = 32;
    private const int MaxHedgeDebt = 32 * CallsPerHedge;

    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(5);

    // When the last call of each class ended. A fast drive never needs this.
    private long[]? _ended;
    private int _waiting;
    private int _hedgeDebt;
    private long _lastBegin;
    private long _lastProgress;
    private long _paceTicks;
    private bool _isPaceOutdated;

    public LatencyEstimate Latency { get; } = new(TimeSpan.FromMilliseconds(5));

    /// <summary>The mean time between two responses while calls wait. A longer queue does not change it.</summary>
    public TimeSpan Pace => new(Volatile.Read(ref _paceTicks));

    /// <summary>How long a new call will take, or zero if the drive has not been measured recently.</summary>
    public TimeSpan ExpectedWait => IsOutdated(time.GetTimestamp()) ? TimeSpan.Zero : Backlog;

    /// <summary>An upper bound of <see cref="ExpectedWait"/> that does not read the clock.</summary>
    public TimeSpan Backlog => new(Volatile.Read(ref _paceTicks) * (Volatile.Read(ref _waiting) + 1));

    /// <summary>How long calls have been waiting without any response.</summary>
    public TimeSpan Silence =>
        Volatile.Read(ref _waiting) == 0 ? TimeSpan.Zero : time.GetElapsedTime(Volatile.Read(ref _lastProgress));

    public bool HasHedgeBudget => Volatile.Read(ref _hedgeDebt) <= 0;

    /// <summary>Records that a call was hedged although the drive does not hang.</summary>
    public void ChargeHedge() =>
        Volatile.Write(ref _hedgeDebt, Math.Min(MaxHedgeDebt, Volatile.Read(ref _hedgeDebt) + CallsPerHedge));

    /// <summary>Whether a call that has waited this long is in a queue that moves.</summary>
    public bool IsMoving(TimeSpan age) => HasCompleted(age / 4, within: age / 2);

    /// <summary>Whether calls have recently taken about this long, and were still completed.</summary>
    public bool IsUsual(TimeSpan age) => HasCompleted(age, Memory);

    /// <summary>Whether a call of about this latency, or a slower one, has ended within the given time.</summary>
    public bool HasCompleted(TimeSpan latency, TimeSpan within)
    {
        long[]? ended = Volatile.Read(ref _ended);
        long last = 0;
        for (int index = ClassOf(latency); ended is not null && index < Classes; index++)
        {
            last = Math.Max(last, Volatile.Read(ref ended[index]));
        }

        return last != 0 && time.GetElapsedTime(last) <= within;
    }

    public Ticket Begin()
    {
        long now = time.GetTimestamp();
        _isPaceOutdated |= IsOutdated(now);
        Volatile.Write(ref _lastBegin, now);
        if (Interlocked.Increment(ref _waiting) == 1)
        {
            Volatile.Write(ref _lastProgress, now);
        }

        return new Ticket(this, now);
    }

    /// <param name="started">The timestamp of the call's ticket.</param>
    /// <param name="isCompleted">The drive has done the work. A timeout or a failure is no progress.</param>
    /// <returns>How long the call took.</returns>
    public TimeSpan End(long started, bool isCompleted)
    {
        long now = time.GetTimestamp();
        TimeSpan waited = time.GetElapsedTime(started, now);
        if (isCompleted)
        {
            Latency.Add(waited);
            AddInterval(time.GetElapsedTime(Math.Min(now, Math.Max(started, Volatile.Read(ref _lastProgress))), now));
            Volatile.Write(ref _lastProgress, now);
            if (ClassOf(waited) is >= FirstClass and var index)
            {
                _ended ??= new long[Classes];
                Volatile.Write(ref _ended[index], now);
            }

            if (!HasHedgeBudget)
            {
                Interlocked.Decrement(ref _hedgeDebt);
            }
        }

        Interlocked.Decrement(ref _waiting);
        return waited;
    }

    private static int ClassOf(TimeSpan latency) =>
        Math.Min(Classes - 1, BitOperations.Log2((ulong)Math.Max(0, latency.Ticks / TimeSpan.TicksPerMillisecond)));

    // An avoided drive has few samples, so each quick one must count for more, or it would stay avoided.
    private void AddInterval(TimeSpan interval)
    {
        long pace = Volatile.Read(ref _paceTicks);
        int weight = _isPaceOutdated && interval.Ticks < pace ? 2 : PaceWeight;
        _isPaceOutdated = false;
        Volatile.Write(ref _paceTicks, pace + ((interval.Ticks - pace) / weight));
    }

    private bool IsOutdated(long now)
    {
        long last = Math.Max(Volatile.Read(ref _lastBegin), Volatile.Read(ref _lastProgress));
        return time.GetElapsedTime(last, now).Ticks > Math.Min(Memory.Ticks, Backlog.Ticks * WaitsUntilOutdated);
    }

    /// <summary>A call that has begun. It ends in the same queue, even if its drive was replaced meanwhile.</summary>
    public readonly record struct Ticket(CallQueue Queue, long Started);
}
