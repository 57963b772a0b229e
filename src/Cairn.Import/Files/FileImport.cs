using Cairn.Import.Grids;
using Cairn.Import.Json;
using Cairn.Import.Text;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Service;
using Cairn.Tables.Writing;

namespace Cairn.Import.Files;

/// <summary>Loads a user's file into a table: CSV, TSV, JSON, JSON lines, Excel or Parquet, told apart by their content.</summary>
/// <remarks>
/// Invariant: nothing is misread in silence. Where a file can be read in two ways, it is refused with the line, the value and the
/// option that decides. What was assumed or left out is in the notes.
/// </remarks>
public sealed class FileImport(TableService tables, ISqlEngine engine)
{
    private const int BufferBytes = 64 << 10;
    private const int NamedMisfits = 3;

    /// <summary>Whether the rest of a file with this start can be read as it arrives: JSON in UTF-8 needs only one pass.</summary>
    /// <remarks>A load into a table with unique ids fails if anybody commits meanwhile, so it must not wait for a network.</remarks>
    public async Task<bool> CanStreamAsync(string table, Stream start, ImportOptions options, CancellationToken cancellationToken) =>
        FindJson(start, options) is not null && await FindAsync(table, cancellationToken) is not { Settings.HasUniqueIds: true };

    /// <param name="table">It is made if it does not exist.</param>
    /// <param name="file">A temporary file of the engine.</param>
    /// <param name="rest">What follows the file, if CanStreamAsync has agreed; otherwise null.</param>
    /// <param name="options">What the user has said.</param>
    /// <param name="cancellationToken">The rows may or may not be loaded.</param>
    public async Task<ImportReport> LoadAsync(
        string table, FileStream file, Stream? rest, ImportOptions options, CancellationToken cancellationToken)
    {
        List<string> notes = [];
        TableDescription? target = await FindAsync(table, cancellationToken);
        KeyValuePair<string, string>[] known = ListTypes(target);
        options = target is { IsExact: true } ? options.ForExactTable() : options;
        KeyNames names = await tables.Loads.ReadNamesAsync(table, cancellationToken);
        options = options with { TableTypes = known.ToDictionary(), Names = names };
        LoadReceipt receipt;
        if (await FindParquetAsync(file, cancellationToken) is { } parquet)
        {
            receipt = await LoadParquetAsync(table, parquet, options, notes, cancellationToken);
        }
        else
        {
            ImportedRows rows = rest is null
                ? Read(new BufferedStream(file, BufferBytes), options, notes, cancellationToken)
                : JsonRows.Read(FindJson(file, options)!.OpenUtf8(), options, notes, rest: rest);
            await tables.Loads.RecordNamesAsync(table, names, rows.Columns, cancellationToken);
            receipt = await LoadRowsAsync(table, rows, cancellationToken);
        }

        TableDescription? loaded = await FindAsync(table, cancellationToken);
        string[] added = [.. ListTypes(loaded).Except(known).Select(type => $"{type.Key} {type.Value}")];
        notes.AddRange(added.Length > 0 && loaded!.Settings.WarnOfColumns(loaded.Columns.Count) is { } warning ? [warning] : []);
        notes.InsertRange(0, added.Length > 0 ? [$"New columns: {string.Join(", ", added)}."] : []);
        return Report(receipt, notes);
    }

    /// <summary>Shows what a new table would get from a file. Only the first rows of a Parquet file are checked.</summary>
    public async Task<(LoadPreview Preview, ImportReport Report)> PreviewAsync(
        FileStream file, ImportOptions options, CancellationToken cancellationToken)
    {
        List<string> notes = [];
        ParquetUpload? parquet = await FindParquetAsync(file, cancellationToken);
        ParquetImport? import = parquet is null ? null : new(parquet, options, notes);
        using QueryOutput? lines =
            import is null ? null : await engine.ReadParquetAsync(import.Readable, LoadPreview.ShownRows, cancellationToken);
        ImportedRows imported = import?.Read(lines!) ?? Read(new BufferedStream(file, BufferBytes), options, notes, cancellationToken);
        (LoadPreview preview, LoadReceipt receipt) =
            await imported.PassToAsync(rows => tables.Loads.PreviewAsync(imported.Columns, rows, cancellationToken), cancellationToken);
        return (preview, Report(receipt with { Rows = parquet?.Rows ?? receipt.Rows }, notes));
    }

