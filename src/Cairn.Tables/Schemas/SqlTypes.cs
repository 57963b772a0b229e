using System.Text.RegularExpressions;
using static System.Globalization.CultureInfo;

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

    /// <summary>Returns the narrowest decimal type that holds the number exactly, or null if there is none.</summary>
    public static string? FindForNumber(string text)
    {
        Match number = Number().Match(text.Trim());
        int exponent = number.Groups["exponent"].Success ? int.Parse(number.Groups["exponent"].ValueSpan, InvariantCulture) : 0;
        int scale = Math.Max(0, number.Groups["fraction"].Length - exponent);
        int precision = Math.Max(1, scale + Math.Max(0, number.Groups["whole"].Length + exponent));
        return number.Success && precision <= ColumnTypes.MaxPrecision ? $"DECIMAL({precision}, {scale})" : null;
    }

    [GeneratedRegex(@"^[-+]?(?=\.?[0-9])(?>0*)(?<whole>[0-9]*)(\.(?<fraction>[0-9]*))?([eE](?<exponent>[-+]?[0-9]{1,3}))?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"^(varchar|character varying)\( ?[1-9][0-9]* ?\)\z")]
    private static partial Regex TextWithLength();
}
