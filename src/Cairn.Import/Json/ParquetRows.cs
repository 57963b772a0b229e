using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Import.Json;

/// <summary>The rows of a Parquet file, which a worker has turned into JSON lines. Its columns keep their types.</summary>
internal static class ParquetRows
{
    public static ImportedRows Read(QueryOutput file, ImportOptions options, List<string> notes)
    {
        if (file.IsCut)
        {
            throw TableException.Invalid($"The file's rows exceed {file.Content.Length >> 30} GiB as text. Split the file.");
        }

        if (file.Columns.Any(column => ColumnName.Clean(column.Name) == options.IdColumn && TypeOf(column.Type) is "int" or "long"))
        {
            notes.Add(ImportOptions.DescribeNumericIds(options.IdColumn));
        }

        IEnumerable<ColumnDeclaration> columns =
            from column in file.Columns
            let name = ColumnName.Clean(column.Name)
            where name != options.IdColumn && name != options.TimestampColumn
            select new ColumnDeclaration(name, options.FindType(name) ?? TypeOf(column.Type));
        return JsonRows.Read(file.Content, options, notes, mayBeWrapped: false) with { Columns = [.. columns] };
    }

    /// <summary>Lists, structures and whatever else has no counterpart become text.</summary>
    private static string TypeOf(string type) => type == "TIMESTAMP_NS" ? "timestamp" : SqlTypes.Find(type) ?? "string";
}
