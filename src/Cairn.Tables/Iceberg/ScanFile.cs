using Cairn.Tables.Schemas;

namespace Cairn.Tables.Iceberg;

/// <summary>A data file, with the files that may delete rows of it.</summary>
public sealed record ScanFile(DataFile File, IReadOnlyList<DataFile> Deletes)
{
    /// <summary>Only these rows are read; null for all.</summary>
    public RowSpan? Span { get; init; }

    /// <summary>Only the columns with these lowercase names are read, and the others appear as NULL. Null means all columns.</summary>
    public IReadOnlyList<string>? OnlyColumns { get; init; }

    /// <summary>The fields that the table's equality deletes compare, including dropped ones. Empty if none applies to the file.</summary>
    public IReadOnlyList<SchemaField> EqualityFields { get; init; } = [];

    /// <summary>
    /// The positions of the rows whose keys are in the scan's log, or among the keys of a DeleteJob. Some may already be deleted.
    /// If this is null, the engine compares the keys itself.
    /// </summary>
    public IReadOnlyList<int>? KeyRows { get; init; }

    /// <summary>Whether it has a delete file that another state of the same data file lacks.</summary>
    public bool HasDeletesBeyond(ScanFile other) =>
        Deletes.Count > 0 && Deletes.Select(file => file.Identity).Except(other.Deletes.Select(file => file.Identity)).Any();

    /// <summary>Adds the columns that must be read to apply the deletes.</summary>
    public IReadOnlyList<Column> WithKeyColumns(IReadOnlyList<Column> columns) =>
        EqualityFields.Count == 0 ? columns : [.. columns.Union(EqualityFields.Select(key => key.Column))];

    public IReadOnlyList<Column> Restrict(IReadOnlyList<Column> columns) =>
        OnlyColumns is null ? columns : [.. columns.Where(column => OnlyColumns.Contains(column.Name.ToLowerInvariant()))];
}
