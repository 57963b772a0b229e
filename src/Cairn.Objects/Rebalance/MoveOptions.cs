namespace Cairn.Objects.Rebalance;

/// <summary>The batch sizes and the polling intervals of moves. WorkPace decides how fast they run.</summary>
public sealed record MoveOptions
{
    /// <summary>
    /// Positions that are on their way together. Each batch reads through the lists of what its drives hold once, so few
    /// large ones are cheaper; a stop waits for the batch under way.
    /// </summary>
    public int Batch { get; init; } = 128;

    /// <summary>
    /// The least number of partitions in a batch of a code change. Each batch scans the drives, so batches that end
    /// quickly grow.
    /// </summary>
    public int CodeBatch { get; init; } = 16;

    /// <summary>Pause between looks at nodes that have yet to come along.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Pause while there is nothing to do, or nothing can be done.</summary>
    public TimeSpan Rest { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a node that answers, but does not come along, holds up the others.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);
}
