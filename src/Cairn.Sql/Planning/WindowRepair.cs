using Cairn.Tables;
using Cairn.Tables.Parsing;

namespace Cairn.Sql.Planning;

/// <summary>Gives windows an equivalent form that DuckDB computes correctly.</summary>
/// <remarks>
/// Invariant: the result is a statement like any other, which has yet to pass the safety check.
/// See: <see cref="WindowCheck"/>, which decides whether a statement needs this.
/// </remarks>
internal static class WindowRepair
{
    /// <summary>Replaces count(*), which subtracts the start of its frame from the end, with count(1), which counts.</summary>
    public static ParsedSql CountRows(ParsedSql sql)
    {
        SqlEdits edits = new();
        foreach (List<SqlNode> nodes in ListLevels(sql))
        {
            foreach ((int index, SqlNode node) in nodes.Index())
            {
                SqlNode function = SqlNode.At(nodes, index - 1);
                if (function.Name.ToLowerInvariant() is "count" or "count_star" && SqlNode.At(nodes, index + 1).Word == "over"
                    && node is { Text: "(", Children: [] or [.., { Text: "*" }] })
                {
                    edits.Replace(function.Start, node.End, " count(1)");
                }
            }
        }

        return edits.ApplyTo(sql);
    }

    /// <summary>Adds keys without an effect, so that DuckDB tells the lists of keys apart.</summary>
    public static ParsedSql SeparateKeys(ParsedSql sql)
    {
        SqlEdits edits = new();
        int longest = sql.Tokens.Max(token => ListSortKeys(token).Count);
        long added = 0;
        foreach (List<SqlNode> nodes in ListLevels(sql))
        {
            foreach ((int index, SqlNode node) in nodes.Index())
            {
                if (node.Word == "by" && SqlNode.At(nodes, index - 1).Word == "partition")
                {
                    edits.Replace(node.End, node.End, $" {edits.Count}, ");
                }

                SqlNode after = SqlNode.At(nodes, index + (SqlNode.At(nodes, index + 1).Word == "filter" ? 3 : 1));
                if (after.Word != "over" || node.Children is not [{ Word: "distinct" }, ..]
                    || ListSortKeys(node) is not [[var first, ..] key, ..])
                {
                    continue;
                }

                // A list that is longer than that of the window cannot be its beginning.
                string copy = $" {sql.Text[first.Start..key[^1].End]}, ";
                added += (long)copy.Length * longest;
                if (added > TableLimits.StatementLength)
                {
                    throw TableException.LimitExceeded("The windows have too many sort keys. Simplify the statement.");
                }

                edits.Replace(first.Start, first.Start, string.Concat(Enumerable.Repeat(copy, longest)));
            }
        }

        return edits.ApplyTo(sql);
    }

    private static IEnumerable<List<SqlNode>> ListLevels(ParsedSql sql) => sql.Tokens.Select(token => token.Children).Prepend(sql.Nodes);

    private static List<List<SqlNode>> ListSortKeys(SqlNode bracket)
    {
        List<SqlNode> nodes = bracket.Children;
        int start = Enumerable.Range(1, nodes.Count)
            .FirstOrDefault(index => nodes[index - 1].Word == "by" && SqlNode.At(nodes, index - 2).Word == "order");
        return start == 0 ? [] : SqlNode.Split(nodes[start..], ",");
    }
}
