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
        bool hasOperators = false;
        foreach (SqlNode token in sql.Tokens)
        {
            hasOperators |= token.Word is "?" or "operator" || (token.IsOperator && IsOperator(token.Text));
            if (token.Word is ['0', 'x' or 'o' or 'b', _, ..])
            {
                edits.Replace(token, ReadInteger(token.Word));
            }
            else if (token.Word is ['e', '\'', ..] && token.Word.Contains(@"\u", StringComparison.Ordinal))
            {
                edits.Replace(token, $" '{token.Value.Replace("'", "''", StringComparison.Ordinal)}'");
            }
        }

        foreach (OperatorUse use in hasOperators ? new ExpressionReader(sql, isPostgres: true).Operators : [])
        {
            Rewrite(use, edits);
        }

        return edits.ApplyTo(sql);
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
