using System.Text.Json;
using System.Text.RegularExpressions;

namespace Cairn.Cli.Commands.Objects;

/// <summary>Parses a value of --metadata: a JSON object, or the AWS CLI's shorthand such as a=1,b="2,3".</summary>
internal static partial class MetadataText
{
    private const string Expected = """--metadata: expected NAME=VALUE,NAME=VALUE or JSON such as {"name":"value"}""";

    /// <returns>The values by name, with the names in lower case.</returns>
    /// <exception cref="UsageException">The text is malformed.</exception>
    public static Dictionary<string, string> Parse(string text)
    {
        Dictionary<string, string> entries = [];
        bool isJson = text.TrimStart().StartsWith('{');
        foreach ((string name, string value) in isJson ? ParseJson(text) : ParseShorthand(text))
        {
            if (!HeaderName().IsMatch(name))
            {
                throw new UsageException($"--metadata: '{name}' is not a name; use letters, digits, dots and hyphens");
            }

            if (!entries.TryAdd(name.ToLowerInvariant(), value))
            {
                throw new UsageException($"--metadata: {name} occurs twice; remove one of its values");
            }
        }

        return entries;
    }

    private static (string, string)[] ParseJson(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            JsonProperty[] entries = [.. document.RootElement.EnumerateObject()];
            if (Array.Exists(entries, entry => entry.Value.ValueKind != JsonValueKind.String))
            {
                throw new UsageException($"{Expected}, in which every value is a string");
            }

            return [.. entries.Select(entry => (entry.Name, entry.Value.GetString()!))];
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
        {
            throw new UsageException(Expected);
        }
    }

    private static (string, string)[] ParseShorthand(string text)
    {
        MatchCollection entries = Entry().Matches(text);
        if (entries.Count > 0 && entries.Sum(entry => entry.Length) == text.Length)
        {
            return [.. entries.Select(entry => (entry.Groups["name"].Value, ReadValue(entry)))];
        }

        // The shorthand has no form for tags=a,b. Such a text is one entry, unless it seems to have a second name.
        if (text.Split('=', 2) is [var name, var value] && !SecondName().IsMatch(value))
        {
            return [(name, value)];
        }

        throw new UsageException($"{Expected}; put a value that has commas in quotes");
    }

    private static string ReadValue(Match entry)
    {
        string value = entry.Groups["value"].Value;
        if (entry.Groups["quote"] is { Success: true, Value: var quote })
        {
            value = value.Replace('\\' + quote, quote, StringComparison.Ordinal);
            value = value.Replace(@"\\", @"\", StringComparison.Ordinal);
        }
        else
        {
            value = value.Replace(@"\,", ",", StringComparison.Ordinal).TrimEnd();
        }

        return entry.Groups["file"].Success ? OptionText.Read("--metadata", value) : value;
    }

    [GeneratedRegex("""
        \G\s*(?<name>[^\s,=@]+)\s*(?<file>@\s*)?=\s*
        (?: (?<quote>["']) (?<value>(?:\\\k<quote>|(?!\k<quote>).)*) \k<quote> | (?!["'])(?<value>(?>\\,|[^,])*) )
        \s*(?:,(?=.)|\z)
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Entry();

    [GeneratedRegex(@",\s*[^\s,=]+\s*=")]
    private static partial Regex SecondName();

    [GeneratedRegex(@"\A[A-Za-z0-9!#$%&'*+.^_`|~-]+\z")]
    private static partial Regex HeaderName();
}
