using Cairn.Primitives.Remedies;

namespace Cairn.Client.Admin;

/// <summary>A drive as the answering node knows it.</summary>
public sealed record DriveStatus
{
    public required string Id { get; init; }

    /// <summary>online, recovering, offline or poisoned.</summary>
    public required string State { get; init; }

    /// <summary>
    /// Why the answering node asks others first: node (its node is silent or leaves), silent (a call was never answered),
    /// lagging (much later than the others, again and again), ontrial (asked again, no answer in time yet); null when it
    /// does not. Each node judges by what it sees itself.
    /// </summary>
    public string? Aside { get; init; }

    /// <summary>What healing does for it: idle, catching, rebuilding or waiting. Its own node knows best.</summary>
    public required string Healing { get; init; }

    /// <summary>0..1 of the current run of healing; 1 when idle.</summary>
    public double HealProgress { get; init; } = 1;

    /// <summary>Values that could not be healed in the last pass.</summary>
    public long HealFailures { get; init; }

    /// <summary>Bucket and key of one of them, where a rebuild met it; null when there is none.</summary>
    public string? Unhealed { get; init; }

    /// <summary>What healing waits for; null while it works or is idle.</summary>
    public string? HealWaitsFor { get; init; }

    /// <summary>Estimate for the current run; null when it cannot be told.</summary>
    public double? HealRemainingSeconds { get; init; }

    /// <summary>Where its node has it; null when the node does not tell.</summary>
    public string? Path { get; init; }

    /// <summary>Why its node cannot use it, as a sentence; null when it can, or does not tell.</summary>
    public string? Problem { get; init; }

    /// <summary>The command that the problem advises, if any.</summary>
    public Remedy? Remedy { get; init; }

    /// <summary>Used bytes of its file system; null when not known, as while it is away.</summary>
    public long? UsedBytes { get; init; }

    /// <summary>Free bytes of its file system; null when not known.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>It has too little room left to take data. Deletes work.</summary>
    public bool IsFull { get; init; }

    /// <summary>Calls of the answering node, since it started, that timed out or met a failing device or damaged data.</summary>
    public long Errors { get; init; }

    /// <summary>The mean time of that node's calls to the drive; null before the first.</summary>
    public double? MeanCallMs { get; init; }
}
