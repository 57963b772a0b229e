using System.Globalization;
using Cairn.Tables.Parsing;

namespace Cairn.Tables.Syntax;

/// <summary>Distinguishes queries from the statements that change something, and parses the latter.</summary>
public static class StatementParser
{
    public const string QueryKind = "select";

    /// <summary>
    /// Returns a name from a fixed set, such as "insert" or "create table", without validating the statement. A text of the kind
    /// <see cref="QueryKind"/> cannot change anything.
    /// </summary>
    public static string KindOf(ParsedSql sql) => sql.Nodes.Take(4).Select(node => node.Word).ToArray() switch
    {
        [("insert" or "update" or "delete" or "merge" or "copy" or "comment") and var verb, ..] => verb,
        ["with", ..] => FindChange(sql.Nodes) ?? QueryKind,
        ["create", "or", "replace", "view"] => "create view",
        ["create", "index", ..] => "create index",
        [("create" or "alter" or "drop") and var verb, ("view" or "schema") and var noun, ..] => $"{verb} {noun}",
        [("create" or "alter" or "drop" or "truncate") and var verb, ..] => $"{verb} table",
        _ => QueryKind,
    };

    /// <summary>Returns the verb of a change of rows, also after WITH, or null for any other statement.</summary>
    internal static string? FindChange(List<SqlNode> nodes)
    {
        SqlNode verb = SqlNode.At(nodes, 0);
        if (verb.Word == "with")
        {
            // Within the clause, only these words can follow a pair of parentheses.
            verb = nodes.Skip(1)
                .Where((node, before) => nodes[before].Text == "(" && node.Word is not ("," or "as" or "using"))
                .FirstOrDefault(SqlNode.None);
        }

        return verb.Word is "insert" or "update" or "delete" or "merge" ? verb.Word : null;
    }

    /// <summary>Returns null for a query.</summary>
    internal static Command? Parse(ParsedSql sql)
    {
        if (string.IsNullOrWhiteSpace(sql.Text) || sql.Text.Length > TableLimits.StatementLength)
        {
            throw TableException.LimitExceeded(
                $"A statement must have 1 to {TableLimits.StatementLength} characters. Example: SELECT * FROM events.");
        }

        UnsupportedStatements.Check(sql);
        if (KindOf(sql) == QueryKind)
        {
            return null;
        }

        SqlReader reader = new(NumberParameters(sql.TrimEnd()));
        Command command = reader.ReadWord().ToLowerInvariant() switch
        {
            "insert" => ChangeParser.ReadInsert(reader),
            "update" => ChangeParser.ReadUpdate(reader),
            "delete" => ChangeParser.ReadDelete(reader),
            "truncate" => ChangeParser.ReadTruncate(reader),
            "merge" => ChangeParser.ReadMerge(reader),
            "with" => ChangeParser.ReadWith(reader),
            "comment" => CommentParser.Read(reader),
            "copy" => ExportParser.Read(reader),
            "create" => DefinitionParser.ReadCreate(reader),
            "alter" => DefinitionParser.ReadAlter(reader),
            _ => DefinitionParser.ReadDrop(reader),
        };
        reader.ExpectEnd();
        return command;
    }

    /// <summary>Replaces each ? with $1, $2 and so on, because the generated SELECT reorders and repeats expressions.</summary>
    public static ParsedSql NumberParameters(ParsedSql sql, bool allowsBothForms = false)
    {
        SqlEdits edits = new();
        int highest = 0;
        bool hasNumbers = false;
        bool hasMarks = false;
        foreach (SqlNode token in sql.Tokens.Exists(token => token.Text == "?") ? sql.Tokens : [])
        {
            if (sql.Text.AsSpan(token.Start) is ['?' or '$', .. var rest] && rest is [>= '0' and <= '9', ..])
            {
                hasNumbers = true;
                string digits = string.Concat(rest[..Math.Min(rest.Length, 9)].ToString().TakeWhile(char.IsAsciiDigit));
                highest = Math.Max(highest, int.Parse(digits, CultureInfo.InvariantCulture));
                edits.Replace(token.Start, token.Start + 1, " $");
            }
            else if (token.Text == "?")
            {
                hasMarks = true;
                edits.Replace(token, $" ${++highest} ");
            }
        }

        if (hasNumbers && hasMarks && !allowsBothForms)
        {
            throw TableException.Invalid(
                SqlCondition.SyntaxError, "Use either ? or numbered parameters such as $1, but not both.");
        }

        return edits.ApplyTo(sql);
    }
}
