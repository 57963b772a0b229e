using Cairn.Tables.Parsing;
using Cairn.Tables.Schemas;

namespace Cairn.TablesApi.Postgres.Inserts;

/// <summary>
/// An INSERT ... VALUES whose values are only parameters and literals, and which has no further clause.
/// </summary>
/// <param name="Head">The text before VALUES.</param>
/// <param name="Rows">The rows, which all have the same length.</param>
internal sealed record PlainInsert(string Head, IReadOnlyList<PlainCell[]> Rows)
{
    /// <summary>Returns null for any other statement.</summary>
    public static PlainInsert? Parse(ParsedSql sql)
    {
        List<SqlNode> nodes = sql.Nodes;
        int values = nodes.FindIndex(node => node.Word == "values");
        if (nodes is not [{ Word: "insert" }, { Word: "into" }, ..] || values < 0)
        {
            return null;
        }

        List<PlainCell[]> rows = [];
        foreach (List<SqlNode> row in SqlNode.Split(nodes[(values + 1)..], ","))
        {
            if (row is not [{ Text: "(" } group] || ReadRow(group) is not { } cells
                || (rows.Count > 0 && cells.Length != rows[0].Length))
            {
                return null;
            }

            rows.Add(cells);
        }

        return new PlainInsert(string.Concat(nodes[..values]), rows);
    }

    private static PlainCell[]? ReadRow(SqlNode group)
    {
        List<PlainCell> cells = [];
        foreach (List<SqlNode> value in SqlNode.Split(group.Children, ","))
        {
            if (ReadCell(value) is not { } cell)
            {
                return null;
            }

            cells.Add(cell);
        }

        return [.. cells];
    }

    private static PlainCell? ReadCell(List<SqlNode> nodes)
    {
        switch (nodes)
        {
            case [var value, { Text: "::" }, .. var type]:
                string? cast = FindCast(string.Join(' ', type.Select(word => word.Word)));
                return cast is not null && ReadCell([value]) is { } inner ? inner with { Cast = cast } : null;
            case [{ ParameterNumber: { } number }]:
                return new PlainCell(PlainCell.Unknown, null) { ParameterNumber = number };
            case [{ Text: ['\'', .. var text, '\''] }]:
                return new PlainCell(PlainCell.Unknown, text.Replace("''", "'", StringComparison.Ordinal));
            case [{ Word: "null" }]:
                return new PlainCell(PlainCell.Unknown, null);
            case [{ Word: "true" or "false" } truth]:
                return new PlainCell("bool", truth.Word);
            default:
                string bare = string.Concat(nodes).Trim();
                return bare is ['-' or (>= '0' and <= '9'), ..] ? new PlainCell(PlainCell.Bare, bare) : null;
        }
    }

    /// <summary>These casts mean the same with and without PostgreSQL's semantics.</summary>
    private static string? FindCast(string name) =>
        PostgresType.FindNamed(name) is { Name: not ("int2" or "float4" or "json") } type
        && (name == type.Name || name == type.SqlName || name == "int")
            ? type.Stored
            : null;
}
