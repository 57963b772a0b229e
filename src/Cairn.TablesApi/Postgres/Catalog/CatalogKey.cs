using Cairn.Tables.Catalog;
using Cairn.Tables.Parsing;
using Cairn.Tables.Queries;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>A primary key. Its constraint and its index have the same OID and name.</summary>
internal sealed record CatalogKey(int Oid, int TableOid, Relation Relation)
{
    public TableName Table => Relation.Name;

    public string Name => $"{Table.Table}_pkey";

    /// <summary>The key's columns in key order, each with its position in the table, which counts from 1.</summary>
    public IEnumerable<(int Number, RelationColumn Column)> Columns =>
        from name in Relation.PrimaryKey
        from column in Relation.Columns.Index()
        where column.Item.Name == name
        select (column.Index + 1, column.Item);

    public string Numbers => $"[{string.Join(',', Columns.Select(column => column.Number))}]";

    public string ConstraintDefinition => $"PRIMARY KEY ({ColumnList})";

    public string IndexDefinition => $"CREATE UNIQUE INDEX {Identifiers.Quote(Name)} "
        + $"ON {Identifiers.Quote(Table.Namespace)}.{Identifiers.Quote(Table.Table)} USING btree ({ColumnList})";

    private string ColumnList => string.Join(", ", Relation.PrimaryKey.Select(Identifiers.Quote));
}