    /// <summary>Reads every format but Parquet.</summary>
    internal static ImportedRows Read(Stream file, ImportOptions options, List<string> notes, CancellationToken cancellationToken)
    {
        if (StartsWith(file, "PK\u0003\u0004"u8) || StartsWith(file, [0xD0, 0xCF, 0x11, 0xE0]))
        {
            return GridRows.Read(SheetGrid.Open(file, options, cancellationToken), options, notes, cancellationToken);
        }

        if (StartsWith(file, [0x1F, 0x8B]))
        {
            throw TableException.Invalid("The file is compressed with gzip. Decompress it first.");
        }

        TextFile text = TextFile.Open(file, options.Encoding, notes);
        return options.Separator is null && JsonRows.IsJson(text)
            ? JsonRows.Read(text.OpenUtf8(), options, notes)
            : GridRows.Read(CsvGrid.Open(text, options.Separator), options, notes, cancellationToken);
    }

    private static TextFile? FindJson(Stream start, ImportOptions options) =>
        options.Separator is null && TextFile.FindUtf8(start, options.Encoding) is { } text && JsonRows.IsJson(text) ? text : null;

    private static bool StartsWith(Stream file, ReadOnlySpan<byte> magic)
    {
        byte[] start = new byte[magic.Length];
        file.Position = 0;
        file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        file.Position = 0;
        return magic.SequenceEqual(start);
    }

    private static ImportReport Report(LoadReceipt receipt, List<string> notes)
    {
        notes.AddRange(receipt.Notes);
        notes.AddRange(receipt.Misfits.Take(NamedMisfits).Select(misfit => $"Row {misfit.Index + 1}: {misfit.Message}"));
        if (receipt.MisfitRows > NamedMisfits)
        {
            notes.Add($"{receipt.MisfitRows} rows have a value in the column {FixedColumns.Rest}, "
                + "which holds values that do not fit the table's columns.");
        }

        return new ImportReport(receipt.Rows, notes);
    }

    private async Task<ParquetUpload?> FindParquetAsync(FileStream file, CancellationToken cancellationToken) =>
        StartsWith(file, "PAR1"u8) ? await engine.DescribeParquetAsync(file.Name, cancellationToken) : null;

    private async Task<LoadReceipt> LoadParquetAsync(
        string table, ParquetUpload file, ImportOptions options, List<string> notes, CancellationToken cancellationToken)
    {
        ParquetImport import = new(file, options, notes);
        await tables.Loads.RecordNamesAsync(table, options.Names!, import.Declared, cancellationToken);
        if (await import.TryCopyAsync(tables.Loads, table, cancellationToken) is { } copied)
        {
            return copied;
        }

        using QueryOutput lines = await engine.ReadParquetAsync(import.Readable, file.Rows, cancellationToken);
        return await LoadRowsAsync(table, import.Read(lines), cancellationToken);
    }

    private Task<LoadReceipt> LoadRowsAsync(string table, ImportedRows imported, CancellationToken cancellationToken) =>
        imported.PassToAsync(rows => tables.Loads.LoadAsync(table, imported.Columns, rows, cancellationToken), cancellationToken);

    /// <summary>For an exact table, times of day and lists are read as text, which the table converts.</summary>
    private static KeyValuePair<string, string>[] ListTypes(TableDescription? table) =>
        [.. (table?.Columns ?? [])
            .Where(column =>
                table!.IsExact || (!FixedColumns.IsReserved(column.Name) && ColumnTypes.Find(column.Type) is not null))
            .Select(column => ColumnTypes.Find(column.Type) is null ? column with { Type = "string" } : column)
            .OrderBy(column => ColumnName.Clean(column.Name) != column.Name)
            .Select(column => KeyValuePair.Create(ColumnName.Clean(column.Name), column.Type)).DistinctBy(pair => pair.Key)];

    private async Task<TableDescription?> FindAsync(string table, CancellationToken cancellationToken)
    {
        try
        {
            return await tables.Definitions.DescribeAsync(table, cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.NotFound)
        {
            return null;
        }
    }
}
