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
            "ubigint" => "decimal(20, 0)",

            // Iceberg has no nanoseconds, and only a declared column can have a time of day.
            "timestamp_ns" or "time" or "time without time zone" => null,
            _ when TextWithLength().IsMatch(name) => "string",
            _ => PostgresType.FindNamed(name)?.Stored ?? ColumnTypes.Find(name),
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
