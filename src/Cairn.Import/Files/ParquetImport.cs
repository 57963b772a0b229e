using Cairn.Import.Json;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.Tables.Writing;

namespace Cairn.Import.Files;

/// <summary>Applies the options of an import to a Parquet file. Its columns keep their types.</summary>
/// <remarks>
/// Purpose: a worker copies most files column by column. The remaining files are read row by row as JSON, which reports the first bad
/// row and moves values that do not fit to the column _rest.
/// </remarks>
internal sealed class ParquetImport(ParquetUpload file, ImportOptions options, List<string> notes)
{
    private readonly ResultColumn[] _cleaned = [.. file.Columns.Zip(
        options.NameColumns(file.Titles), (column, name) => column with { Name = name })];

    public ColumnDeclaration[] Declared => [.. _cleaned.Zip(file.Titles)
        .Where(each => each.First.Name != options.IdColumn && each.First.Name != options.TimestampColumn)
        .Select(each => new ColumnDeclaration(each.First.Name, FindWantedType(each.First.Name, each.Second) ?? TypeOf(each.First.Type)))];

    /// <summary>The file with the names that its rows must have as JSON lines.</summary>
    public ParquetUpload Readable => file with { Columns = _cleaned };

    /// <summary>Returns null, and loads no rows, if the file has to be read row by row.</summary>
    public async Task<LoadReceipt?> TryCopyAsync(TableLoads loads, string table, CancellationToken cancellationToken)
    {
        ResultColumn[] named = [.. _cleaned.Select(column => column with { Name = NameInTable(column.Name) })];
        string? timeType = FindType(options.TimestampColumn);
        bool needsZone = timeType is "timestamp" or "date" && options.TimeZone is not null;

        // A row in the form of the API has its columns inside its only member, payload.
        bool mayBeWrapped = Declared is [{ Name: "payload" }] && _cleaned.First(column => column.Name == "payload").Type != "VARCHAR";
        if (file.Rows == 0 || needsZone || mayBeWrapped
            || options.FindMissingColumn(file.Titles.Select(ColumnName.Clean)) is not null
            || await loads.TryCopyAsync(table, Declared, file with { Columns = named }, cancellationToken) is not { } receipt)
        {
            return null;
        }

        NoteConversions();
        if (timeType == "timestamp")
        {
            notes.Add(ImportOptions.UtcNote);
        }

        return receipt;
    }

    /// <param name="lines">The rows of <see cref="Readable"/> as JSON lines.</param>
    public ImportedRows Read(QueryOutput lines)
    {
        if (lines.IsCut)
        {
            throw TableException.Invalid($"The file's rows exceed {lines.Content.Length >> 30} GiB as text. Split the file.");
        }

        NoteConversions();
        IEnumerable<string> renamed = file.Titles.Select(ColumnName.Clean).Except(_cleaned.Select(column => column.Name));
        ImportOptions typed = options with
        {
            Types = options.Types.ExceptBy(renamed, type => type.Key).ToDictionary(),
            TableTypes = Declared.ToDictionary(column => column.Name, column => column.Type),
        };
        Func<string, bool> isText =
            _cleaned.Where(column => column.Type == "VARCHAR").Select(column => column.Name).ToHashSet().Contains;
        ImportedRows read = JsonRows.Read(lines.Content, typed, notes, mayBeWrapped: false);

        // A row without members is the content of the column payload, whose keys have not been resolved.
        return new(Declared, read.Rows.Select(item =>
            (item.Line, item.Row with { IsText = isText, HasColumnNames = item.Row.Members is not null })));
    }

    /// <summary>Lists, structures and whatever else has no counterpart become text.</summary>
    private static string TypeOf(string type) => type == "TIMESTAMP_NS" ? "timestamp" : SqlTypes.Find(type) ?? "string";

    private string? FindType(string name) =>
        _cleaned.Where(column => column.Name == name).Select(column => TypeOf(column.Type)).FirstOrDefault();

    /// <summary>The option types can name a reserved title, whose column has a number.</summary>
    private string? FindWantedType(string name, string title) => options.FindType(name)
        ?? (FixedColumns.IsReserved(ColumnName.Clean(title)) ? options.Types.GetValueOrDefault(ColumnName.Clean(title)) : null);

    private string NameInTable(string name) =>
        name == options.IdColumn ? FixedColumns.Id.Name : name == options.TimestampColumn ? FixedColumns.Timestamp.Name : name;

    private void NoteConversions()
    {
        if (FindType(options.IdColumn) is "int" or "long")
        {
            notes.Add(ImportOptions.DescribeNumericIds(options.IdColumn));
        }

        foreach ((int index, (string name, string sqlType)) in _cleaned.Index())
        {
            string own = TypeOf(sqlType);
            string type = name == options.IdColumn ? "string" : options.FindType(name) ?? own;
            if (file.CutColumns.Contains(index) || (sqlType == "TIMESTAMP_NS" && type is "timestamp" or "timestamptz"))
            {
                notes.Add(PrecisionNotes.DescribeCutTimes(name));
            }

            if ((own, type) is ("binary", "string") or ("string", "binary"))
            {
                notes.Add($"In the column {name}, values were converted between bytes and text as Base64.");
            }
        }
    }
}
