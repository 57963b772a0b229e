using System.Text;
using Cairn.Import.Grids;
using Cairn.Tables;

namespace Cairn.Import.Text;

/// <summary>
/// Splits text into records as RFC 4180 says. It also takes any line ending, spaces around fields, and quotes within a word.
/// </summary>
internal sealed class CsvReader(TextReader text, char separator)
{
    private readonly StringBuilder _field = new();
    private long _line = 1;
    private int _length;

    /// <summary>Null at the end.</summary>
    public GridRow? Read()
    {
        (long first, _length) = (_line, 0);
        List<Cell> cells = [];
        for (int next = Next(first); next >= 0 || cells.Count > 0; next = Next(first))
        {
            next = ReadField(next, first, cells);
            if (next != separator)
            {
                return new GridRow(first, cells);
            }
        }

        return null;
    }

    /// <returns>The character that has ended the field.</returns>
    private int ReadField(int next, long first, List<Cell> cells)
    {
        _field.Clear();
        bool isIndented = next is ' ' or '\t' && next != separator;
        next = SkipSpace(next, first);
        // Spreadsheets are told ="007" where they must keep the zeros.
        bool isText = next == '=' && text.Peek() == '"';
        if (next != '"' && !isText)
        {
            for (; next >= 0 && next != separator && next is not ('\n' or '\r'); next = Next(first))
            {
                _field.Append((char)next);
            }

            string trimmed = _field.ToString().Trim();
            cells.Add(new Cell(trimmed) { IsTrimmed = trimmed.Length > 0 && (isIndented || trimmed.Length < _field.Length) });
            return EndLine(next);
        }

        _ = isText ? Next(first) : 0;
        while ((next = Next(first)) != '"' || (next = Next(first)) == '"')
        {
            _field.Append(next >= 0 ? (char)next : throw Problem.At(first, "a quote is never closed. Close it, or escape it as \"\"."));
        }

        cells.Add(new Cell(_field.Replace("\r\n", "\n").ToString(), isText ? CellOrigin.Text : CellOrigin.Typed));
        next = SkipSpace(next, first);
        return next < 0 || next == separator || next is '\n' or '\r'
            ? EndLine(next)
            : throw Problem.At(
                _line, $"text follows the closing quote of {Problem.Show(cells[^1].Text)}. Escape quotes inside a value as \"\".");
    }

    private int SkipSpace(int next, long first)
    {
        while (next is ' ' or '\t' && next != separator)
        {
            next = Next(first);
        }

        return next;
    }

    private int EndLine(int next) => next == '\r' && text.Peek() == '\n' ? Next(_line) : next;

    private int Next(long first)
    {
        int next = ++_length <= TableLimits.RowBytes
            ? text.Read()
            : throw Problem.At(first, $"the row is longer than {TableLimits.RowBytes >> 20} MiB. Check for an unclosed quote.");
        _line += next == '\n' || (next == '\r' && text.Peek() != '\n') ? 1 : 0;
        return next;
    }
}
