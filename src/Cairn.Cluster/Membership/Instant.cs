namespace Cairn.Cluster.Membership;

/// <summary>Now, by both clocks.</summary>
/// <param name="Elapsed">Since the node started; never goes back, and timeouts are measured with it.</param>
/// <param name="Wall">What the node believes the time to be. It is sent to others and aligns probes, but measures no timeout.</param>
internal readonly record struct Instant(TimeSpan Elapsed, DateTimeOffset Wall);
