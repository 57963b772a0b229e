namespace Cairn.Cluster.Membership;

/// <summary>The current time on the monotonic clock and on the wall clock.</summary>
/// <param name="Elapsed">The time since the node started. It never decreases, and all timeouts use it.</param>
/// <param name="Wall">
/// The wall-clock time. It is sent to other nodes and aligns the probes, but no timeout uses it.
/// </param>
internal readonly record struct Instant(TimeSpan Elapsed, DateTimeOffset Wall);
