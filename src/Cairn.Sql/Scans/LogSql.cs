using System.Text;
using Cairn.Tables.Engine;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Scans;

/// <summary>Hands rows of the log to a worker: as a file of JSON lines, and the SELECT that gives them their types.</summary>
internal static class LogSql
{
    /// <summary>The number that the caller has given a row's log object.</summary>
    public const string Object = "\"cairn.object\"";

    /// <summary>With unique ids: when the object was written, and the row's place in it.</summary>
    public const string Written = "\"cairn.written\"";

    public const string Line = "\"cairn.line\"";

    /// <summary>With unique ids: it is null unless the row is a deletion.</summary>
    public const string Deleted = $"\"{RowShape.DeletedField}\"";

    /// <summary>For rows that are read once, and need no number of their object.</summary>
    public static string Write(string path, TableScan scan)
    {
        if (scan.HasUniqueIds)
        {
            return Write(path, scan, scan.Log.Select(rows => (rows, 0)));
        }

        RowShape shape = new(scan.Columns);
        using FileStream file = Create(path);
        foreach (LogObject rows in scan.Log)
        {
            rows.WriteTo(file, shape);
        }

        return Select(path, scan, []);
    }

    public static string Write(string path, TableScan scan, IEnumerable<(LogObject Rows, int Number)> objects)
    {
        RowShape shape = new(scan.Columns);
        using (FileStream file = Create(path))
        {
            foreach ((LogObject rows, int number) in objects)
            {
                byte[] start = Encoding.UTF8.GetBytes($"{{{Object}:{number},");
                int line = 0;
                rows.ForEachRow(shape, row =>
                {
                    file.Write(start);
                    file.Write(scan.HasUniqueIds ? Encoding.UTF8.GetBytes($"{Written}:{rows.Written},{Line}:{line++},") : []);
                    file.Write(row.Span[1..]);
                    file.WriteByte((byte)'\n');
                });
            }
        }

        return Select(path, scan, scan.HasUniqueIds ? [Object, Written, Line, Deleted] : [Object]);
    }

    // A larger buffer would lie on the heap of large objects, where each flush would leave one until a full collection.
    private static FileStream Create(string path) => new(path, FileMode.Create, FileAccess.Write, FileShare.Read, 64 << 10);

    private static string Select(string path, TableScan scan, string[] numbers)
    {
        IEnumerable<Column> written = scan.Log is [{ HasFieldIds: true }, ..]
            ? scan.Columns.Select(column => column with { Name = $"{column.Id}" })
            : scan.Columns;
        IEnumerable<string> names = scan.Columns.Select(column => SqlText.Name(column.Name)).Concat(numbers);
        (string Name, string Read, string Value)[] columns =
            [.. written.Select(Convert), .. numbers.Select(name => (name, "BIGINT", name))];
        return $"SELECT {SqlText.List(columns.Zip(names, (column, name) => $"{column.Value} AS {name}"))} "
            + $"FROM read_json({SqlText.Text(path)}, "
            + "format = 'newline_delimited', records = true, auto_detect = false, hive_partitioning = false, "
            + $"columns = {{{SqlText.List(columns.Select(column => $"{column.Name}: '{column.Read}'"))}}})";
    }

    /// <summary>The counterpart of the conversion that RowShape applies.</summary>
    private static (string Name, string Read, string Value) Convert(Column column)
    {
        string name = SqlText.Name(column.Name), type = SqlText.Type(column.Type);
        if (ColumnTypes.FindElement(column.Type) is { } element)
        {
            (string item, string read, string value) = Convert(column with { Name = "cairn.item", Type = element });
            return (name, $"{read}[]", $"list_transform({name}, lambda {item}: {value})");
        }

        return column.Type switch
        {
            "boolean" or "int" or "long" or "float" or "double" or "string" => (name, type, name),
            "timestamptz" => (name, "BIGINT", $"make_timestamptz({name})"),
            "timestamp" => (name, "BIGINT", $"make_timestamp({name})"),
            "date" => (name, "INTEGER", $"DATE '1970-01-01' + {name}"),
            "binary" => (name, "VARCHAR", $"from_base64({name})"),
            _ => (name, "VARCHAR", $"{name}::{type}"),
        };
    }
}
