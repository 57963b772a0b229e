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
        ['(', '?', .. var flags, ')'] when flags.AsSpan().ContainsAnyExcept("ims") => throw Unsupported(element.Value),
        "(?#" or "(?=" or "(?!" or "(?<=" or "(?<!" or "***" => throw Unsupported(element.Value),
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

    /// <summary>Returns the highest number of a group in the replacement text of regexp_replace, or 0.</summary>
    public static int FindLastReference(string replacement) => Escape().Matches(replacement)
        .Select(escape => escape.Value is [_, >= '1' and <= '9' and var digit] ? digit - '0' : 0)
        .DefaultIfEmpty().Max();

    /// <summary>Returns the pattern, unless RE2 is known to match other parts of a text than PostgreSQL.</summary>
    /// <param name="pattern">PostgreSQL's regular expression.</param>
    /// <param name="use">"extract" for any match, or "replace" or "split" for a series of matches.</param>
    public static string DemandSameMatches(string pattern, string use) => use switch
    {
        "extract" when MixesGreed(pattern) => throw Unsupported("a mix of greedy and non-greedy quantifiers"),
        "extract" when !pattern.EndsWith('$') && ListAlternatives(pattern).Any(HasShorterFirst) =>
            throw Unsupported("an alternative that extends an earlier one"),
        "replace" or "split" when IsOptional(pattern) => throw Unsupported("a repeated match of an empty text"),
        "split" when pattern.StartsWith('^') => throw Unsupported("splitting at ^"),
        _ => pattern,
    };

    /// <summary>PostgreSQL takes the longest alternative and RE2 the first. They agree if only one can match.</summary>
    public static bool HasCompetingAlternatives(string pattern) => ListAlternatives(pattern).Any(alternatives =>
    {
        string[] starts =
            [.. alternatives.Select(each => FixedStart().Match(each).Value).Order(StringComparer.OrdinalIgnoreCase)];
        return starts.Zip(starts.Skip(1))
            .Any(pair => pair.Second.StartsWith(pair.First, StringComparison.OrdinalIgnoreCase));
    });

    /// <summary>Returns a pattern for the same texts that tries the alternatives in the opposite order.</summary>
    public static string ReverseAlternatives(string pattern)
    {
        Stack<Stack<string>> groups = new([new([""])]);
        string options = "";
        foreach (string element in Element().Matches(pattern).Select(match => match.Value))
        {
            switch (element)
            {
                case ['(', '?', .., ')']:
                    options += element;
                    break;
                case "(" or "(?:":
                    groups.Push(new([""]));
                    break;
                case "|":
                    groups.Peek().Push("");
                    break;
                default:
                    string part = element == ")" && groups.Count > 1 ? $"({string.Join('|', groups.Pop())})" : element;
                    groups.Peek().Push(groups.Peek().Pop() + part);
                    break;
            }
        }

        // Only RE2 has further kinds of groups, such as (?i:a|b).
        return EngineGroup().IsMatch(pattern) ? pattern : options + string.Join('|', groups.Peek());
    }

    /// <summary>Whether the pattern can match an empty text directly after a longer match.</summary>
    private static bool IsOptional(string pattern)
    {
        // A group has the number of required parts in its current alternative, and whether an earlier one had none.
        Stack<(int Required, bool WasEmpty)> outer = [];
        (int Required, bool WasEmpty) group = default;
        int last = 0;
        string unbounded = Bounds().Replace(pattern, bounds => bounds.Value is ['{', '0', ..] ? "*" : "+");
        foreach (string element in Element().Matches(unbounded).Select(match => match.Value))
        {
            int added = element switch { "*" or "?" => -last, "+" or "$" or "|" or ['(', ..] => 0, _ => 1 };
            if (element is "(" or "(?:")
            {
                outer.Push(group);
                group = default;
            }
            else if (element == "|")
            {
                group = (0, group.WasEmpty || group.Required == 0);
            }
            else if (element == ")" && outer.Count > 0)
            {
                added = group.WasEmpty || group.Required == 0 ? 0 : 1;
                group = outer.Pop();
            }

            group.Required += added;
            last = Math.Max(added, 0);
        }

        return pattern is not ("" or "$" or "^|$") && (group.WasEmpty || group.Required == 0);
    }

    private static bool HasShorterFirst(List<string> alternatives)
    {
        (int Index, string Item)[] sorted =
            [.. alternatives.Index().OrderBy(each => each.Item, StringComparer.Ordinal)];
        return sorted.Zip(sorted.Skip(1)).Any(pair => pair.First.Index < pair.Second.Index
            && !pair.First.Item.Contains('(')
            && pair.Second.Item.StartsWith(pair.First.Item, StringComparison.Ordinal));
    }

    /// <summary>In PostgreSQL, the first quantifier decides whether the whole match is long or short.</summary>
    private static bool MixesGreed(string pattern)
    {
        string shape = string.Concat(Element().Matches(pattern).Select(part => part.Length == 1 ? part.Value : "x"));
        return !shape.EndsWith('$')
            && Quantifier().Matches(shape).DistinctBy(each => each.Groups[1].Success).Count() > 1;
    }

    /// <summary>Yields the alternatives of each group, and of the whole pattern.</summary>
    private static IEnumerable<List<string>> ListAlternatives(string pattern)
    {
        Stack<List<StringBuilder>> groups = new([[new()]]);
        foreach (string element in Element().Matches($"{pattern})").Select(match => match.Value))
        {
            if (groups.Count == 0)
            {
                break;
            }

            if (element == "|")
            {
                groups.Peek().Add(new());
            }
            else if (element == ")")
            {
                yield return groups.Pop().ConvertAll(alternative => alternative.ToString());
            }
            else
            {
                groups.Peek()[^1].Append(element);
                if (element is "(" or "(?:")
                {
                    groups.Push([new()]);
                }
            }
        }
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
        $"Cairn does not support {element} in a regular expression. Write the pattern without it.");

    [GeneratedRegex(
        @"\[\^?\]?(?>\[:[a-z<>]+:\]|\\.|[^\]])*\]|\\(u[0-9a-fA-F]{4}|x[0-9a-fA-F]+|.)"
        + @"|\(\?([a-z]+\)|<?[=!]|[:#])|^\*\*\*|.",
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

    [GeneratedRegex(@"(?:[*+?]|,[0-9]*\})(\?)?")]
    private static partial Regex Quantifier();

    [GeneratedRegex(@"\{[0-9]+(,[0-9]*)?\}")]
    private static partial Regex Bounds();

    [GeneratedRegex(@"\(\?(?!:|[a-z]+\))")]
    private static partial Regex EngineGroup();
}
