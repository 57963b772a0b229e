using Cairn.Primitives.Clocks;

namespace Cairn.Objects.Sites;

/// <summary>Decides whether this site takes a change whose stamp is in the future.</summary>
/// <remarks>
/// Purpose: such a change waits while another site's clock is ahead, so that the wrong time does not spread. Once the
/// clocks agree again, that site's stamps stay ahead for a long time, and must be accepted. While a site runs a release
/// up to 0.4.0, they keep waiting, because that site would then delay the changes of every site that has adopted them.
/// Invariant: a stamp can overtake the news that its site's clock has jumped. Only clock readings from well after the
/// stamp's arrival can therefore admit it.
/// Concurrency: any caller. See: docs/design/clocks.md.
/// </remarks>
public sealed class StampAdmission
{
    /// <summary>With the default heartbeat, every connected site reports its clock several times in this period.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly HybridClock _ballots;
    private TimeSpan _admittedLead;
    private (TimeSpan Lead, long Since)? _waiting;

    internal StampAdmission(TimeProvider time, HybridClock ballots)
    {
        _time = time;
        _ballots = ballots;
    }

    /// <summary>Takes in how far the clock of another site is ahead of this site's.</summary>
    /// <param name="lead">The difference between the clocks.</param>
    /// <param name="hasOlderSite">Whether any site of the federation may run a release that admits no future stamps.</param>
    public void NoteClock(TimeSpan lead, bool hasOlderSite)
    {
        lock (_gate)
        {
            if (lead > ReplicaCatalog.MostLead || hasOlderSite)
            {
                _admittedLead = TimeSpan.Zero;
                _waiting = null;
            }
            else if (_waiting is { } waiting && _time.GetElapsedTime(waiting.Since) >= Wait)
            {
                _admittedLead = waiting.Lead + ReplicaCatalog.MostLead;
                _waiting = null;
            }
        }
    }

    /// <summary>Whether a change with this stamp may be applied now. If not, ask again later.</summary>
    public bool Admits(DateTimeOffset stamp)
    {
        DateTimeOffset now = _time.GetUtcNow();
        TimeSpan lead = stamp - now;
        if (lead <= ReplicaCatalog.MostLead)
        {
            return true;
        }

        // A stamp that this site's own ballots have reached spreads nothing.
        DateTimeOffset own = _ballots.Next().Time;
        if (own.IsAheadOf(now) && stamp - own <= ReplicaCatalog.MostLead)
        {
            return true;
        }

        lock (_gate)
        {
            if (lead <= _admittedLead)
            {
                return true;
            }

            _waiting ??= (lead, _time.GetTimestamp());
            return false;
        }
    }
}
