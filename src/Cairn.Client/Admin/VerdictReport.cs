namespace Cairn.Client.Admin;

/// <summary>Whether all is well in a cluster, as one of its nodes sees it.</summary>
public sealed record VerdictReport
{
    /// <summary>
    /// The first that is true: dataLost (something cannot be rebuilt), readsFail, writesFail (somewhere too few drives answer),
    /// siteQuorumLost (too few other sites are connected for a write), writesAtRisk (a further failure would stop writes),
    /// serviceFailing (tables, the backup, a replication target or an event target), well.
    /// </summary>
    public required string Code { get; init; }

    /// <summary>How many drives of the weakest partition may fail for good without losing data.</summary>
    public required int SpareShards { get; init; }

    /// <summary>The same while every drive is there and whole.</summary>
    public required int ParityShards { get; init; }

    /// <summary>The largest number of the answering node's drives on one device, which fail together; null if each has its own.</summary>
    public int? DrivesOnOneDevice { get; init; }

    public required int Partitions { get; init; }

    /// <summary>A further failure would stop writes to them.</summary>
    public required int PartitionsAtRisk { get; init; }

    public required int PartitionsWithoutWrites { get; init; }

    public required int PartitionsWithoutReads { get; init; }

    /// <summary>When the first of the missing nodes fell silent; null when none has, or nobody knows.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>When all this was true.</summary>
    public required DateTimeOffset AsOf { get; init; }

    /// <summary>Nodes that do not answer, so that nothing is known of them.</summary>
    public required IReadOnlyList<string> Missing { get; init; }

    /// <summary>What somebody should do, the most urgent first; empty when nobody is needed.</summary>
    public required IReadOnlyList<Advice> Advice { get; init; }

    /// <summary>The scheduled backup; null if none is configured or the store has no quorum.</summary>
    public BackupReport? Backup { get; init; }
}
