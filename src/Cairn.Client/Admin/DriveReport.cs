namespace Cairn.Client.Admin;

/// <summary>One drive, as all nodes see it.</summary>
public sealed record DriveReport
{
    /// <summary>The node that it is in.</summary>
    public required string Node { get; init; }

    /// <summary>As its own node knows it; as the answering node does while that one is missing.</summary>
    public required DriveStatus Drive { get; init; }

    /// <summary>The partitions of which it holds a shard.</summary>
    public required int Holds { get; init; }

    /// <summary>The partitions of the store.</summary>
    public required int Partitions { get; init; }

    /// <summary>What each node has met. Trouble that only other nodes see points to the network and not to the drive.</summary>
    public required IReadOnlyList<DriveSighting> SeenBy { get; init; }

    /// <summary>Nodes that did not answer.</summary>
    public required IReadOnlyList<string> Missing { get; init; }

    public required DateTimeOffset AsOf { get; init; }
}
