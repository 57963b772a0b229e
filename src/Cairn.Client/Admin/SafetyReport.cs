namespace Cairn.Client.Admin;

/// <summary>What the store can do now, and which failures it would survive. Writes of the last few seconds are not covered.</summary>
public sealed record SafetyReport
{
    /// <summary>What can fail before reading an object of the class STANDARD fails; null if some reads may fail already.</summary>
    public FailureMargin? Reads { get; init; }

    /// <summary>The same for the class REDUCED_REDUNDANCY.</summary>
    public FailureMargin? ReducedReads { get; init; }

    /// <summary>What can fail before writing an object of the class STANDARD fails; null if some writes may fail already.</summary>
    public FailureMargin? Writes { get; init; }

    /// <summary>
    /// The number of nodes that can fail before the voters lose their majority, without which no node can start. It is
    /// null if they have lost it, and from older releases.
    /// </summary>
    public int? SpareVoters { get; init; }

    /// <summary>The kinds of writes that succeed now.</summary>
    public required AcceptedWrites Accepts { get; init; }

    /// <summary>Whether every responding node has the master keys of all objects at this site; null if that is unknown.</summary>
    public bool? CanDecrypt { get; init; }

    /// <summary>The number of nodes that have drives.</summary>
    public required int Nodes { get; init; }

    /// <summary>The number of zones; 1 if the store has no zones.</summary>
    public required int Zones { get; init; }

    /// <summary>
    /// The zones in the order of their names; null if the store has no zones, and from older releases.
    /// </summary>
    public IReadOnlyList<ZoneReport>? ByZone { get; init; }
}
