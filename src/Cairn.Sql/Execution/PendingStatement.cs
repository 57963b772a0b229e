using System.Diagnostics;
using System.Runtime.InteropServices;
using DuckDB.NET.Data;

namespace Cairn.Sql.Execution;

/// <summary>Runs a statement without a result, and sleeps while other threads of DuckDB have all of its tasks.</summary>
/// <remarks>
/// Purpose: DuckDB's own loop spins then. One thread writes a row group, so the spinning takes a processor from the node for as long.
/// The library for .NET has no binding for these functions. See: DuckDB's C API, "Pending Result Interface".
/// </remarks>
internal static partial class PendingStatement
{
    private const string Library = "duckdb";

    // The values of duckdb_pending_state.
    private const int Ready = 0;
    private const int Failed = 2;
    private const int NoTasks = 3;

    // The size of duckdb_result.
    private const int ResultBytes = 48;

    // A sleep lasts a millisecond, which is as long as all tasks of a small fold take.
    private static readonly TimeSpan Spinning = TimeSpan.FromMilliseconds(5);

    /// <returns>DuckDB's message if the statement has failed; otherwise null.</returns>
    public static string? Run(DuckDBConnection connection, string sql)
    {
        (nint prepared, nint pending) = (0, 0);
        try
        {
            return duckdb_prepare(connection.NativeConnection, sql, out prepared) != 0 ? TextOf(duckdb_prepare_error(prepared))
                : duckdb_pending_prepared(prepared, out pending) != 0 || !Work(pending) ? TextOf(duckdb_pending_error(pending))
                : Finish(pending);
        }
        finally
        {
            duckdb_destroy_pending(ref pending);
            duckdb_destroy_prepare(ref prepared);
        }
    }

    private static bool Work(nint pending)
    {
        long began = Stopwatch.GetTimestamp();
        int state;
        while ((state = duckdb_pending_execute_task(pending)) is not (Ready or Failed))
        {
            if (state == NoTasks && Stopwatch.GetElapsedTime(began) > Spinning)
            {
                Thread.Sleep(1);
            }
        }

        return state == Ready;
    }

    private static string? Finish(nint pending)
    {
        Span<long> result = stackalloc long[ResultBytes / sizeof(long)];
        string? failure = duckdb_execute_pending(pending, result) == 0 ? null : TextOf(duckdb_result_error(result));
        duckdb_destroy_result(result);
        return failure;
    }

    private static string TextOf(nint message) => Marshal.PtrToStringUTF8(message) ?? "DuckDB returned no error message.";

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int duckdb_prepare(SafeHandle connection, string sql, out nint prepared);

    [LibraryImport(Library)]
    private static partial nint duckdb_prepare_error(nint prepared);

    [LibraryImport(Library)]
    private static partial void duckdb_destroy_prepare(ref nint prepared);

    [LibraryImport(Library)]
    private static partial int duckdb_pending_prepared(nint prepared, out nint pending);

    [LibraryImport(Library)]
    private static partial int duckdb_pending_execute_task(nint pending);

    [LibraryImport(Library)]
    private static partial nint duckdb_pending_error(nint pending);

    [LibraryImport(Library)]
    private static partial void duckdb_destroy_pending(ref nint pending);

    [LibraryImport(Library)]
    private static partial int duckdb_execute_pending(nint pending, Span<long> result);

    [LibraryImport(Library)]
    private static partial nint duckdb_result_error(Span<long> result);

    [LibraryImport(Library)]
    private static partial void duckdb_destroy_result(Span<long> result);
}
