using System.Globalization;
using System.IO.Compression;
using System.Text;
using Cairn.Tables;
using ExcelDataReader;

namespace Cairn.Import.Grids;

/// <summary>The rows of one sheet of an Excel workbook, old or new.</summary>
internal static class SheetGrid
{
    // The library holds all texts of a workbook in memory.
    private const long MaxUnpackedBytes = 1L << 30;
    private const long MaxCells = 100_000_000;

    public static Grid Open(Stream file, ImportOptions options, CancellationToken cancellationToken)
    {
        Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);
        List<string> sheets = Guard(() =>
        {
            CheckSize(file);
            using IExcelDataReader book = OpenBook(file);
            List<string> names = [];
            do
            {
                names.AddRange(book.FieldCount > 0 ? [book.Name] : []);
            }
            while (book.NextResult());
            return names;
        });
        string sheet = options.Sheet ?? (sheets is [var only] ? only : "");
        return sheets.Contains(sheet)
            ? new Grid(Read(file, sheet, cancellationToken), HasFixedWidth: false, PrefersPoint: false)
            : throw TableException.Invalid(sheets.Count == 0
                ? "The workbook has no cells."
                : $"The workbook has the sheets {string.Join(", ", sheets.Select(Problem.Show))}. Select one with the option sheet.");
    }

    private static void CheckSize(Stream file)
    {
        using ZipArchive? zip = file.ReadByte() == 'P' ? new ZipArchive(file, ZipArchiveMode.Read, leaveOpen: true) : null;
        if ((zip?.Entries.Sum(entry => entry.Length) ?? file.Length) > MaxUnpackedBytes)
        {
            throw TableException.Invalid($"The workbook is larger than {MaxUnpackedBytes >> 30} GiB when unpacked. Save the sheet as CSV.");
        }
    }

    private static IExcelDataReader OpenBook(Stream file)
    {
        file.Position = 0;
        return ExcelReaderFactory.CreateReader(file, new ExcelReaderConfiguration { LeaveOpen = true });
    }

    private static IEnumerable<GridRow> Read(Stream file, string sheet, CancellationToken cancellationToken)
    {
        using IExcelDataReader book = Guard(() => OpenBook(file));
        while (book.Name != sheet)
        {
            Guard(book.NextResult);
        }

        if ((long)book.RowCount * book.FieldCount > MaxCells)
        {
            throw TableException.Invalid(
                $"The sheet spans {book.RowCount} rows and {book.FieldCount} columns. Remove stray cells, or save it as CSV.");
        }

        // Only the first of merged cells has the value, which the rows below would silently lack.
        HashSet<long> merged = [.. book.MergeCells?.Where(range => range.ToRow > range.FromRow).Select(range => range.FromRow + 1L) ?? []];
        for (long line = 1; Guard(book.Read); line++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            yield return merged.Contains(line)
                ? throw Problem.At(line, "cells are merged across rows. Unmerge them and put a value in each row.")
                : new GridRow(line, [.. Enumerable.Range(0, book.FieldCount).Select(column => ReadCell(book, column, line))]);
        }
    }

    private static Cell ReadCell(IExcelDataReader book, int column, long line) => book.GetValue(column) switch
    {
        null when book.GetCellError(column) is { } error && error != CellError.NA =>
            throw Problem.At(line, $"the cell in column {column + 1} contains the error {error}. Fix or clear it."),
        null => new(book.GetCellError(column) is null ? "" : "#N/A"),
        string text => new(text.Trim()),
        bool truth => new(truth ? "true" : "false", CellOrigin.Exact),
        // Excel counts days from 1900, so a time without a date lies just before.
        DateTime { Year: < 1900 } time => new(time.ToString("HH:mm:ss", CultureInfo.InvariantCulture), CellOrigin.Text),
        DateTime time => new(
            time.ToString(time == time.Date ? "yyyy-MM-dd" : "yyyy-MM-dd HH:mm:ss.FFF", CultureInfo.InvariantCulture), CellOrigin.Exact),
        TimeSpan span => new(span.ToString("c", CultureInfo.InvariantCulture), CellOrigin.Text),
        // Excel shows 15 digits; what follows is the noise of binary fractions.
        double number when !double.IsInteger(number) => new(number.ToString("G15", CultureInfo.InvariantCulture), CellOrigin.Exact),
        var other => new(Convert.ToString(other, CultureInfo.InvariantCulture)!, CellOrigin.Exact),
    };

    /// <summary>The library says that a file is damaged with exceptions of all kinds.</summary>
    private static T Guard<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is not (TableException or OutOfMemoryException))
        {
            throw TableException.Invalid($"The file is not a readable Excel workbook ({failure.Message}). Save it as xlsx or CSV.");
        }
    }
}
