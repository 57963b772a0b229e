namespace Cairn.Client.Admin;

/// <summary>The health of a store, computed from the reports of all its nodes.</summary>
public sealed record VerdictReport
{
    /// <summary>
    /// The first that is true: dataLost (something cannot be rebuilt), readsFail, writesFail (a partition has too few drives),
    /// siteQuorumLost (too few other sites are connected for a write), keyMissing (some objects cannot be decrypted),
    /// writesAtRisk (a further failure would stop writes), resourceExhausted (a node refuses work), noRedundancy (one lost drive,
    /// node or zone loses data), serviceFailing (tables, the backup, a replication target or an event target), degraded (a drive or
    /// node is offline, full or being healed), unknown (a part of the store could not be examined), well. There may be more.
    /// </summary>
    public required string Code { get; init; }

    /// <summary>What the store can do now, and which failures it would survive; null from older releases.</summary>
    public SafetyReport? Safety { get; init; }

    /// <summary>How many shards the weakest partition can lose without losing data. Shards may share a disk.</summary>
    public required int SpareShards { get; init; }

    /// <summary>
    /// The same while every drive is healthy. During a change of the code, it is that of the weakest code in use.
    /// </summary>
    public required int ParityShards { get; init; }

    /// <summary>The largest number of drives on one disk, which fail together; null if each has its own.</summary>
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
