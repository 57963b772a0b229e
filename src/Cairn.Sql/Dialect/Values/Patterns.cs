using System.Text;
using System.Text.RegularExpressions;
using Cairn.Tables;

namespace Cairn.Sql.Dialect.Values;

/// <summary>
/// Converts PostgreSQL's regular expressions and SIMILAR TO patterns to the syntax of RE2, which DuckDB uses.
/// </summary>
internal static partial class Patterns
{
    private const string Word = @"\pL\p{Nd}_";

    public static string FromRegex(string pattern) =>
        "(?s)" + Element().Replace(pattern, element => element.Value switch
    {
        ['[', ..] => FromBracket(element.Value),
        @"\w" => $"[{Word}]",
        @"\W" => $"[^{Word}]",
        @"\s" => @"[\s\v]",
        @"\S" => @"[^\s\v]",
        @"\y" => @"\b",
        @"\Y" => @"\B",
        @"\Z" => @"\z",
        @"\m" or @"\M" or ['\\', >= '1' and <= '9'] => throw Unsupported(element.Value),
        ['\\', ..] => FromEscape(element.Value),
        "(?m)" or "(?n)" => "(?m-s)",
        "(?=" or "(?!" or "(?<=" or "(?<!" or "***" => throw Unsupported(element.Value),
        var other => other,
    });

    /// <summary>The result must match the whole text.</summary>
    public static string FromSimilar(string pattern) =>
        FromRegex(SimilarElement().Replace(pattern, part => part.Value switch
    {
        "%" => ".*",
        "_" => ".",
        "." or "^" or "$" => $@"\{part.Value}",
        @"\" or "\\\"" => "",
        var other => other,
    }));

    /// <summary>Converts the replacement text of regexp_replace.</summary>
    public static string FromReplacement(string replacement) =>
        Escape().Replace(replacement, escape => escape.Value switch
    {
        @"\&" => @"\0",
        @"\\" or [_, >= '1' and <= '9'] => escape.Value,
        var other => $@"\{other}",
    });

    public static int CountGroups(string pattern) => Element().Matches(pattern).Count(element => element.Value == "(");

    /// <summary>PostgreSQL takes the longest alternative and RE2 the first. They agree if only one can match.</summary>
    public static bool HasCompetingAlternatives(string pattern)
    {
        Stack<List<string>> groups = new([[""]]);
        bool competes = false;
        foreach (string element in Element().Matches($"{pattern})").Select(match => match.Value))
        {
            if (groups.Count == 0)
            {
                break;
            }

            if (element == "|")
            {
                groups.Peek().Add("");
            }
            else if (element == ")")
            {
                string[] starts = [.. groups.Pop().Select(alternative => FixedStart().Match(alternative).Value)];
                competes |= starts.Index().Any(earlier => starts.Skip(earlier.Index + 1).Any(later =>
                    later.StartsWith(earlier.Item, StringComparison.OrdinalIgnoreCase)
                    || earlier.Item.StartsWith(later, StringComparison.OrdinalIgnoreCase)));
            }
            else
            {
                groups.Peek()[^1] += element;
                if (element is "(" or "(?:")
                {
                    groups.Push([""]);
                }
            }
        }

        return competes;
    }

    private static string FromBracket(string bracket)
    {
        StringBuilder converted = new();
        foreach (string part in BracketPart().Matches(bracket).Select(match => match.Value))
        {
            converted.Append(part switch
            {
                "[:alpha:]" => @"\pL",
                "[:alnum:]" => @"\pL\p{Nd}",
                "[:upper:]" => @"\p{Lu}",
                "[:lower:]" => @"\p{Ll}",
                @"\w" or "[:word:]" => Word,
                "[." or "[=" or "[:<:]" or "[:>:]" => throw Unsupported(part),
                ['\\', ..] => FromEscape(part),
                _ => part,
            });
        }

        return converted.ToString();
    }

    private static string FromEscape(string escape) => escape switch
    {
        @"\b" => @"\x08",
        @"\B" => @"\\",
        @"\e" => @"\x1B",
        [_, 'u' or 'x', _, ..] => $@"\x{{{escape[2..]}}}",
        _ => escape,
    };

    private static TableException Unsupported(string element) => TableException.NotSupported(
        $"Cairn does not support {element} in a regular expression. Write it without back references and lookaround.");

    [GeneratedRegex(
        @"\[\^?\]?(?>\[:[a-z<>]+:\]|\\.|[^\]])*\]|\\(u[0-9a-fA-F]{4}|x[0-9a-fA-F]+|.)"
        + @"|\(\?([a-z]+\)|<?[=!]|:)|^\*\*\*|.",
        RegexOptions.Singleline)]
    private static partial Regex Element();

    [GeneratedRegex(@"\[:[a-z<>]+:\]|(?!^)\[[.=]|\\(u[0-9a-fA-F]{4}|x[0-9a-fA-F]+|.)|.", RegexOptions.Singleline)]
    private static partial Regex BracketPart();

    [GeneratedRegex(@"\[\^?\]?(?>\[:[a-z]+:\]|\\.|[^\]])*\]|\\.?|[%_.^$]", RegexOptions.Singleline)]
    private static partial Regex SimilarElement();

    [GeneratedRegex(@"\\.?", RegexOptions.Singleline)]
    private static partial Regex Escape();

    [GeneratedRegex(@"^([^.\\\[(*+?{^$](?![*?{]))*")]
    private static partial Regex FixedStart();
}
