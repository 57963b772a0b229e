namespace Cairn.Cluster.Membership.Detection;

/// <summary>Estimates the time on a member's clock.</summary>
/// <remarks>
/// Purpose: a response carries the member's time, which the member read at some moment of the round trip. Assuming the
/// midpoint is wrong by at most half of the round trip, so the fastest recent response gives the best estimate.
/// Invariant: samples are relative to this node's monotonic clock, so a jump of this node's wall clock shows as skew at
/// once.
/// See: RFC 5905 (NTP), clock filter, section 10.
/// </remarks>
internal sealed class ClockSkewEstimate
{
    private const int Samples = 8;

    /// <summary>
    /// If two samples differ by this much more than their round trips explain, the member's clock jumped between them.
    /// </summary>
    private static readonly TimeSpan MinStep = TimeSpan.FromSeconds(1);

    private readonly Queue<(DateTimeOffset Origin, TimeSpan RoundTrip)> _samples = new(Samples);

    /// <summary>What the member's clock would have shown when this node started. Null before the first response.</summary>
    public DateTimeOffset? Origin { get; private set; }

    /// <summary>The maximum error of the estimate, provided that both clocks run at the same rate.</summary>
    public TimeSpan Error { get; private set; }

    /// <summary>Returns how far the member's clock is ahead of this node's, or null before the first response.</summary>
    public TimeSpan? GetSkew(Instant now) => Origin - (now.Wall - now.Elapsed);

    /// <summary>Adds the sample from one response.</summary>
    /// <param name="theirs">The member's clock when it responded.</param>
    /// <param name="elapsed">This node's monotonic clock when the response came.</param>
    /// <param name="roundTrip">The round-trip time, measured with the monotonic clock.</param>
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

    /// <summary>Discards the samples, because the member has restarted.</summary>
    public void Reset()
    {
        _samples.Clear();
        Origin = null;
        Error = TimeSpan.Zero;
    }
}
