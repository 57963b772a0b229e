using Cairn.Tables.Catalog;

namespace Cairn.Tables.Queries;

/// <summary>A table or a view. ViewSql is null for a table.</summary>
public sealed record Relation(TableName Name, IReadOnlyList<RelationColumn> Columns, string? ViewSql)
{
    /// <summary>The names of the key's columns in key order. It is empty if there is no key.</summary>
    public IReadOnlyList<string> PrimaryKey { get; init; } = [];

    /// <summary>The tables and views that the query of a view names.</summary>
    public IReadOnlyList<TableName> Reads { get; init; } = [];

    public string? Comment { get; init; }
}
