using System.Globalization;
using System.Text;

namespace Cairn.Cli.Output;

/// <summary>Shows text that others chose, such as keys of objects, so that it cannot steer the terminal or pass for a line.</summary>
public static class SafeText
{
    /// <returns>The text, with control and format characters as \u{...} and each backslash twice.</returns>
    public static string Of(string text)
    {
        if (!text.EnumerateRunes().Any(IsUnsafe))
        {
            return text;
        }

        StringBuilder safe = new(text.Length + 16);
        foreach (Rune rune in text.EnumerateRunes())
        {
            _ = rune.Value == '\\' ? safe.Append(@"\\")
                : IsUnsafe(rune) ? safe.Append(CultureInfo.InvariantCulture, $@"\u{{{rune.Value:x}}}")
                : safe.Append(rune);
        }

        return safe.ToString();
    }

    // Format characters include those that turn the direction of writing.
    private static bool IsUnsafe(Rune rune) => rune.Value == '\\' || Rune.GetUnicodeCategory(rune)
        is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
        or UnicodeCategory.OtherNotAssigned;
}
