using System.Runtime.InteropServices;
using System.Text;
using Cairn.Sql.Dialect;
using Cairn.Sql.Dialect.Values;
using Cairn.Tables;
using Cairn.Tables.Engine;
using DuckDB.NET.Data;
using DuckDB.NET.Native;

namespace Cairn.Sql.Execution;

/// <summary>
/// Lets DuckDB call <see cref="OwnFunctions"/> and <see cref="NumberFunctions"/>, one vector of rows at a time.
/// </summary>
/// <remarks>
/// Invariants: the first argument of a call is a constant that names the function. DuckDB flattens the other arguments.
/// Failure: no exception may reach DuckDB's threads, so each one becomes the error of the statement.
/// See: DuckDB's C API, "Scalar Functions" and "Vectors".
/// </remarks>
internal static unsafe partial class FunctionHost
{
    private const string Library = "duckdb";

    // The layout of duckdb_string_t: a length, and then either the bytes or four of them and a pointer.
    private const int StringBytes = 16;
    private const int MaxInlineBytes = 12;

    public static void Register(DuckDBConnection connection)
    {
        Register(connection, OwnCalls.TextFunction, DuckDBType.Varchar, &CallForTexts);
        Register(connection, OwnCalls.DoubleFunction, DuckDBType.Double, &CallForDoubles);
        Register(connection, OwnCalls.IntegerFunction, DuckDBType.BigInt, &CallForIntegers);
    }

    private static void Register(
        DuckDBConnection connection, string name, DuckDBType type, delegate* unmanaged<nint, nint, nint, void> callback)
    {
        nint text = duckdb_create_logical_type((int)DuckDBType.Varchar);
        nint value = duckdb_create_logical_type((int)type);
        foreach (bool isOrdered in (bool[])[false, true])
        {
            nint function = duckdb_create_scalar_function();
            duckdb_scalar_function_set_name(function, isOrdered ? name + OwnCalls.OrderedSuffix : name);
            duckdb_scalar_function_add_parameter(function, text);
            duckdb_scalar_function_set_varargs(function, value);
            duckdb_scalar_function_set_return_type(function, value);
            duckdb_scalar_function_set_special_handling(function);
            duckdb_scalar_function_set_function(function, callback);
            if (isOrdered)
            {
                duckdb_scalar_function_set_volatile(function);
            }

            int state = duckdb_register_scalar_function(connection.NativeConnection, function);
            duckdb_destroy_scalar_function(ref function);
            if (state != 0)
            {
                throw new InvalidOperationException($"DuckDB refused to register the function {name}.");
            }
        }

        duckdb_destroy_logical_type(ref text);
        duckdb_destroy_logical_type(ref value);
    }

    [UnmanagedCallersOnly]
    private static void CallForTexts(nint call, nint chunk, nint output) => Guard(call, chunk, (name, rowCount) =>
    {
        Func<string?[], string?> function = OwnFunctions.Find(name);
        Vector[] arguments = [.. Enumerable.Range(1, (int)duckdb_data_chunk_get_column_count(chunk) - 1)
            .Select(index => new Vector(duckdb_data_chunk_get_vector(chunk, index)))];
        string?[] values = new string?[arguments.Length];
        for (int row = 0; row < rowCount; row++)
        {
            for (int index = 0; index < values.Length; index++)
            {
                values[index] = arguments[index].IsValid(row) ? arguments[index].ReadText(row) : null;
            }

            if (function(values) is { } result)
            {
                byte[] bytes = Encoding.UTF8.GetBytes(result + '\0');
                duckdb_vector_assign_string_element_len(output, row, bytes, bytes.Length - 1);
            }
            else
            {
                SetNull(output, row);
            }
        }
    });

    [UnmanagedCallersOnly]
    private static void CallForDoubles(nint call, nint chunk, nint output) => Guard(call, chunk, (name, rowCount) =>
    {
        if (name.StartsWith(ParquetCopy.WatchFunction, StringComparison.Ordinal))
        {
            WatchZeros(name, chunk, output, rowCount);
        }
        else
        {
            Apply(NumberFunctions.FindForDoubles(name), chunk, output, rowCount);
        }
    });

    [UnmanagedCallersOnly]
    private static void CallForIntegers(nint call, nint chunk, nint output) =>
        Guard(call, chunk, (name, rowCount) => Apply(NumberFunctions.FindForIntegers(name), chunk, output, rowCount));

    private static void Apply<T>(Func<T, T, T> function, nint chunk, nint output, int rowCount)
        where T : unmanaged
    {
        Vector left = new(duckdb_data_chunk_get_vector(chunk, 1));
        Vector right = new(duckdb_data_chunk_get_vector(chunk, duckdb_data_chunk_get_column_count(chunk) - 1));
        T* results = (T*)duckdb_vector_get_data(output);
        for (int row = 0; row < rowCount; row++)
        {
            if (left.IsValid(row) && right.IsValid(row))
            {
                results[row] = function(left.Read<T>(row), right.Read<T>(row));
            }
            else
            {
                SetNull(output, row);
            }
        }
    }

