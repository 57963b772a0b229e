using Cairn.Import.Grids;
using Cairn.Tables;

namespace Cairn.Import.Text;

/// <summary>The rows of a text file with separators.</summary>
internal static class CsvGrid
{
    private const int SampleRows = 200;
    private const string Separators = ",;\t|";

    public static Grid Open(TextFile file, char? given)
    {
        char? announced = FindAnnounced(file);
        char separator = given ?? announced ?? Choose(file);
        return new Grid(Read(file, separator).Skip(announced is null ? 0 : 1), HasFixedWidth: true,
            PrefersPoint: separator == ',' && Score(file, ',').Rows > 0);
    }

    public static char FindSeparator(TextFile file) => FindAnnounced(file) ?? Choose(file);

    /// <summary>Reads the line with which Excel names the separator.</summary>
    private static char? FindAnnounced(TextFile file)
    {
        using StreamReader start = file.OpenReader();
        char[] head = new char[6];
        return head.AsSpan(0, start.ReadBlock(head)) is ['s', 'e', 'p', '=', var named, '\r' or '\n'] ? named : null;
    }

    /// <summary>The separator that gives most rows the same number of fields, and then the most fields.</summary>
    private static char Choose(TextFile file)
    {
        (char Separator, (int Rows, int Width) Score)[] tried =
            [.. Separators.Select(separator => (separator, Score(file, separator))).OrderByDescending(pair => pair.Item2)];
        return tried[0].Score.Rows == 0 || tried[0].Score != tried[1].Score
            ? tried[0].Separator
            : throw Problem.At(
                1, $"both '{tried[0].Separator}' and '{tried[1].Separator}' could be the field separator. Set the option separator.");
    }

    private static (int Rows, int Width) Score(TextFile file, char separator)
    {
        List<int> widths = [];
        try
        {
            foreach (GridRow row in Read(file, separator).Where(row => row.Filled > 0).Take(SampleRows))
            {
                widths.Add(row.Cells.Count);
            }
        }
        catch (TableException)
        {
            // With the wrong separator, quotes are in the wrong places. The rows before still count.
        }

        return widths.Where(width => width > 1).CountBy(width => width).Select(pair => (pair.Value, pair.Key)).DefaultIfEmpty().Max();
    }

    private static IEnumerable<GridRow> Read(TextFile file, char separator)
    {
        using StreamReader text = file.OpenReader();
        CsvReader reader = new(text, separator);
        while (reader.Read() is { } row)
        {
            yield return row;
        }
    }
}
