using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;

namespace Cairn.Sql.Planning;

/// <summary>Gives windows an equivalent form that DuckDB computes correctly.</summary>
/// <remarks>
/// Invariant: the result is a statement like any other, which has yet to pass the safety check.
/// See: <see cref="WindowCheck"/>, which decides whether a statement needs this.
/// </remarks>
internal static class WindowRepair
{
    public const string RowOutsideFrame = "With their own ORDER BY, lead, lag, ntile and percent_rank need a frame that "
        + "includes the current row. Widen the frame.";

    /// <summary>Returns the same instance if the statement needs no repair.</summary>
    public static ParsedSql Apply(ParsedSql sql, QueryTraits traits)
    {
        sql = traits.HasFlag(QueryTraits.ConfusedWindows) ? SeparateKeys(sql) : sql;
        sql = traits.HasFlag(QueryTraits.ReversedCount) ? CountRows(sql) : sql;
        sql = traits.HasFlag(QueryTraits.SignedFrame) ? RefuseNegativeDistances(sql) : sql;
        return traits.HasFlag(QueryTraits.ComputedFrame) ? CheckDistances(sql) : sql;
    }

    /// <summary>Makes the statement fail on a distance that is NULL, and limits a number of rows so that it cannot overflow.</summary>
    private static ParsedSql CheckDistances(ParsedSql sql)
    {
        const long MaxRows = long.MaxValue / 2;
        const int SafeDigits = 18;
        string refusal = SqlFailure.Raise(
            SqlCondition.NullValueNotAllowed, "The distance of a window frame is NULL. Use coalesce to give it a value.");
        return WrapDistances(sql, (unit, distance) => (unit, distance) switch
        {
            (_, [{ IsString: true }] or [{ IsNumber: true, Text.Length: <= SafeDigits }]) => null,
            (_, [{ Text: "-" }, { IsNumber: true, Text.Length: <= SafeDigits }]) => null,
            ("rows", _) => ("greatest(least(coalesce(CAST(", $" AS BIGINT), {refusal}), {MaxRows}), -{MaxRows})"),

            // DuckDB checks this parameter itself, and takes its type from the sort key.
            ("range", [{ Text: ['$' or '?', ..] }]) => null,
            _ => ("coalesce(", $", {refusal})"),
        });
    }

    /// <summary>Makes the statement fail on a number of rows that is negative or NULL. The lambda evaluates it only once.</summary>
    private static ParsedSql RefuseNegativeDistances(ParsedSql sql) => WrapDistances(sql, (unit, _) => unit == "rows"
        ? ("list_transform([CAST(", $" AS BIGINT)], lambda d: CASE WHEN d >= 0 THEN d ELSE error({SqlText.Text(RowOutsideFrame)}) END)[1]")
        : null);

    /// <summary>Replaces count(*), which subtracts the start of its frame from the end, with count(1), which counts.</summary>
    private static ParsedSql CountRows(ParsedSql sql)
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
    private static ParsedSql SeparateKeys(ParsedSql sql)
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
                bool ranks = SqlNode.At(nodes, index - 1).Name.ToLowerInvariant() is "row_number" or "rank" or "cume_dist";
                if (after.Word != "over" || !(ranks || node.Children is [{ Word: "distinct" }, ..])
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

    /// <summary>Encloses each distance of each frame in the texts that are chosen for the frame's unit and that distance.</summary>
    private static ParsedSql WrapDistances(ParsedSql sql, Func<string, List<SqlNode>, (string Before, string After)?> choose)
    {
        SqlEdits edits = new();
        foreach (List<SqlNode> window in ListLevels(sql).SelectMany(ListWindows))
        {
            (string unit, int first) = FindBounds(window);
            for (int side = first + 1; first > 0 && side < window.Count; side++)
            {
                if (window[side].Word is not ("preceding" or "following" or "row")
                    || SqlNode.At(window, side + 1).Word is not ("and" or "exclude" or ""))
                {
                    continue;
                }

                if (window[first].Word != "unbounded" && window[side].Word != "row"
                    && choose(unit, window[first..side]) is var (before, after))
                {
                    edits.Replace(window[first].Start, window[first].Start, $" {before}");
                    edits.Replace(window[side - 1].End, window[side - 1].End, $"{after} ");
                }

                side = first = side + 2;
            }
        }

        return edits.ApplyTo(sql);
    }

    /// <summary>Lists what follows OVER, and the definitions of a WINDOW clause.</summary>
    private static IEnumerable<List<SqlNode>> ListWindows(List<SqlNode> nodes)
    {
        int definition = -1;
        for (int index = 1; index < nodes.Count; index++)
        {
            bool isDefined = nodes[index - 1].Word == "as" && (SqlNode.At(nodes, index - 3).Word == "window"
                || (definition == index - 4 && SqlNode.At(nodes, index - 3).Text == ","));
            definition = isDefined ? index : definition;
            if (isDefined || nodes[index - 1].Word == "over")
            {
                yield return nodes[index].Children;
            }
        }
    }

    /// <summary>Returns the unit of a frame and where its first bound begins, or 0. A column can have the name of a unit.</summary>
    private static (string Unit, int First) FindBounds(List<SqlNode> window)
    {
        for (int index = window.Count - 3; index >= 0; index--)
        {
            bool followsKey = index == 0 || !(window[index - 1].IsOperator
                || window[index - 1].Word is "by" or "," or "." or "between" or "and" or "rows" or "range" or "groups");
            if (window[index].Word is "rows" or "range" or "groups" && (followsKey || window[index + 1].Word == "between"))
            {
                return (window[index].Word, index + (window[index + 1].Word == "between" ? 2 : 1));
            }
        }

        return ("", 0);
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
