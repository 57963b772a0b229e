using System.Text.RegularExpressions;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>PostgreSQL's text format of one-dimensional arrays, such as {1,NULL,"a b"}.</summary>
internal static partial class ArrayText
{
    /// <summary>Other Unicode spaces belong to the value, even without quotes.</summary>
    private const string Spaces = " \t\n\v\f\r";

    public static string Format(IEnumerable<string?> items) => $"{{{string.Join(',', items.Select(Quote))}}}";

    /// <exception cref="FormatException">The text is not a one-dimensional array.</exception>
    public static IEnumerable<string?> Parse(string text)
    {
        if (text.Trim() is not ['{', .. var inner, '}'])
        {
            throw new FormatException();
        }

        string items = inner.AsSpan().Trim(Spaces).IsEmpty ? "" : inner + ",";
        for (int offset = 0; offset < items.Length;)
        {
            Match item = Item().Match(items, offset);
            offset += item.Success ? item.Length : throw new FormatException();
            string plain = item.Groups["plain"].ValueSpan.TrimEnd(Spaces).ToString();
            if (item.Groups["quoted"].Success)
            {
                yield return Escape().Replace(item.Groups["quoted"].Value, "$1");
            }
            else
            {
                yield return IsNull(plain) ? null : plain;
            }
        }
    }

    private static bool IsNull(string item) => item.Equals("NULL", StringComparison.OrdinalIgnoreCase);

    private static string Quote(string? item)
    {
        if (item is null)
        {
            return "NULL";
        }

        return IsNull(item) || NeedsQuotes().IsMatch(item) ? $"\"{item.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"" : item;
    }

    [GeneratedRegex("""\G(?>[ \t-\r]*)(?>"(?<quoted>(?>[^"\\]+|\\.)*)"\s*|(?<plain>[^"\\{},]+)),""", RegexOptions.Singleline)]
    private static partial Regex Item();

    [GeneratedRegex(@"\\(.)", RegexOptions.Singleline)]
    private static partial Regex Escape();

    [GeneratedRegex("""^$|[\s"\\{},]""")]
    private static partial Regex NeedsQuotes();
}
