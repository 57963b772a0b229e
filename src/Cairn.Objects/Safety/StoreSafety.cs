using Cairn.Objects.Layout;

namespace Cairn.Objects.Safety;

/// <summary>What the store can do now, and which failures it would survive.</summary>
/// <remarks>Each statement holds for requests through every node that has reported. See: docs/design/safety.md.</remarks>
public sealed record StoreSafety
{
    /// <summary>The layout that the result refers to.</summary>
    public required StoreLayout Layout { get; init; }

    /// <summary>The quorums of the node that reaches the fewest drives.</summary>
    public required QuorumStatus Quorum { get; init; }

    /// <summary>What can fail before reading an object of the class STANDARD fails. Null if some reads may fail already.</summary>
    public Margin? Reads { get; init; }

    /// <summary>The number of shards that the least protected data can lose, whichever disks they are on.</summary>
    public int SpareShards { get; init; }

    /// <summary>How many nodes can fail before the voters lose their majority. Null if they have lost it.</summary>
    public int? SpareVoters { get; init; } = 0;

    /// <summary>The state of the drives, for the margins of a planned layout.</summary>
    public DriveConditions Drives { get; init; } = DriveConditions.Ideal;

    /// <summary>The same as <see cref="Reads"/> for the class REDUCED_REDUNDANCY.</summary>
    public Margin? ReducedReads { get; init; }

    /// <summary>What can fail before writing an object of the class STANDARD fails. Null if some writes may fail already.</summary>
    public Margin? Writes { get; init; }

    /// <summary>The same for the class REDUCED_REDUNDANCY.</summary>
    public Margin? ReducedWrites { get; init; }

    /// <summary>The same for deletes, which full drives accept too.</summary>
    public Margin? Deletes { get; init; }

    /// <summary>
    /// The effect of the loss of each zone, in addition to the present failures. It is empty without zones.
    /// </summary>
    public IReadOnlyList<MarginOfZone> Zones { get; init; } = [];

    /// <summary>Every drive accepts writes and holds all of its data, and no damage is waiting for repair.</summary>
    public bool IsComplete { get; init; }

    /// <summary>A drive that responds lacks some of its data, or an abandoned write has not been decided yet.</summary>
    public bool IsHealing { get; init; }

    /// <summary>A drive that responds lacks some of its data.</summary>
    public bool IsCatchingUp { get; init; }

    /// <summary>The nodes with drives that did not report.</summary>
    public IReadOnlyList<string> Unreported { get; init; } = [];

    /// <summary>The ids of the drives that are open but do not complete writes.</summary>
    public IReadOnlyList<string> Stalled { get; init; } = [];

    /// <summary>Pairs of running nodes of which the first cannot use a working drive of the second.</summary>
    public IReadOnlyList<(string From, string To)> BrokenLinks { get; init; } = [];
}
