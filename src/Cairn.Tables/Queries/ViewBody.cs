using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;

namespace Cairn.Tables.Queries;

/// <summary>Selects the stored columns of a view from its query.</summary>
/// <remarks>
/// Purpose: a view keeps its original columns when a table that it reads with * gains more, so they are found by name.
/// A column without an alias is named after its expression, however, and older releases grouped the arrows in it
/// differently. Unless such a query has a *, its columns are therefore found by position.
/// </remarks>
internal static class ViewBody
{
    /// <param name="view">The view.</param>
    /// <param name="body">Its checked query.</param>
    /// <param name="sql">The text to run of that query, or its source.</param>
    public static string Select(ViewMetadata view, Statement body, ParsedSql sql)
    {
        string[] names = [.. view.Columns.Select(column => SqlText.Name(column.Name))];
        bool mayBeRenamed = body is { Edits: not null, Columns: not null };
        string inner = mayBeRenamed ? ListIfAffected(FindRenamed(sql)) : "";
        string outer = mayBeRenamed ? ListIfAffected(names) : "";
        return $"SELECT {SqlText.List(names.Select(name => $"body.{name}"))} FROM (\n{sql}{inner}\n) AS body{outer}";
    }

    private static string ListIfAffected(string[] names) =>
        names.Any(name => name.Contains(" ->", StringComparison.Ordinal)) ? $"({SqlText.List(names)})" : "";

    /// <summary>CREATE VIEW v (a) stores SELECT body."x" AS "a" FROM (query) AS body. This returns each x.</summary>
    private static string[] FindRenamed(ParsedSql sql)
    {
        if (sql.Nodes is not [{ Text: "SELECT" }, .. var list, { Text: "FROM" }, { Text: "(" }, _, { Text: "body" }])
        {
            return [];
        }

        List<List<SqlNode>> items = SqlNode.Split(list, ",");
        return items.All(item => item is [{ Text: "body" }, _, { Text: ['"', ..] }, { Text: "AS" }, { Text: ['"', ..] }])
            ? [.. items.Select(item => item[2].Text)]
            : [];
    }
}
