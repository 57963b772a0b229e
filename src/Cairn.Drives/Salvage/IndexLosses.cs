using Cairn.Drives.Index;
using Cairn.Drives.Records;

namespace Cairn.Drives.Salvage;

/// <summary>What a scan of a damaged index could not read.</summary>
public sealed record IndexLosses
{
    public static IndexLosses None { get; } = new();

    /// <summary>The key ranges in which rows may be missing or outdated, sorted by family and key.</summary>
    /// <remarks>The ranges of a family do not overlap. A range may still contain rows that were readable.</remarks>
    public IReadOnlyList<IndexRange> Ranges { get; init; } = [];

    /// <summary>The parts of the write-ahead log that are lost.</summary>
    public IReadOnlyList<LostRecords> Records { get; init; } = [];

    /// <summary>True if the ranges cover every register that the lost records have changed. Otherwise, those can concern any key.</summary>
    public bool AreRecordsInRanges { get; init; }

    /// <summary>The period of the lost changes, if the log is the index's own and only has gaps. Otherwise, it is null.</summary>
    public BallotWindow? LogGap { get; init; }

    /// <summary>True if only heads are lost, so that the shards and versions have named every lost key that has any.</summary>
    public bool AreKeysNamed { get; init; }

    public bool IsEmpty => Ranges.Count == 0 && Records.Count == 0;
}
