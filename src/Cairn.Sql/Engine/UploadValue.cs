using Cairn.Sql.Execution;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Engine;

/// <summary>The SQL that converts a column of a user's Parquet file to the type of a table's column.</summary>
/// <remarks>Invariant: a value is converted as a row-by-row load would convert it, or it is doubtful, or its cast fails.</remarks>
/// <param name="Sql">The converted value.</param>
/// <param name="Doubt">A condition that is true for values that only a row-by-row load can handle.</param>
internal sealed record UploadValue(string Sql, string Doubt = "false")
{
    private const long LargestExactDouble = 1L << 53;
    private const string UtcPattern = @"[12]\d{3}-\d\d-\d\dT([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{1,6})?Z";

    // The years 1 and 9999 are doubtful, because only some timestamp columns accept them.
    private static readonly long FirstTime = TimeText.ToMicroseconds(DateTimeOffset.MinValue.AddYears(1));
    private static readonly long LastTime = TimeText.ToMicroseconds(DateTimeOffset.MaxValue.AddYears(-1));

    /// <param name="value">SQL for the value in the file.</param>
    /// <param name="sqlType">Its type in the file.</param>
    /// <param name="type">The Iceberg type of the table's column.</param>
    /// <exception cref="TableException">Invalid: these types need a row-by-row load.</exception>
    public static UploadValue Convert(string value, string sqlType, string type)
    {
        string cast = $"{value}::{SqlText.Type(type)}";
        string? own = SqlTypes.Find(sqlType);
        return (own, type) switch
        {
            // A row-by-row load unwraps a JSON string and a JSON null.
            _ when sqlType is "JSON" or "VARIANT" => throw Unsupported(),
            (_, "timestamp" or "timestamptz") when sqlType == "TIMESTAMP_NS" =>
                ConvertTime(CutNanoseconds(value), type),
            ("date" or "timestamp" or "timestamptz", "timestamp" or "timestamptz") => ConvertTime(value, type),
            ("string", "timestamp" or "timestamptz") =>
                new(ConvertTime($"{value}::TIMESTAMP", type).Sql, $"NOT regexp_full_match({value}, '{UtcPattern}')"),
            ("date", "date") => new(value, $"{value} NOT BETWEEN DATE '0001-01-01' AND DATE '9999-12-31'"),
            _ when own == type => new(cast),
            ("int" or "long", "int" or "long") => new(cast),
            ("int" or "long" or "boolean" or "uuid" or "decimal(20, 0)", "string") => new(cast),
            ("int" or "long" or "decimal(20, 0)", "double") => new(cast, $"abs({cast}) >= {LargestExactDouble}"),
            ("double", "int" or "long") => new(cast, $"{value} <> trunc({value}) OR abs({value}) >= {LargestExactDouble}"),
            ("float", "double") => new($"{value}::VARCHAR::DOUBLE"),
            ("int" or "long", _) when ColumnTypes.FindDecimal(type) is not null => new(cast),
            (not null, _) when ColumnTypes.FindDecimal(own)?.Scale <= ColumnTypes.FindDecimal(type)?.Scale => new(cast),
            (null, "string") when ResultWriter.Choose(sqlType, value) is (CellKind.Json or CellKind.Text, var text) => new(text),
            _ => throw Unsupported(),
        };

        TableException Unsupported() => TableException.Invalid($"A column of type {sqlType} cannot be copied to the type {type}.");
    }

    /// <summary>A cast would move a time before 1970 to the next microsecond, whereas its text is cut off.</summary>
    private static string CutNanoseconds(string value) =>
        $"({value}::TIMESTAMP - to_microseconds(({value}::TIMESTAMP::TIMESTAMP_NS > {value})::BIGINT))";

    private static UploadValue ConvertTime(string value, string type) => new(
        $"make_{type}(epoch_us({value}))",
        $"NOT isfinite({value}) OR epoch_us({value}) NOT BETWEEN {FirstTime} AND {LastTime}");
}
