using System.Text.RegularExpressions;

namespace Cairn.Import.Grids;

/// <summary>Finds the header of a grid, and the rows that are data.</summary>
internal sealed partial class GridLayout
{
    private const int SampleRows = 100;

    private readonly Grid _grid;
    private readonly long? _lastLine;

    public GridLayout(Grid grid, ImportOptions options, List<string> notes)
    {
        (_grid, _lastLine) = (grid, options.LastLine);
        GridRow[] sample = [.. grid.Rows.Where(row => row.Line >= (options.HeaderLine ?? 0) && row.Filled > 0).Take(SampleRows)];
        Header = sample.Length == 0 ? throw Problem.At(options.HeaderLine ?? 1, "the file has no rows at or after this line.")
            : options.HeaderLine == 0 ? new GridRow(0, [.. sample[0].Cells.Select((_, index) => new Cell($"c{index + 1}"))])
            : options.HeaderLine is null ? FindHeader(sample)
            : sample[0];
        if (Header.Line > sample[0].Line)
        {
            notes.Add($"The header is on line {Header.Line}; the lines above it were skipped.");
        }

        // A table that was saved with its index has no name for it.
        Columns = [.. Header.Cells.Index()
            .Where(cell => !cell.Item.IsEmpty || (cell.Index == 0 && sample.Any(row => row.Line > Header.Line && !row[0].IsEmpty)))
            .Select(cell => (cell.Index, cell.Item.IsEmpty ? "c1" : cell.Item.Text.Trim()))];
    }

    public IReadOnlyList<(int Index, string Title)> Columns { get; }

    public GridRow Header { get; }

    public static bool IsTotal(string firstCell) => Total().IsMatch(firstCell);

    /// <summary>The rows of data. Empty rows, rules and repeated headers are left out.</summary>
    public IEnumerable<GridRow> ReadRows()
    {
        (GridRow? last, bool followsGap, bool isGap) = (null, false, false);
        foreach (GridRow row in _grid.Rows.SkipWhile(row => row.Line <= Header.Line).TakeWhile(row => !(row.Line > _lastLine)))
        {
            if (row.Filled == 0
                || (Columns.Count > 1 && (IsRule(row) || Columns.All(column => row[column.Index] == Header[column.Index]))))
            {
                isGap = true;
                continue;
            }

            Check(row);
            (last, followsGap, isGap) = (row, isGap, false);
            yield return row;
        }

        if (last is not null && _lastLine is null && Columns.Count > 1
            && (IsTotal(last.Cells.First(cell => !cell.IsEmpty).Text) || (followsGap && last.Filled * 2 <= Columns.Count)))
        {
            throw Problem.At(last.Line, $"this looks like a total or a comment. Set the option last_line to {last.Line - 1} to skip "
                + $"it, or to {last.Line} to load it.");
        }
    }

    private static bool IsRule(GridRow row) =>
        row.Cells.All(cell => cell.IsEmpty || (cell.Text.Length > 2 && cell.Text.Trim('-', '=') == ""));

    private static bool HasValues(GridRow row) => row.Cells.Any(cell => CellValues.LooksLikeValue(cell.Text));

    /// <summary>Titles, comments and pairs such as "Exported: today" are rows that are much emptier than the table.</summary>
    private static GridRow FindHeader(GridRow[] sample)
    {
        // The width that at least half of the rows reach, so that one broken row does not decide.
        int width = sample.Select(row => row.Filled).Order().ElementAt(sample.Length / 2);
        GridRow[] rows = [.. sample.SkipWhile((row, index) =>
            (row.Filled * 2 <= width
                && (row.Filled == 1 || !sample.Skip(index + 1).Take(1).Any(next => next.Filled > row.Filled && HasValues(next))))
            || (row.Filled == 2 && width > 2 && row.Cells[0].Text.EndsWith(':'))
            || (row.Cells[0].Text.StartsWith("# ", StringComparison.Ordinal) && row.Cells[0].Text.Length > 2))];
        if (rows is not [var header, ..])
        {
            throw Problem.At(sample[0].Line, "no line looks like a header. "
                + "Set the option header_line to the header's line number, or to 0 if there is no header.");
        }

        // A table of one column has no titles above it, and one with its header in another row has more cells there.
        GridRow? later = rows.Skip(1).TakeWhile(row => row.Filled < width || !HasValues(row))
            .FirstOrDefault(row => row.Filled > header.Filled + (header[0].IsEmpty ? 1 : 0) && !HasValues(row));
        return later is not null || HasValues(header)
            ? throw Problem.At(
                header.Line, $"this does not look like the header{(later is null ? "" : $", and line {later.Line} might be")}. "
                + "Set the option header_line to the header's line number, or to 0 if there is no header.")
            : header;
    }

    [GeneratedRegex(@"^\s*((grand |sub)?totals?|totale|totaal|sum|summe|gesamt\w*|suma|somme)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Total();

    private void Check(GridRow row)
    {
        if (_grid.HasFixedWidth && row.Cells.Count <= Columns[^1].Index)
        {
            throw Problem.At(
                row.Line, $"the row has {row.Cells.Count} field(s), but the header has {Columns[^1].Index + 1}. Complete or remove "
                + "the row, or set the option last_line to skip the end of the file.");
        }

        if (row.Filled > Columns.Count(column => !row[column.Index].IsEmpty))
        {
            (int index, Cell cell) =
                row.Cells.Index().First(cell => !cell.Item.IsEmpty && Columns.All(column => column.Index != cell.Index));
            throw Problem.At(row.Line, $"{Problem.Show(cell.Text)} is in field {index + 1}, which has no name in the header on line "
                + $"{Header.Line}. Add a name to the header, or quote values that contain the separator.");
        }
    }
}
