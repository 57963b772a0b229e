namespace Cairn.Cluster.Transport;

/// <summary>Limits of the links between nodes.</summary>
public sealed record LinkOptions
{
    /// <summary>The number of connections for small calls, from 1 to 128.</summary>
    public int CallLanes { get; init; } = 1;

    /// <summary>The number of connections for shards, from 1 to 128.</summary>
    public int BulkLanes { get; init; } = 1;

    /// <summary>How often the connecting node sends a ping, and how often both ends check for silence.</summary>
    public TimeSpan PingPeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A connection on which nothing arrives for this long is closed. The limit spans several pings, so that one may be
    /// lost.
    /// </summary>
    public TimeSpan SilenceLimit { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The timeout for establishing a connection, including its handshake, and for the first message on an accepted
    /// connection.
    /// </summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The backoff before the first attempt to reconnect. It doubles with each attempt, up to LongestPause.
    /// </summary>
    public TimeSpan FirstPause { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The maximum backoff, and therefore the longest delay before a node that has returned is noticed.
    /// </summary>
    public TimeSpan LongestPause { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The maximum number of calls in progress in one session, at either end. Further calls get the status Busy.
    /// </summary>
    public int MaxCalls { get; init; } = 4096;

    /// <summary>
    /// The maximum number of sessions that a node serves at once. Each link from another node needs one for each
    /// lane, and a few more are needed while sessions are being replaced.
    /// </summary>
    public int MaxSessions { get; init; } = 1024;
}
