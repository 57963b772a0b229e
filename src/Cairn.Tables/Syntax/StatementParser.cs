using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Cairn.Primitives.Codecs;

namespace Cairn.Tables.Syntax;

/// <summary>Distinguishes queries from the statements that change something, and parses the latter.</summary>
public static class StatementParser
{
    public const string QueryKind = "select";

    /// <summary>
    /// Returns a name from a fixed set, such as "insert" or "create table", without validating the statement. A text of the kind
    /// <see cref="QueryKind"/> cannot change anything.
    /// </summary>
    public static string KindOf(string sql) => SqlTokens.Split(sql).Take(4).Select(word => word.Value.ToLowerInvariant()).ToArray() switch
    {
        [("insert" or "update" or "delete" or "merge" or "copy") and var verb, ..] => verb,
        ["create", "or", "replace", "view"] => "create view",
        ["create", "index", ..] => "create index",
        [("create" or "alter" or "drop") and var verb, ("view" or "schema") and var noun, ..] => $"{verb} {noun}",
        [("create" or "alter" or "drop" or "truncate") and var verb, ..] => $"{verb} table",
        _ => QueryKind,
    };

    /// <summary>Returns null for a query.</summary>
    internal static Command? Parse(string sql)
    {
        if (string.IsNullOrWhiteSpace(sql) || sql.Length > TableLimits.StatementLength)
        {
            throw TableException.LimitExceeded(
                $"A statement must have 1 to {TableLimits.StatementLength} characters. Example: SELECT * FROM events.");
        }

        if (KindOf(sql) == QueryKind)
        {
            return null;
        }

        SqlReader reader = new(NumberParameters(SqlTokens.TrimEnd(sql)));
        Command command = reader.ReadWord().ToLowerInvariant() switch
        {
            "insert" => ChangeParser.ReadInsert(reader),
            "update" => ChangeParser.ReadUpdate(reader),
            "delete" => ChangeParser.ReadDelete(reader),
            "truncate" => ChangeParser.ReadTruncate(reader),
            "merge" => ChangeParser.ReadMerge(reader),
            "copy" => ExportParser.Read(reader),
            "create" => DefinitionParser.ReadCreate(reader),
            "alter" => DefinitionParser.ReadAlter(reader),
            _ => DefinitionParser.ReadDrop(reader),
        };
        reader.ExpectEnd();
        return command;
    }

    /// <summary>Replaces each ? with $1, $2 and so on, because the generated SELECT reorders and repeats expressions.</summary>
    public static string NumberParameters(string sql, bool allowsBothForms = false)
    {
        StringBuilder numbered = new();
        (int copied, int highest, bool hasNumbers, bool hasMarks) = (0, 0, false, false);
        foreach (Match token in sql.Contains('?') ? SqlTokens.Split(sql) : [])
        {
            if (sql.AsSpan(token.Index) is ['?' or '$', >= '0' and <= '9', ..])
            {
                hasNumbers = true;
                string digits = string.Concat(sql[(token.Index + 1)..Math.Min(sql.Length, token.Index + 10)].TakeWhile(char.IsAsciiDigit));
                highest = Math.Max(highest, int.Parse(digits, CultureInfo.InvariantCulture));
                numbered.Append(sql, copied, token.Index - copied).Append(" $");
                copied = token.Index + 1;
            }
            else if (token.ValueSpan is "?")
            {
                hasMarks = true;
                numbered.Append(sql, copied, token.Index - copied).Append(" $").Append(++highest).Append(' ');
                copied = token.Index + 1;
            }
        }

        return hasNumbers && hasMarks && !allowsBothForms
            ? throw TableException.Invalid(
                SqlCondition.SyntaxError,
                "Use either ? or numbered parameters such as $1, but not both.")
            : numbered.Append(sql.AsSpan(copied)).ToString();
    }
}
