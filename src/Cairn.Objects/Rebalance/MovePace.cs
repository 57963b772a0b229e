namespace Cairn.Objects.Rebalance;

/// <summary>How much of the store's strength moves may take.</summary>
public sealed record MovePace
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

    /// <summary>
    /// How many values a code change works on at a time, on average, while this node serves clients. It must be above
    /// 0. It is lower than for a rebuild, because each value is written to every drive. Without clients, the work runs
    /// at full speed.
    /// </summary>
    public double BesideClients { get; init; } = 0.07;

    /// <summary>Values that are brought at once.</summary>
    public int Concurrency { get; init; } = 8;

    /// <summary>The share of the time that is spent on moving data; the rest belongs to clients. Above 0, at most 1.</summary>
    public double Share { get; init; } = 0.5;

    /// <summary>Pause between looks at nodes that have yet to come along.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Pause while there is nothing to do, or nothing can be done.</summary>
    public TimeSpan Rest { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a node that answers, but does not come along, holds up the others.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);
}
