namespace Cairn.Cluster.Membership.Detection;

/// <summary>What the clock of a member shows.</summary>
/// <remarks>
/// Purpose: a response carries the member's clock, which was read at some moment of the round trip. The middle of the round trip is
/// wrong by at most half of it, so the fastest of the recent responses is the most precise.
/// Invariant: samples refer to this node's monotonic clock, so a step of its wall clock shows as a skew at once.
/// See: RFC 5905 (NTP), clock filter, section 10.
/// </remarks>
internal sealed class ClockSkewEstimate
{
    private const int Samples = 8;

    /// <summary>Samples that differ by this much more than their round trips explain lie on both sides of a step.</summary>
    private static readonly TimeSpan MinStep = TimeSpan.FromSeconds(1);

    private readonly Queue<(DateTimeOffset Origin, TimeSpan RoundTrip)> _samples = new(Samples);

    /// <summary>What the member's clock would have shown when this node started. Null before the first response.</summary>
    public DateTimeOffset? Origin { get; private set; }

    /// <summary>The estimate is wrong by no more than this, as far as clocks run evenly.</summary>
    public TimeSpan Error { get; private set; }

    /// <summary>Returns how far the member's clock is ahead of this node's, or null before the first response.</summary>
    public TimeSpan? GetSkew(Instant now) => Origin - (now.Wall - now.Elapsed);

    /// <summary>Adds a response.</summary>
    /// <param name="theirs">The member's clock when it responded.</param>
    /// <param name="elapsed">This node's monotonic clock when the response came.</param>
    /// <param name="roundTrip">By the monotonic clock.</param>
    public void Add(DateTimeOffset theirs, TimeSpan elapsed, TimeSpan roundTrip)
    {
        // A message may carry the year 1, from which no time can be subtracted.
        DateTimeOffset shown = theirs < DateTimeOffset.UnixEpoch ? DateTimeOffset.UnixEpoch : theirs;
        DateTimeOffset origin = shown - (elapsed - (roundTrip / 2));
        if ((origin - Origin)?.Duration() > Error + roundTrip + MinStep)
        {
            _samples.Clear();
        }

        if (_samples.Count == Samples)
        {
            _samples.Dequeue();
        }

        _samples.Enqueue((origin, roundTrip));
        (DateTimeOffset Origin, TimeSpan RoundTrip) quickest = _samples.MinBy(sample => sample.RoundTrip);
        Origin = quickest.Origin;
        Error = quickest.RoundTrip / 2;
    }

    /// <summary>Forgets the samples, because the member is another process.</summary>
    public void Reset()
    {
        _samples.Clear();
        Origin = null;
        Error = TimeSpan.Zero;
    }
}
