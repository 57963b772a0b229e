using System.Text.RegularExpressions;
using Cairn.Tables;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Text;

/// <summary>PostgreSQL's text format of one-dimensional arrays, such as {1,NULL,"a b"}.</summary>
public static partial class ArrayText
{
    public static string Format(IEnumerable<string?> items) => $"{{{string.Join(',', items.Select(Quote))}}}";

    public static List<string?> Parse(string text)
    {
        ReadOnlySpan<char> trimmed = text.AsSpan().Trim(ExactNumber.Spaces);
        if (OtherShape().IsMatch(trimmed))
        {
            throw UnsupportedShape();
        }

        if (trimmed is not ['{', .. var inner, '}'])
        {
            throw Malformed(text);
        }

        string list = inner.Trim(ExactNumber.Spaces).IsEmpty ? "" : $"{inner},";
        List<string?> items = [];
        for (int offset = 0; offset < list.Length;)
        {
            Match item = Item().Match(list, offset);
            offset += item.Success ? item.Length : throw Malformed(text);
            Group plain = item.Groups["plain"];
            items.Add(IsNull(plain.Value) ? null : Escape().Replace((plain.Success ? plain : item.Groups["quoted"]).Value, "$1"));
        }

        return items;
    }

    public static TableException UnsupportedShape() =>
        TableException.NotSupported("An array must have one dimension, and its first index must be 1. Use JSON for other shapes.");

    private static TableException Malformed(string text) => TableException.Invalid(
        SqlCondition.InvalidText, $"{PostgresInput.Quote(text)} is not a valid array. Use a form such as {{1,2,3}}.");

    private static bool IsNull(string item) => item.Equals("NULL", StringComparison.OrdinalIgnoreCase);

    private static string Quote(string? item)
    {
        if (item is null)
        {
            return "NULL";
        }

        return IsNull(item) || NeedsQuotes().IsMatch(item) ? $"\"{item.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"" : item;
    }

    [GeneratedRegex(
        """\G(?>[ \t-\r]*)(?>"(?<quoted>(?>[^"\\]+|\\.)*)"|(?<plain>(?>[ \t-\r]*(?>[^"\\{}, \t-\r]+|\\.))+))[ \t-\r]*,""",
        RegexOptions.Singleline)]
    private static partial Regex Item();

    [GeneratedRegex(@"^(?:\[[-0-9]+:|\{[ \t-\r]*\{)")]
    private static partial Regex OtherShape();

    [GeneratedRegex(@"\\(.)", RegexOptions.Singleline)]
    private static partial Regex Escape();

    [GeneratedRegex("""^\z|[ \t-\r"\\{},]""")]
    private static partial Regex NeedsQuotes();
}
