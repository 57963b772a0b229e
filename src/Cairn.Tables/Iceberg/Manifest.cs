namespace Cairn.Tables.Iceberg;

/// <summary>An entry of a manifest list. The counts are indexed by EntryStatus.</summary>
internal sealed record Manifest(string Path, long SizeBytes, long SpecId, bool IsDeletes, long SequenceNumber, long SnapshotId)
{
    public required long LeastSequenceNumber { get; init; }

    public IReadOnlyList<long> Files { get; init; } = [0, 0, 0];

    public IReadOnlyList<long> Rows { get; init; } = [0, 0, 0];

    /// <summary>One summary for each partition field, or none if the ranges are not known.</summary>
    public IReadOnlyList<PartitionSummary> Summaries { get; init; } = [];

    /// <summary>Sets the counts, which are optional in format version 1 and required in version 2.</summary>
    public Manifest WithCounts(IReadOnlyList<ManifestEntry> entries)
    {
        EntryStatus[] statuses = Enum.GetValues<EntryStatus>();
        return this with
        {
            Files = [.. statuses.Select(status => entries.LongCount(entry => entry.Status == status))],
            Rows = [.. statuses.Select(status => entries.Where(entry => entry.Status == status).Sum(entry => entry.File.Rows))],
        };
    }
}
