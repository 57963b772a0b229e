using System.Text;
using System.Text.RegularExpressions;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Dialect.Values;

/// <summary>The text functions that DuckDB lacks, or defines differently. Positions count code points from 1.</summary>
internal static partial class TextFunctions
{
    /// <summary>The largest result row of the PostgreSQL port has this many bytes.</summary>
    private const int MaxWidth = 16 << 20;

    /// <summary>PostgreSQL reserves four bytes for each character and for a header, and less than 1 GiB in all.</summary>
    private const int MaxPostgresWidth = (1 << 28) - 2;

    /// <summary>A start before the first character counts toward the length.</summary>
    public static string Substring(string text, long start, long length)
    {
        if (length < 0)
        {
            throw TableException.Invalid(
                SqlCondition.SubstringError, "The length of a substring must not be negative.");
        }

        return text[FindOffset(text, start - 1)..FindOffset(text, start - 1 + length)];
    }

    public static string Overlay(string text, string insertion, long start, long? length) =>
        Substring(text, 1, start - 1) + insertion
        + text[FindOffset(text, checked((int)(start + (length ?? Count(insertion)))) - 1L)..];

    public static string Pad(string text, int width, string fill, bool isLeft)
    {
        long missing = width - (long)Count(text);
        if (missing <= 0 || fill.Length == 0)
        {
            return text[..FindOffset(text, width)];
        }

        DemandWidth(width);
        string padding = string.Concat(Enumerable.Repeat(fill, (int)(missing / Count(fill)) + 1));
        padding = padding[..FindOffset(padding, missing)];
        return isLeft ? padding + text : text + padding;
    }

    public static string SplitPart(string text, string separator, int number)
    {
        if (number == 0)
        {
            throw TableException.Invalid(
                SqlCondition.InvalidParameterValue, "The position in split_part must not be zero.");
        }

        string[] parts = text.Split(separator);
        return parts.ElementAtOrDefault(number > 0 ? number - 1 : parts.Length + number) ?? "";
    }

    /// <summary>A null separator splits the text into its characters.</summary>
    public static IEnumerable<string?> Split(string text, string? separator, string? nullText)
    {
        IEnumerable<string> parts = separator is null || text.Length == 0
            ? text.EnumerateRunes().Select(letter => letter.ToString())
            : text.Split(separator);
        return parts.Select(part => part == nullText ? null : part);
    }

    public static string Capitalize(string text)
    {
        StringBuilder result = new();
        bool isInWord = false;
        foreach (Rune letter in text.EnumerateRunes())
        {
            result.Append(isInWord ? Rune.ToLowerInvariant(letter) : Rune.ToUpperInvariant(letter));
            isInWord = Rune.IsLetterOrDigit(letter);
        }

        return result.ToString();
    }

    /// <summary>The type name holds as many whole characters as fit into 63 bytes.</summary>
    public static string ToName(string text)
    {
        int bytes = 0;
        return string.Concat(text.EnumerateRunes().TakeWhile(letter => (bytes += letter.Utf8SequenceLength) <= 63));
    }

    public static string QuoteName(string name) => Identifiers.Quote(name);

    public static string QuoteLiteral(string? text)
    {
        if (text is null)
        {
            return "NULL";
        }

        return text.Contains('\\') ? $"E{SqlText.Text(text.Replace(@"\", @"\\"))}" : SqlText.Text(text);
    }

    public static string Format(string template, IReadOnlyList<string?> values)
    {
        int next = 0;
        return Specifier().Replace(template, specifier =>
        {
            string Get(string name) => specifier.Groups[name].Value;
            if (specifier.Value == "%%")
            {
                return "%";
            }

            if (Get("type") == "*")
            {
                throw TableException.NotSupported(
                    "Cairn's format cannot take a width from an argument. Use lpad or rpad.");
            }

            next = Get("position").Length > 0 ? int.Parse(Get("position"), InvariantCulture) : next + 1;
            if (Get("type") is not ("s" or "I" or "L") || next < 1 || next > values.Count)
            {
                throw TableException.Invalid(
                    SqlCondition.InvalidParameterValue,
                    "Each %s, %I and %L of format needs an argument. Write % as %%.");
            }

            string text = (Get("type"), values[next - 1]) switch
            {
                ("L", var value) => QuoteLiteral(value),
                ("I", null) => throw TableException.NotSupported("The function format cannot write NULL as a name."),
                ("I", var name) => QuoteName(name),
                (_, var value) => value ?? "",
            };
            int width = Math.Max(Count(text), int.Parse($"0{Get("width")}", InvariantCulture));
            return Pad(text, width, " ", isLeft: Get("flag").Length == 0);
        });
    }

    private static void DemandWidth(int width)
    {
        if (width > MaxWidth)
        {
            string message = $"Cairn pads a text to at most {MaxWidth} characters.";
            throw width > MaxPostgresWidth ? TableException.LimitExceeded(message) : TableException.NotSupported(message);
        }
    }

    private static int Count(string text) => text.Length - text.Count(char.IsLowSurrogate);

    /// <summary>Returns the index after the given number of code points.</summary>
    private static int FindOffset(string text, long count)
    {
        int offset = 0;
        for (; count > 0 && offset < text.Length; count--)
        {
            offset += char.IsHighSurrogate(text[offset]) ? 2 : 1;
        }

        return offset;
    }

    [GeneratedRegex(@"%%|%((?<position>[0-9]{1,9})\$)?(?<flag>-*)(?<width>[0-9]{0,9})(?<type>.?)")]
    private static partial Regex Specifier();
}
