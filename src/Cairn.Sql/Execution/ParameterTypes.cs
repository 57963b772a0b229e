using System.Runtime.InteropServices;
using System.Text.Json;
using DuckDB.NET.Data;
using DuckDB.NET.Native;

namespace Cairn.Sql.Execution;

/// <summary>Finds the types that DuckDB infers for the parameters of a statement.</summary>
internal static partial class ParameterTypes
{
    /// <summary>A type is null if the statement does not determine it. An invalid statement has no parameters.</summary>
    public static string?[] Read(DuckDBConnection connection, string sql)
    {
        DuckDBState state = NativeMethods.PreparedStatements.DuckDBPrepare(connection.NativeConnection, sql, out var prepared);
        using (prepared)
        {
            int count = state == DuckDBState.Success ? (int)NativeMethods.PreparedStatements.DuckDBParams(prepared) : 0;
            return [.. Enumerable.Range(1, count).Select(number => ReadType(prepared, number))];
        }
    }

    /// <summary>Returns a value that stands in for a parameter while the columns of the result are determined.</summary>
    /// <remarks>NULL is a poor substitute, because DuckDB replaces many expressions that contain it with a NULL of no type.</remarks>
    public static JsonElement SampleOf(string? type) => JsonSerializer.SerializeToElement<object>(type switch
    {
        null or "VARCHAR" or "BLOB" or "JSON" => "1",
        "BOOLEAN" => true,
        "DATE" or "TIMESTAMP" or "TIMESTAMP WITH TIME ZONE" => "2000-01-01",
        "TIME" or "INTERVAL" => "01:00:00",
        "UUID" => Guid.Empty,
        _ => 1,
    });

    /// <summary>JSON is the only VARCHAR with an alias.</summary>
    private static string? ReadType(SafeHandle prepared, int number)
    {
        string? name = NameOf((DuckDBType)duckdb_param_type(prepared, number));
        if (name != "VARCHAR")
        {
            return name;
        }

        nint type = duckdb_param_logical_type(prepared, number);
        nint alias = duckdb_logical_type_get_alias(type);
        duckdb_free(alias);
        duckdb_destroy_logical_type(ref type);
        return alias == 0 ? name : "JSON";
    }

    private static string? NameOf(DuckDBType type) => type switch
    {
        DuckDBType.Boolean or DuckDBType.TinyInt or DuckDBType.SmallInt or DuckDBType.Integer or DuckDBType.BigInt or DuckDBType.HugeInt
            or DuckDBType.Float or DuckDBType.Double or DuckDBType.Decimal or DuckDBType.Varchar or DuckDBType.Blob or DuckDBType.Uuid
            or DuckDBType.Date or DuckDBType.Time or DuckDBType.Timestamp or DuckDBType.Interval => type.ToString().ToUpperInvariant(),
        DuckDBType.TimestampTz => "TIMESTAMP WITH TIME ZONE",
        _ => null,
    };

    [LibraryImport("duckdb")]
    private static partial int duckdb_param_type(SafeHandle prepared, long number);

    [LibraryImport("duckdb")]
    private static partial nint duckdb_param_logical_type(SafeHandle prepared, long number);

    [LibraryImport("duckdb")]
    private static partial nint duckdb_logical_type_get_alias(nint type);

    [LibraryImport("duckdb")]
    private static partial void duckdb_destroy_logical_type(ref nint type);

    [LibraryImport("duckdb")]
    private static partial void duckdb_free(nint memory);
}
