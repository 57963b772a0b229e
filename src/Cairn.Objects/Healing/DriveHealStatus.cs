using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>How a drive's healing stands.</summary>
/// <param name="Drive">Which drive.</param>
/// <param name="State">The drive's state in plain words: online, recovering, offline, poisoned.</param>
/// <param name="Aside">Why others are asked first, as far as this node can tell.</param>
/// <param name="Activity">What goes on.</param>
/// <param name="Objects">Values brought and verified in the current or last run.</param>
/// <param name="Bytes">Shard bytes among them.</param>
/// <param name="Failed">Keys that the current run has not been able to heal; 0 when idle.</param>
/// <param name="Progress">0..1 of the current run, as far as it can be told; 1 when idle.</param>
/// <param name="Elapsed">Time of the current or last run.</param>
/// <param name="Remaining">Estimate for the current run; null when it cannot be told.</param>
public sealed record DriveHealStatus(
    DriveId Drive,
    string State,
    AsideReason Aside,
    HealActivity Activity,
    long Objects,
    long Bytes,
    long Failed,
    double Progress,
    TimeSpan Elapsed,
    TimeSpan? Remaining)
{
    /// <summary>The drive is online, and this node knows of no write that it has missed.</summary>
    public bool IsComplete { get; init; }

    /// <summary>Bucket and key of one of the values that failed, so that somebody can see to it.</summary>
    public string? Unhealed { get; init; }

    /// <summary>What the run waits for, in a few words; null while it works or is idle.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>Size of the drive's file system in bytes; null while the drive is away, or has not told yet.</summary>
    public long? TotalBytes { get; init; }

    /// <summary>Free bytes of it.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>The drive is too full to take data.</summary>
    public bool IsFull { get; init; }

    /// <summary>Shard bytes that this node has healed onto the drive in all runs since the node started.</summary>
    public long HealedBytes { get; init; }

    public DriveCallCounts Calls { get; init; }
}
