namespace Cairn.Client.Admin;

/// <summary>A change of the erasure code that is in progress. The layout itself has the new codes.</summary>
public sealed record CodeChangeStatus
{
    /// <summary>The number of shards of the old code.</summary>
    public required int OldWidth { get; init; }

    /// <summary>The parity shards of the old code of the class STANDARD.</summary>
    public required int OldStandardParity { get; init; }

    /// <summary>The parity shards of the old code of the class REDUCED_REDUNDANCY.</summary>
    public required int OldReducedParity { get; init; }

    /// <summary>The fewest parity shards that an object of the class STANDARD may have in this stage.</summary>
    public required int WeakestStandardParity { get; init; }

    /// <summary>
    /// The fewest parity shards that an object of the class REDUCED_REDUNDANCY may have in this stage.
    /// </summary>
    public required int WeakestReducedParity { get; init; }

    /// <summary>
    /// The stages are, in this order: announced (shards move), encoding (stored data is re-encoded) and joint (records
    /// are copied to the added drives).
    /// </summary>
    public required string Stage { get; init; }

    /// <summary>The partitions for which the work of this stage is complete. It is 0 in the first stage.</summary>
    public required int PartitionsDone { get; init; }

    /// <summary>The number of all partitions.</summary>
    public required int Partitions { get; init; }

    /// <summary>An administrator has paused the change.</summary>
    public required bool IsPaused { get; init; }

    /// <summary>
    /// What keeps the change from finishing, as a sentence; null if the answering node knows of nothing.
    /// </summary>
    public string? WaitsFor { get; init; }
}
