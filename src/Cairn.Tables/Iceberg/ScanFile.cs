using Cairn.Tables.Schemas;

namespace Cairn.Tables.Iceberg;

/// <summary>A data file, with the files that may delete rows of it.</summary>
public sealed record ScanFile(DataFile File, IReadOnlyList<DataFile> Deletes)
{
    /// <summary>Only these rows are read; null for all.</summary>
    public RowSpan? Span { get; init; }

    /// <summary>Only the columns with these names are read, and the others appear as NULL. Null means all columns.</summary>
    public IReadOnlyList<string>? OnlyColumns { get; init; }

    public IReadOnlyList<Column> Restrict(IReadOnlyList<Column> columns) =>
        OnlyColumns is null ? columns : [.. columns.Where(column => OnlyColumns.Contains(column.Name))];
}
