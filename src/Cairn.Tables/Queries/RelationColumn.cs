using Cairn.Tables.Schemas;

namespace Cairn.Tables.Queries;

/// <summary>A column of a table or view, with DuckDB's name for its type.</summary>
public sealed record RelationColumn(string Name, string Type, bool IsRequired)
{
    public ColumnRules Rules { get; init; } = ColumnRules.None;

    public string? Comment { get; init; }
}
