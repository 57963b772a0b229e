using System.Text.RegularExpressions;
using Cairn.Primitives.Codecs;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Queries;

/// <summary>An UPDATE or a DELETE, turned into the SELECT of the rows that it changes.</summary>
/// <remarks>
/// DuckDB gives the syntax tree only of a SELECT. This splits the statement at its top level and no more; the SELECT is then checked
/// like any other.
/// </remarks>
/// <param name="Table">The table to change.</param>
/// <param name="Select">Selects the rows, with their new values in an update.</param>
/// <param name="Assigned">The columns that an update sets, in lower case; empty for a delete.</param>
internal sealed record ChangeStatement(TableName Table, string Select, IReadOnlyList<string> Assigned)
{
    /// <summary>All that a delete has to select.</summary>
    public const string Places = $"{ChangeJob.FileColumn}, {ChangeJob.PositionColumn}";

    public bool IsUpdate => Assigned.Count > 0;

    /// <summary>Null for any other statement.</summary>
    public static ChangeStatement? Parse(string sql)
    {
        if (sql.Length > TableLimits.StatementLength
            || SqlTokens.Split(sql).FirstOrDefault()?.Value is not { } first || !(Is(first, "update") || Is(first, "delete")))
        {
            return null;
        }

        List<string> words = Split(sql);
        bool isUpdate = Is(words[0], "update");
        int where = words.FindIndex(word => Is(word, "where")), end = where < 0 ? words.Count : where;
        int set = isUpdate ? words.FindIndex(word => Is(word, "set")) : end;
        List<string> target = set > end || set < 2 || !(isUpdate || Is(words[1], "from"))
            ? throw Malformed() : words[(isUpdate ? 1 : 2)..set];
        int nameLength = target is [_, ".", ..] ? 3 : 1;
        if (target.Count < nameLength || target[nameLength..] is not ([] or [_] or ["as" or "AS", _]) || where == words.Count - 1)
        {
            throw Malformed();
        }

        List<(string Column, string Value)> assignments = isUpdate ? ReadAssignments(words[(set + 1)..end]) : [];
        string values = string.Join(", ", assignments.Select(pair => $"({pair.Value}) AS {pair.Column}"));
        TableName table = TableName.Parse(string.Concat(target[..nameLength].Select(Unquote)));
        return new ChangeStatement(
            table,
            $"SELECT {(isUpdate ? $"* REPLACE ({values})" : Places)} FROM {Quote(table)} {string.Join(' ', target[nameLength..])}"
                + (where < 0 ? "" : $" WHERE ({string.Join(' ', words[(where + 1)..])})"),
            [.. assignments.Select(pair => Unquote(pair.Column).ToLowerInvariant())]);
    }

    public static string Quote(TableName table) => $"\"{table.Namespace}\".\"{table.Table}\"";

    private static List<(string Column, string Value)> ReadAssignments(List<string> words)
    {
        List<(string, string)> assignments = [];
        for (int start = 0, end; start <= words.Count; start = end + 1)
        {
            end = words.IndexOf(",", start) is >= 0 and var comma ? comma : words.Count;
            // In "a=-1" the sign has become part of the operator.
            assignments.Add(words[start..end] is [var column, ['=', .. var sign], _, ..] part
                ? (column, string.Join(' ', part[2..].Prepend(sign)))
                : throw Malformed());
        }

        return assignments;
    }

    /// <summary>Splits into words, texts and operators without comments. Whatever is in brackets is one word.</summary>
    private static List<string> Split(string sql)
    {
        List<string> words = [];
        int depth = 0, opened = 0;
        foreach (Match token in SqlTokens.Split(SqlTokens.TrimEnd(sql)))
        {
            int step = token.Value is "(" or "[" or "{" ? 1 : token.Value is ")" or "]" or "}" ? -1 : 0;
            opened = depth == 0 ? token.Index : opened;
            depth += step;
            if (depth < 0 || token.Value is ";" || SqlTokens.IsOpen(token))
            {
                throw Malformed();
            }

            if (depth == 0)
            {
                words.Add(sql[opened..(token.Index + token.Length)]);
            }
        }

        return depth == 0 ? words : throw Malformed();
    }

    private static bool Is(string word, string keyword) => word.Equals(keyword, StringComparison.OrdinalIgnoreCase);

    private static string Unquote(string word) =>
        word is ['"', .. var inner, '"'] ? inner.Replace("\"\"", "\"", StringComparison.Ordinal) : word;

    private static TableException Malformed() => TableException.Invalid(
        "Expected a single statement: DELETE FROM table WHERE condition, or UPDATE table SET column = value, ... WHERE condition.");
}
