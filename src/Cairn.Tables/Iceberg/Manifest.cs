namespace Cairn.Tables.Iceberg;

/// <summary>An entry of a manifest list. The counts are indexed by EntryStatus.</summary>
internal sealed record Manifest(string Path, long SizeBytes, long SpecId, bool IsDeletes, long SequenceNumber, long SnapshotId)
{
    public required long LeastSequenceNumber { get; init; }

    public required IReadOnlyList<long> Files { get; init; }

    public required IReadOnlyList<long> Rows { get; init; }

    /// <summary>The range of days, for engines that skip manifests; null if it is not known.</summary>
    public (int First, int Last)? Days { get; init; }
}
