namespace Cairn.Objects.Engine.Quorum;

/// <summary>The time and size limits for the object layer's calls to drives.</summary>
public sealed record QuorumOptions
{
    /// <summary>The timeout of a call to a drive. It is also the maximum lifetime of a message.</summary>
    public TimeSpan DriveDeadline { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The time from the start of a round after which it stops waiting for the remaining drives, if it has its quorum
    /// or can no longer reach it.
    /// </summary>
    public TimeSpan StragglerDelay { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The maximum backoff between two attempts on a contended register. The actual delay is random and shorter.
    /// A coordinator that keeps failing to settle a register on slow drives waits longer.
    /// </summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The number of attempts on one register before the operation fails with Conflict.</summary>
    public int MaxAttempts { get; init; } = 16;

    /// <summary>
    /// A starting node waits while no majority agrees on the time, and its clock leads another one by more than this.
    /// In a cluster, older releases do not follow a ballot that is further ahead.
    /// </summary>
    public TimeSpan MaxClockLead { get; init; } = TimeSpan.FromHours(24);

    /// <summary>
    /// The maximum size in bytes of a shard that is stored inline with its record. For a larger shard, a separate file
    /// is cheaper than rewriting the bytes in the index's compactions.
    /// </summary>
    public int InlineShardLimit { get; init; } = 64 * 1024;

    /// <summary>
    /// How long an upload waits for a drive to write a batch of stripes or to make a shard durable, if enough other
    /// drives have done so. It is longer than the stalls of a disk that is writing back its cache. An upload waits
    /// longer for a drive that is merely busy.
    /// </summary>
    public TimeSpan ShardWritePatience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long an operation with an outdated layout waits for the newer one. It is also how long a node with a newer
    /// layout waits for its operations under the older one to end.
    /// </summary>
    public TimeSpan NewerLayoutPatience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of commits in flight. New writes wait while the limit is reached.</summary>
    public int CommitBacklog { get; init; } = 4096;

    /// <summary>If false, a write quorum chooses every value, as in release 0.3.0. Only tests turn this off.</summary>
    internal bool WaitsForSpareShards { get; init; } = true;

    /// <summary>
    /// The time after which no operation can still rely on a drive's earlier responses. A replacement drive waits this
    /// long before its accepts count.
    /// </summary>
    internal TimeSpan OperationDeadline => 2 * DriveDeadline;

    /// <summary>
    /// Returns the defaults with the drive deadline scaled to a percentage. The wait of a replacement drive is safe
    /// only if it outlasts every operation, so the two shrink together.
    /// </summary>
    public static QuorumOptions WithWaitsOf(int percent)
    {
        QuorumOptions defaults = new();
        return defaults with { DriveDeadline = defaults.DriveDeadline * percent / 100 };
    }
}
