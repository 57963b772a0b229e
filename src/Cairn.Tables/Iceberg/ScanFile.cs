namespace Cairn.Tables.Iceberg;

/// <summary>A data file, with the files that may delete rows of it.</summary>
public sealed record ScanFile(DataFile File, IReadOnlyList<DataFile> Deletes)
{
    /// <summary>Only these rows are read; null for all.</summary>
    public RowSpan? Span { get; init; }
}
