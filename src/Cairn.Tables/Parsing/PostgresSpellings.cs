using System.Globalization;

namespace Cairn.Tables.Parsing;

/// <summary>Rewrites the operators and literals of PostgreSQL that DuckDB's lexer does not have.</summary>
/// <remarks>
/// Purpose: for DuckDB, ? is a parameter, #1 is a column, and 0x1F is 0 with an alias. An operator such as #> becomes a
/// call of the function "#>", which the translator implements. All later steps, and the text of a view, are then read
/// in the same way on every interface.
/// </remarks>
public static class PostgresSpellings
{
    /// <summary>Whether the function stands for an operator that the statement has.</summary>
    public static bool IsOperator(string function) => function.AsSpan().ContainsAny('#', '?');

    public static ParsedSql Rewrite(ParsedSql sql)
    {
        SqlEdits edits = new();
        for (int index = 0; index < sql.Tokens.Count; index++)
        {
            if (RewriteLiteral(sql.Tokens, index) is { } text)
            {
                edits.Replace(sql.Tokens[index], text);
            }
        }

        if (sql.Tokens.Exists(token =>
            token.Word is "?" or "operator" || (token.IsOperator && IsOperator(token.Text)) || IsSessionValue(token)))
        {
            ExpressionReader reader = new(sql, isPostgres: true);
            reader.Operators.ForEach(use => Rewrite(use, edits));
            reader.Aliases.FindAll(IsSessionValue).ForEach(alias => edits.Replace(alias, $" AS {alias.Text}"));
        }

        return edits.ApplyTo(sql);
    }

    /// <summary>The port replaces these words with their values, except after AS.</summary>
    private static bool IsSessionValue(SqlNode token) => token.Word is "user" or "current_user" or "session_user"
        or "current_role" or "current_catalog" or "current_schema";

    /// <summary>Returns null if DuckDB reads the token as PostgreSQL does.</summary>
    private static string? RewriteLiteral(List<SqlNode> tokens, int index)
    {
        SqlNode token = tokens[index];
        return token.Word switch
        {
            ['0', 'x' or 'o' or 'b', _, ..] => ReadInteger(token.Word),
            ['e', '\'', ..] when token.Text.Contains('\\') => $" '{token.Value.Replace("'", "''")}'",
            "n" when SqlNode.At(tokens, index + 1) is { Space: "", Text: ['\'', ..] } => "bpchar ",
            "u" when SqlNode.At(tokens, index + 1) is { Space: "", Text: "&" }
                && SqlNode.At(tokens, index + 2) is { Space: "" } quoted && quoted.Text.Contains('\\') =>
                throw TableException.NotSupported(@"Escapes in U&'...' are not supported. Write them as in E'\u00e9'."),

            // In interval '7 days' week, the last word is an alias. DuckDB's units can follow only a number.
            var word when SqlNode.At(tokens, index - 2).Word == "interval" && tokens[index - 1].IsString
                && Grammar.IsIntervalUnit(word) && !Grammar.NeedsAs(word)
                && !double.TryParse(tokens[index - 1].Value, CultureInfo.InvariantCulture, out _) => $" AS {token.Text}",
            _ => null,
        };
    }

    private static void Rewrite(OperatorUse use, SqlEdits edits)
    {
        bool isPrefix = use.Start == use.SymbolStart;
        if (IsOperator(use.Symbol))
        {
            if (use.IsQuantified || isPrefix)
            {
                throw TableException.NotSupported(
                    $"The operator {use.Symbol} is not supported with ANY, with ALL or as a prefix. Use two values.");
            }

            edits.Replace(use.SymbolStart, use.SymbolEnd, ",");
            edits.Bracket(use.Start, use.End, $"\"{use.Symbol}\"");
        }
        else if (use.IsQualified && Grammar.LevelOf(use.Symbol) != Precedence.None)
        {
            // The port removes OPERATOR(), after which the symbol has its own precedence.
            if (!isPrefix)
            {
                edits.Bracket(use.Start, use.SymbolStart);
            }

            if (!use.IsQuantified)
            {
                edits.Bracket(use.SymbolEnd, use.End);
            }

            edits.Bracket(use.Start, use.End);
        }
    }

    private static string ReadInteger(string literal)
    {
        int radix = literal[1] switch { 'x' => 16, 'o' => 8, _ => 2 };
        Int128 value = 0;
        foreach (char letter in literal[2..].Where(letter => letter != '_'))
        {
            int digit = "0123456789abcdef".IndexOf(letter, 0, radix);
            if (digit < 0)
            {
                throw TableException.Invalid(
                    SqlCondition.SyntaxError, $"A number in base {radix} has an invalid digit. Correct it.");
            }

            if (value > Int128.MaxValue / radix)
            {
                throw TableException.NotSupported(
                    $"A number in base {radix} can have at most 127 bits. Write it in base 10.");
            }

            value = (value * radix) + digit;
        }

        return value.ToString(CultureInfo.InvariantCulture);
    }
}
