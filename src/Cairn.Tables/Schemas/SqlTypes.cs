using System.Text.RegularExpressions;

namespace Cairn.Tables.Schemas;

/// <summary>Maps the type names of SQL to the types that Cairn stores.</summary>
public static partial class SqlTypes
{
    /// <summary>Returns an Iceberg type that stores the values of the SQL type without rounding, or null if there is none.</summary>
    public static string? Find(string type)
    {
        string name = string.Join(' ', type.ToLowerInvariant().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .Replace(" (", "(", StringComparison.Ordinal)
            .Replace("numeric", "decimal", StringComparison.Ordinal);
        return name switch
        {
            "tinyint" or "smallint" or "utinyint" or "usmallint" or "int2" or "int4" => "int",
            "uinteger" or "int8" => "long",
            "ubigint" => "decimal(20, 0)",
            "real" or "float4" => "float",
            "double precision" or "float8" => "double",
            "character varying" => "string",
            _ when TextWithLength().IsMatch(name) => "string",
            "timestamp with time zone" => "timestamptz",
            "timestamp without time zone" or "datetime" or "timestamp_s" or "timestamp_ms" => "timestamp",
            "blob" or "bytea" or "varbinary" => "binary",
            _ => ColumnTypes.Find(name),
        };
    }

    internal static string? FindForResult(string type) => Find(NarrowResult(type));

    /// <summary>
    /// Replaces HUGEINT, the type of a sum of integers. Storing one of its few values with 39 digits fails.
    /// </summary>
    internal static string NarrowResult(string type) => type is "HUGEINT" or "UHUGEINT" ? "decimal(38, 0)" : type;

    [GeneratedRegex(@"^(varchar|character varying)\( ?[1-9][0-9]* ?\)\z")]
    private static partial Regex TextWithLength();
}
