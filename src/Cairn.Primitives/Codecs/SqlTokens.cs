using System.Text.RegularExpressions;

namespace Cairn.Primitives.Codecs;

/// <summary>The lexer of SQL, which splits a text into words, strings, names and operators.</summary>
/// <remarks>
/// Invariants: strings, names and comments end where they end for DuckDB. Operators end where they end for PostgreSQL,
/// except that ? and the # of #1 stand alone, because they are operands in DuckDB's syntax.
/// Only DuckDB's own parser decides whether a statement is safe.
/// </remarks>
public static partial class SqlTokens
{
    public const string OperatorCharacters = "-+*/<>=~!@#%^&|`";

    // DuckDB takes every character outside ASCII for a letter, except these, which it replaces with spaces.
    private const string Spaces = @"\u00A0\u2000-\u200F\u202F\u205F\u2060\u3000\uFEFF";
    private const string Word = $@"[\w$\u0080-\uFFFF-[{Spaces}]]";
    private const string Tag = @"(?![0-9])(?>[\w\u0080-\uFFFF]*)";

    // A text with escapes continues in another pair of quotes after a line break.
    private const string Escaped = @"'(?>(?:[^'\\]|\\.|'')*)'";
    private const string LineBreak = @"(?>(?:[\ \t\f]|--[^\n\r]*)*)[\n\r](?>(?:[\ \t\f\n\r]|--[^\n\r]*)*)";

    /// <summary>Leaves out spaces and comments.</summary>
    public static IEnumerable<SqlToken> Split(string sql)
    {
        for (Match match = Token().Match(sql); match.Success; match = match.NextMatch())
        {
            // Only the last token can be open, and looking up a group is slow.
            bool isOpen = match.Index + match.Length == sql.Length && match.Groups["open"].Success;
            if (!isOpen && match.ValueSpan is ['-', '-', ..] or ['/', '*', ..])
            {
                continue;
            }

            // An operator of only the standard's characters cannot end in a sign, so a=-1 compares with -1.
            string text = match.Value;
            int length = !isOpen && text.AsSpan().TrimStart("-+*/<>=").IsEmpty
                ? Math.Max(1, text.AsSpan().TrimEnd("+-").Length)
                : text.Length;
            yield return new SqlToken(text[..length], match.Index, isOpen);
            for (; length < text.Length; length++)
            {
                yield return new SqlToken(text.Substring(length, 1), match.Index + length);
            }
        }
    }

    [GeneratedRegex(
        $$"""
        (?:--[^\n\r]*|/\*(?>(?:/\*(?<inner>)|\*/(?<-inner>)|(?!\*/).)*)\*/)
        | [eE]{{Escaped}}(?:{{LineBreak}}{{Escaped}})* | (?<open>[eE]'.*)
        | [xXbB]?'(?>(?:[^']|'')*)' | "(?>(?:[^"]|"")*)"
        | \$(?<tag>{{Tag}})\$.*?\$\k<tag>\$ | (?<open>(?:/\*|['"]|\${{Tag}}\$).*)
        | (?>[0-9][0-9_]*\.?|\.[0-9])[0-9_]*(?:[eE][-+]?[0-9]+)?(?:(?!\$){{Word}}+)? | {{Word}}+
        | :[:=] | (?>(?!--|/\*|\#[0-9])[-+*/<>=~!@\#%^&|`])+ | [^\s{{Spaces}}]
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Token();
}