    /// <summary>Reports the arguments that have a negative zero, and returns the first argument.</summary>
    private static void WatchZeros(string name, nint chunk, nint output, int rowCount)
    {
        long negativeZero = BitConverter.DoubleToInt64Bits(double.NegativeZero);
        foreach ((int index, string column) in name[ParquetCopy.WatchFunction.Length..].Split(',').Index())
        {
            Vector values = new(duckdb_data_chunk_get_vector(chunk, 1 + index));
            for (int row = 0; row < rowCount; row++)
            {
                if (values.Read<long>(row) == negativeZero && values.IsValid(row))
                {
                    ParquetCopy.NoteZero(column);
                    break;
                }
            }
        }

        Vector first = new(duckdb_data_chunk_get_vector(chunk, 1));
        double* results = (double*)duckdb_vector_get_data(output);
        for (int row = 0; row < rowCount; row++)
        {
            results[row] = first.Read<double>(row);
            if (!first.IsValid(row))
            {
                SetNull(output, row);
            }
        }
    }

    private static void Guard(nint call, nint chunk, Action<string, int> compute)
    {
        try
        {
            int rowCount = (int)duckdb_data_chunk_get_size(chunk);
            Vector names = new(duckdb_data_chunk_get_vector(chunk, 0));
            if (rowCount > 0)
            {
                bool isWellFormed = names.IsValid(0) && duckdb_data_chunk_get_column_count(chunk) > 1;
                compute(isWellFormed ? names.ReadText(0) : "", rowCount);
            }
        }
        catch (Exception failure)
        {
            SqlCondition condition = failure switch
            {
                TableException known => known.Condition,
                OverflowException => SqlCondition.NumericOutOfRange,
                OutOfMemoryException => SqlCondition.OutOfMemory,
                _ => SqlCondition.DataException,
            };
            duckdb_scalar_function_set_error(call, SqlFailure.Encode(condition, failure.Message));
        }
    }

    private static void SetNull(nint vector, int row)
    {
        duckdb_vector_ensure_validity_writable(vector);
        duckdb_vector_get_validity(vector)[row >> 6] &= ~(1UL << row);
    }

    [LibraryImport(Library)]
    private static partial nint duckdb_create_logical_type(int type);

    [LibraryImport(Library)]
    private static partial void duckdb_destroy_logical_type(ref nint type);

    [LibraryImport(Library)]
    private static partial nint duckdb_create_scalar_function();

    [LibraryImport(Library)]
    private static partial void duckdb_destroy_scalar_function(ref nint function);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial void duckdb_scalar_function_set_name(nint function, string name);

    [LibraryImport(Library)]
    private static partial void duckdb_scalar_function_add_parameter(nint function, nint type);

    [LibraryImport(Library)]
    private static partial void duckdb_scalar_function_set_varargs(nint function, nint type);

    [LibraryImport(Library)]
    private static partial void duckdb_scalar_function_set_return_type(nint function, nint type);

    [LibraryImport(Library)]
    private static partial void duckdb_scalar_function_set_special_handling(nint function);

    [LibraryImport(Library)]
    private static partial void duckdb_scalar_function_set_volatile(nint function);

    [LibraryImport(Library)]
    private static partial void duckdb_scalar_function_set_function(
        nint function, delegate* unmanaged<nint, nint, nint, void> callback);

    [LibraryImport(Library)]
    private static partial int duckdb_register_scalar_function(SafeHandle connection, nint function);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial void duckdb_scalar_function_set_error(nint call, string message);

    [LibraryImport(Library)]
    private static partial long duckdb_data_chunk_get_size(nint chunk);

    [LibraryImport(Library)]
    private static partial long duckdb_data_chunk_get_column_count(nint chunk);

    [LibraryImport(Library)]
    private static partial nint duckdb_data_chunk_get_vector(nint chunk, long index);

    [LibraryImport(Library)]
    private static partial byte* duckdb_vector_get_data(nint vector);

    [LibraryImport(Library)]
    private static partial ulong* duckdb_vector_get_validity(nint vector);

    [LibraryImport(Library)]
    private static partial void duckdb_vector_ensure_validity_writable(nint vector);

    [LibraryImport(Library)]
    private static partial void duckdb_vector_assign_string_element_len(
        nint vector, long row, byte[] text, long length);

    private readonly struct Vector(nint handle)
    {
        private readonly byte* _values = duckdb_vector_get_data(handle);
        private readonly ulong* _validity = duckdb_vector_get_validity(handle);

        public bool IsValid(int row) => _validity is null || (_validity[row >> 6] & (1UL << row)) != 0;

        public T Read<T>(int row)
            where T : unmanaged => ((T*)_values)[row];

        public string ReadText(int row)
        {
            byte* cell = _values + (row * StringBytes);
            int length = *(int*)cell;
            return Encoding.UTF8.GetString(length <= MaxInlineBytes ? cell + sizeof(int) : *(byte**)(cell + 8), length);
        }
    }
}
