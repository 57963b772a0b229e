using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>Gives the results of catalog queries those types of PostgreSQL that the engine lacks.</summary>
internal static class CatalogTypes
{
    /// <summary>
    /// PostgreSQL numbers the elements of these columns of pg_index from 0, and prints them without braces.
    /// </summary>
    public static bool IsVector(string column) => column is "indkey" or "indoption" or "indclass" or "indcollation";

    public static IReadOnlyList<ResultColumn> Refine(ParsedSql sql, IReadOnlyList<ResultColumn> columns)
    {
        if (!columns.Any(column => column.Type is "SMALLINT[]" or "VARCHAR[]" || IsOid(column)))
        {
            return columns;
        }

        List<SqlNode> nodes = Qualifiers.Remove(sql.Nodes);
        if (!StatementTranslator.IsCatalogQuery(nodes))
        {
            return columns;
        }

        HashSet<string> nameArrays = [.. SqlNode.Split(nodes[1..], ",").Select(FindNameArray).OfType<string>()];
        return [.. columns.Select(column => column.Type switch
        {
            "SMALLINT[]" when IsVector(column.Name) => column with { Type = "int2vector" },
            "VARCHAR[]" when nameArrays.Contains(column.Name) => column with { Type = "_name" },
            _ when IsOid(column) => column with { Type = "oid" },
            _ => column,
        })];
    }

    /// <summary>Drivers for JavaScript return an oid as a number, but a bigint as a string.</summary>
    private static bool IsOid(ResultColumn column) => column.Type == "BIGINT"
        && column.Name is "oid" or "typarray" or "typelem" or "typrelid" or "atttypid" or "attrelid";

    /// <summary>
    /// Returns the alias of a selected item that collects names, as in array_agg(a.attname) AS names.
    /// </summary>
    private static string? FindNameArray(List<SqlNode> item) =>
        item is [{ Name: "array_agg" }, { Children: [.., var column] }, .. var rest]
        && column.Name is "attname" or "relname" or "nspname" or "conname" or "typname"
            ? rest.FirstOrDefault(node => node.Word != "as")?.Name
            : null;
}
