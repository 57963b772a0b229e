namespace Cairn.Objects.Engine.Quorum;

/// <summary>What one node knows about one drive.</summary>
/// <param name="Responds">The drive responds and accepts writes, unless it is full.</param>
/// <param name="Votes">The drive counts toward read quorums.</param>
/// <param name="IsFull">The drive refuses new data, but accepts deletes.</param>
public readonly record struct DriveView(bool Responds, bool Votes, bool IsFull)
{
    /// <summary>The node knows of no write that the drive has missed.</summary>
    public bool IsComplete { get; init; }
}
