using System.Text.Json;
using Cairn.Cli.Output;
using PrettyPrompt.Rendering;

namespace Cairn.Cli.Sql;

/// <summary>Prints rows as a table that fits a width: long values are cut, and then columns are left out.</summary>
internal static class ResultTable
{
    private const int LeastWidth = 12;
    private const string Gap = "  ";

    /// <returns>The number of columns that were left out.</returns>
    public static int Write(TextWriter output, IReadOnlyList<string> names, IReadOnlyList<JsonElement> rows, int width)
    {
        JsonElement[][] values = [.. rows.Select(row => row.EnumerateObject().Select(member => member.Value).ToArray())];
        string[][] lines =
        [
            [.. names.Select(SafeText.Of)],
            .. values.Select(row => row.Select(value => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText())
                .Select(SafeText.Of).ToArray()),
        ];
        bool[] isNumber = [.. names.Select((_, column) => values.Any(row => row[column].ValueKind == JsonValueKind.Number))];
        int[] widths = Fit([.. names.Select((_, column) => lines.Max(line => WidthOf(line[column])))], isNumber, width);
        foreach (string[] line in (string[][])[lines[0], [.. widths.Select(length => new string('─', length))], .. lines[1..]])
        {
            output.WriteLine(string.Join(Gap, widths.Select((length, column) => Pad(line[column], length, isNumber[column]))).TrimEnd());
        }

        return names.Count - widths.Length;
    }

    /// <summary>Numbers are never cut, since a part of a number is another number.</summary>
    private static int[] Fit(int[] wanted, bool[] isNumber, int width)
    {
        int[] Capped(int count, int cap) =>
            [.. wanted.Take(count).Select((length, column) => isNumber[column] ? length : Math.Min(length, cap))];
        bool Fits(int[] widths) => widths.Sum() + (Gap.Length * (widths.Length - 1L)) <= width;

        int shown = wanted.Length, widest = Math.Min(wanted.Max(), width);
        while (shown > 1 && !Fits(Capped(shown, LeastWidth)))
        {
            shown--;
        }

        while (widest > LeastWidth && !Fits(Capped(shown, widest)))
        {
            widest--;
        }

        return Capped(shown, widest);
    }

    private static string Pad(string text, int width, bool isRight)
    {
        if (WidthOf(text) > width)
        {
            int room = width - 1;
            text = string.Concat(text.EnumerateRunes().Select(rune => rune.ToString()).TakeWhile(rune => (room -= WidthOf(rune)) >= 0))
                + "…";
        }

        string padding = new(' ', Math.Max(0, width - WidthOf(text)));
        return isRight ? padding + text : text + padding;
    }

    private static int WidthOf(string text) => UnicodeWidth.GetWidth(text);
}
