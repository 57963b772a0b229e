namespace Cairn.Drives.Inspection;

/// <summary>What is on a drive, and whether it is healthy.</summary>
public sealed record DriveReport
{
    /// <summary>The maximum number of defects that are listed. Further defects are only counted.</summary>
    public const int MaxDefects = 1000;

    /// <summary>True if the drive does not vote because it must be rebuilt.</summary>
    public bool IsRecovering { get; init; }

    /// <summary>True if the drive was closed cleanly.</summary>
    public bool WasClosed { get; init; }

    public long Registers { get; init; }

    /// <summary>Values and tombstones, of all slots.</summary>
    public long Entries { get; init; }

    /// <summary>Entries not known to be committed here.</summary>
    public long PendingEntries { get; init; }

    public long Tombstones { get; init; }

    /// <summary>Registers that have lost a row and are waiting for repair.</summary>
    public long DamagedRegisters { get; init; }

    public long InlineShards { get; init; }

    public long InlineBytes { get; init; }

    public long ShardFiles { get; init; }

    /// <summary>The total size of the shards in files, excluding checksums.</summary>
    public long ShardBytes { get; init; }

    /// <summary>
    /// Shard files without a row. They are a defect if the drive was closed cleanly; otherwise the next start removes
    /// them.
    /// </summary>
    public long OrphanFiles { get; init; }

    /// <summary>Missed writes of other drives (and losses of this one) waiting for repair.</summary>
    public long JournalLines { get; init; }

    public long DefectCount { get; init; }

    /// <summary>The first defects.</summary>
    public IReadOnlyList<DriveDefect> Defects { get; init; } = [];

    /// <summary>True if the inspection found no defects and no damaged registers.</summary>
    public bool IsWhole => DefectCount == 0 && DamagedRegisters == 0;
}
