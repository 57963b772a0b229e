using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>The type that the catalog shows for a column.</summary>
/// <param name="Type">The type without its size.</param>
/// <param name="Modifier">The size in the encoding of atttypmod, or -1.</param>
internal sealed record AttributeType(PostgresType Type, int Modifier)
{
    public const int VarcharOid = 1043;

    public static AttributeType Of(RelationColumn column) => column is { Type: "VARCHAR", Rules.MaxLength: { } length }
        ? new(PostgresType.Find(VarcharOid)!, length + sizeof(int))
        : new(
            PostgresType.Of(column.Rules.IsJsonb == true ? "jsonb" : column.Type),
            PostgresType.ModifierOf(column.Type));
}
