using System.Text.RegularExpressions;

namespace Cairn.Primitives.Codecs;

/// <summary>Splits SQL into words, texts, names and operators, by the rules of DuckDB.</summary>
/// <remarks>Purpose: to find where statements and their clauses end. Whether one is safe is for DuckDB's own parser to say.</remarks>
public static partial class SqlTokens
{
    // DuckDB takes every character outside ASCII for a letter, except these, which it replaces with spaces.
    private const string Spaces = @"\u00A0\u2000-\u200F\u202F\u205F\u2060\u3000\uFEFF";
    private const string Word = $@"[\w$\u0080-\uFFFF-[{Spaces}]]";
    private const string Tag = @"(?![0-9])(?>[\w\u0080-\uFFFF]*)";

    // A text with escapes continues in another pair of quotes after a line break.
    private const string Escaped = @"'(?>(?:[^'\\]|\\.|'')*)'";
    private const string LineBreak = @"(?>(?:[\ \t\f]|--[^\n\r]*)*)[\n\r](?>(?:[\ \t\f\n\r]|--[^\n\r]*)*)";

    /// <summary>Leaves out spaces and comments.</summary>
    public static IEnumerable<Match> Split(string sql) => Token().Matches(sql).Where(token => !token.Groups["comment"].Success);

    /// <summary>The token is a text, a name or a comment without an end, and has all the rest.</summary>
    public static bool IsOpen(Match token) => token.Groups["open"].Success;

    /// <summary>Removes the semicolons at the end, with the comments among and behind them.</summary>
    public static string TrimEnd(string sql)
    {
        int? end = null;
        foreach (Match token in sql.Contains(';') ? Split(sql) : [])
        {
            end = token.ValueSpan is ";" ? end ?? token.Index : null;
        }

        return sql[..(end ?? sql.Length)];
    }

    [GeneratedRegex(
        $$"""
        (?<comment>--[^\n\r]*|/\*(?>(?:/\*(?<inner>)|\*/(?<-inner>)|(?!\*/).)*)\*/)
        | [eE]{{Escaped}}(?:{{LineBreak}}{{Escaped}})* | (?<open>[eE]'.*)
        | [xXbB]?'(?>(?:[^']|'')*)' | "(?>(?:[^"]|"")*)"
        | \$(?<tag>{{Tag}})\$.*?\$\k<tag>\$ | (?<open>(?:/\*|['"]|\${{Tag}}\$).*)
        | (?>[0-9][0-9_]*\.?|\.[0-9])[0-9_]*(?:[eE][-+]?[0-9]+)?(?:(?!\$){{Word}}+)? | {{Word}}+
        | (?>(?!--|/\*)[-+*/<>=~!@\#%^&|:])+ | [^\s{{Spaces}}]
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Token();
}
