namespace Cairn.Tables.Parsing;

/// <summary>Adds the parentheses with which DuckDB groups all operators as PostgreSQL does.</summary>
/// <remarks>
/// Purpose: DuckDB shares the arrow with its lambdas, so -> and ->> bind more loosely than OR. It would read
/// a AND doc ->> 'k' IS NULL as ((a AND doc) ->> 'k') IS NULL, which holds for every row. It also takes an operator
/// before NOT for a postfix. All other operators have the same precedence in both grammars.
/// </remarks>
public static class OperatorBrackets
{
    public static void Add(ParsedSql sql, SqlEdits edits)
    {
        // DuckDB splits a token such as 99AND, which would hide an operator from the reader. PostgreSQL refuses it.
        bool hasArrow = sql.Tokens.Exists(token => token.Text is "->" or "->>");
        if (hasArrow && sql.Tokens.Exists(token =>
            (token.IsNumber || token.Text is ['$', >= '0' and <= '9', ..]) && char.IsAsciiLetter(token.Text[^1])))
        {
            throw TableException.Invalid(
                SqlCondition.SyntaxError, "A word directly follows a number. Put a space between them.");
        }

        if (!hasArrow && !sql.Mentions("not"))
        {
            return;
        }

        foreach (OperatorUse use in new ExpressionReader(sql, isPostgres: false).Operators)
        {
            if (use.PrecedesNot && Grammar.LevelOf(use.Symbol) == Precedence.None)
            {
                edits.Bracket(use.SymbolEnd, use.End);
            }

            // DuckDB does not recognize an arrow that touches a sign or a comment.
            if (use.Symbol is "->" or "->>" && sql.Text[use.SymbolEnd] is '-' or '+' or '/')
            {
                edits.Replace(use.SymbolEnd, use.SymbolEnd, " ");
            }

            if (use is { Symbol: "->" or "->>", IsEnclosed: false })
            {
                edits.Bracket(use.Start, use.End);
            }
        }
    }
}
