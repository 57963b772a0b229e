using Cairn.Tables.Catalog;

namespace Cairn.Tables.Queries;

/// <summary>A table or a view. ViewSql is null for a table.</summary>
public sealed record Relation(TableName Name, IReadOnlyList<RelationColumn> Columns, string? ViewSql)
{
    /// <summary>A primary key always consists of the column id.</summary>
    public bool HasPrimaryKey { get; init; }
}
