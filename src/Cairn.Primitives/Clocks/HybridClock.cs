using Cairn.Primitives.Ids;

namespace Cairn.Primitives.Clocks;

/// <summary>Hybrid logical clock: close to the wall clock, strictly rising, never behind a ballot it has seen.</summary>
/// <remarks>
/// Purpose: after a wrong clock, ballots must stay above those that the drives have seen, so this clock can be years
/// ahead. It then runs at half speed: deadlines still pass, the nodes stay in step, and the wall clock catches up.
/// Concurrency: any thread, lock free.
/// See: Kulkarni et al., "Logical Physical Clocks", 2014; here the logical part shares one 64-bit word with the
/// milliseconds, so an overflow of 65,536 ballots in a millisecond simply borrows from the next one.
/// </remarks>
public sealed class HybridClock(TimeProvider time, IEntropy entropy)
{
    private const int CountBits = 16;

    private static readonly ulong MaxSkewClock = (ulong)StoredTime.MaxSkew.TotalMilliseconds << CountBits;

    private readonly ulong _incarnation = entropy.NextUInt64();
    private ulong _last;
    private volatile Anchor? _anchor;

    /// <summary>A ballot above all that this clock issued or observed.</summary>
    public Ballot Next()
    {
        while (true)
        {
            ulong last = Volatile.Read(ref _last);
            ulong wall = WallClock();
            ulong next = Math.Max(last + 1, last > wall + MaxSkewClock ? RunAhead(last) : wall);
            if (Interlocked.CompareExchange(ref _last, next, last) == last)
            {
                return new Ballot(next, _incarnation);
            }
        }
    }

    /// <summary>Raises the clock so that the next ballot is above <paramref name="seen"/>.</summary>
    public void Observe(Ballot seen)
    {
        while (true)
        {
            ulong last = Volatile.Read(ref _last);
            if (seen.Clock <= last || Interlocked.CompareExchange(ref _last, seen.Clock, last) == last)
            {
                return;
            }
        }
    }

    /// <summary>How far a ballot's clock is ahead of this node's wall clock; negative when behind.</summary>
    public TimeSpan LeadOf(Ballot ballot) => ballot.Time - time.GetUtcNow();

    /// <summary>Whether a ballot is so far ahead of the wall clock that it cannot serve as a date.</summary>
    public bool IsAhead(Ballot ballot) => ballot.Time.IsAheadOf(time.GetUtcNow());

    /// <summary>Returns the date of something that happens now under a ballot.</summary>
    public DateTimeOffset DateOf(Ballot ballot) => ballot.Time.LimitTo(time.GetUtcNow());

    /// <summary>Returns the time from which the default retention of a version with this ballot counts.</summary>
    /// <remarks>This is its date, unless the store has already seen a later time.</remarks>
    public DateTimeOffset GetRetentionStart(Ballot ballot) => time.FindFormerTime() ?? DateOf(ballot);

    /// <summary>Returns a unique stamp above another one, which shows the true time even while ballots are ahead.</summary>
    /// <remarks>Never propose under such a stamp, because it may be below the ballots that this clock has issued.</remarks>
    public Ballot NextStamp(Ballot above)
    {
        Observe(above);
        Ballot next = Next();
        return IsAhead(next) ? new Ballot(Math.Max(WallClock(), above.Clock + 1), entropy.NextUInt64()) : next;
    }

    private ulong WallClock() => (ulong)time.GetUtcNow().ToUnixTimeMilliseconds() << CountBits;

    // Racing threads may replace each other's anchor. That only affects the pace, because Next never goes below _last.
    private ulong RunAhead(ulong last)
    {
        if (_anchor is { } anchor)
        {
            ulong ms = anchor.Ms + (ulong)(time.GetElapsedTime(anchor.Timestamp).TotalMilliseconds / 2);
            if (ms >= last >> CountBits)
            {
                return ms << CountBits;
            }
        }

        _anchor = new Anchor(last >> CountBits, time.GetTimestamp());
        return last;
    }

    /// <summary>What this clock showed at a reading of the monotonic clock.</summary>
    private sealed record Anchor(ulong Ms, long Timestamp);
}
