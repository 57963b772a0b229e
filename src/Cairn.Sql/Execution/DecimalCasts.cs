using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Cairn.Tables.Schemas;
using DuckDB.NET.Data;
using DuckDB.NET.Native;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Execution;

/// <summary>Replaces DuckDB's casts between decimals and floating-point numbers, which can change the last digits.</summary>
/// <remarks>
/// Purpose: a literal such as 0.13436424411240122 is a decimal, so these casts decide what a DOUBLE column stores. A decimal becomes
/// the nearest floating-point number. In the other direction, the shortest digits that identify the number are rounded to the scale.
/// Concurrency: DuckDB calls the casts on any of its threads. They have no state, and they must not throw.
/// See: DuckDB's C API, "Cast Functions".
/// </remarks>
internal static unsafe partial class DecimalCasts
{
    private const string Library = "duckdb";

    // The costs of DuckDB's own implicit casts. With others, a call could resolve to another overload.
    private const long DoubleCost = 104;
    private const long FloatCost = 110;
    private const long ExplicitOnly = -1;

    // DuckDB's own cast is exact for a decimal of up to this many digits.
    private const int DoubleDigits = 15;
    private const int FloatDigits = 7;

    // The largest powers of ten that a double and a float hold exactly.
    private const int MaxDoublePower = 22;
    private const int MaxFloatPower = 10;

    private static readonly double[] Powers =
        [.. Enumerable.Range(0, MaxDoublePower + 1).Select(power => double.Parse($"1e{power}", InvariantCulture))];

    private static readonly Int128[] Limits = [.. Enumerable.Range(0, ColumnTypes.MaxPrecision + 1)
        .Select(power => Int128.Parse("1".PadRight(power + 1, '0'), InvariantCulture))];

    /// <summary>DuckDB looks casts up by the precision and the scale, so each decimal type needs its own.</summary>
    public static void Register(DuckDBConnection connection)
    {
        nint cast = duckdb_create_cast_function();
        foreach (bool isDouble in (bool[])[true, false])
        {
            nint floating = duckdb_create_logical_type((int)(isDouble ? DuckDBType.Double : DuckDBType.Float));
            for (byte precision = 1; precision <= ColumnTypes.MaxPrecision; precision++)
            {
                for (byte scale = 0; scale <= precision; scale++)
                {
                    nint exact = duckdb_create_decimal_type(precision, scale);
                    duckdb_cast_function_set_extra_info(cast, new Shape(precision, scale, isDouble).Pack(), 0);
                    Add(floating, exact, ExplicitOnly, &ToDecimals);
                    if (precision > (isDouble ? DoubleDigits : FloatDigits))
                    {
                        Add(exact, floating, isDouble ? DoubleCost : FloatCost, &FromDecimals);
                    }

                    duckdb_destroy_logical_type(ref exact);
                }
            }

            duckdb_destroy_logical_type(ref floating);
        }

        duckdb_destroy_cast_function(ref cast);

        void Add(nint source, nint target, long cost, delegate* unmanaged<nint, long, nint, nint, byte> function)
        {
            duckdb_cast_function_set_source_type(cast, source);
            duckdb_cast_function_set_target_type(cast, target);
            duckdb_cast_function_set_implicit_cast_cost(cast, cost);
            duckdb_cast_function_set_function(cast, function);
            if (duckdb_register_cast_function(connection.NativeConnection, cast) != 0)
            {
                throw new InvalidOperationException("DuckDB has refused a cast function.");
            }
        }
    }

    [UnmanagedCallersOnly]
    private static byte FromDecimals(nint info, long count, nint input, nint output)
    {
        Shape shape = Shape.Unpack(duckdb_cast_function_get_extra_info(info));
        ulong* validity = CopyValidity(input, output, count);
        void* source = duckdb_vector_get_data(input), target = duckdb_vector_get_data(output);
        Span<char> text = stackalloc char[64];
        for (int row = 0; row < count; row++)
        {
            Int128 digits = IsValid(validity, row) ? shape.Read(source, row) : 0;

            // A quotient is rounded correctly if both of its operands are exact.
            Int128 limit = shape.IsDouble ? 1L << 53 : 1 << 24;
            bool isExact = digits <= limit && digits >= -limit && shape.Scale <= (shape.IsDouble ? MaxDoublePower : MaxFloatPower);
            int length = 0;
            _ = isExact || text.TryWrite(InvariantCulture, $"{digits}e-{shape.Scale}", out length);
            if (shape.IsDouble)
            {
                ((double*)target)[row] = isExact ? (long)digits / Powers[shape.Scale] : double.Parse(text[..length], InvariantCulture);
            }
            else
            {
                ((float*)target)[row] = isExact ? (int)digits / (float)Powers[shape.Scale] : float.Parse(text[..length], InvariantCulture);
            }
        }

        return 1;
    }

    [UnmanagedCallersOnly]
    private static byte ToDecimals(nint info, long count, nint input, nint output)
    {
        Shape shape = Shape.Unpack(duckdb_cast_function_get_extra_info(info));
        ulong* validity = CopyValidity(input, output, count);
        void* source = duckdb_vector_get_data(input), target = duckdb_vector_get_data(output);
        byte succeeded = 1;
        for (int row = 0; row < count; row++)
        {
            double value = !IsValid(validity, row) ? 0 : shape.IsDouble ? ((double*)source)[row] : ((float*)source)[row];
            if (FindDigits(value, shape) is { } digits && Int128.Abs(digits) < Limits[shape.Precision])
            {
                shape.Write(target, row, digits);
                continue;
            }

            // For TRY_CAST, the row becomes NULL.
            string problem = $"Could not cast value {shape.Format(value)} to DECIMAL({shape.Precision},{shape.Scale})";
            duckdb_cast_function_set_row_error(info, problem, row, output);
            succeeded = 0;
        }

        return succeeded;
    }

    private static Int128? FindDigits(double value, Shape shape)
    {
        // Below these sizes, the product differs from the shortest digits by less than a tenth.
        double scaled = shape.Scale <= MaxDoublePower ? value * Powers[shape.Scale] : double.NaN;
        if (Math.Abs(scaled) < (shape.IsDouble ? 1e14 : 1e6) && Math.Abs(scaled - Math.Round(scaled)) < 0.4)
        {
            return (long)Math.Round(scaled);
        }

        if (ExactNumber.Parse(shape.Format(value)) is not { } number || number.WholeDigits > shape.Precision - shape.Scale)
        {
            return null;
        }

        return Int128.Parse($"{(number.IsNegative ? "-" : "")}0{number.Round(shape.Scale).Digits}", InvariantCulture);
    }

    private static bool IsValid(ulong* validity, int row) => validity is null || (validity[row / 64] & (1UL << row)) != 0;

    /// <returns>The bits of the rows that are not NULL, or null if no row is NULL.</returns>
    private static ulong* CopyValidity(nint input, nint output, long count)
    {
        ulong* validity = duckdb_vector_get_validity(input);
        if (validity is not null)
        {
            duckdb_vector_ensure_validity_writable(output);
            int words = (int)((count + 63) / 64);
            new Span<ulong>(validity, words).CopyTo(new Span<ulong>(duckdb_vector_get_validity(output), words));
        }

        return validity;
    }

    [LibraryImport(Library)]
    private static partial nint duckdb_create_cast_function();

    [LibraryImport(Library)]
    private static partial void duckdb_destroy_cast_function(ref nint cast);

    [LibraryImport(Library)]
    private static partial nint duckdb_create_logical_type(int id);

    [LibraryImport(Library)]
    private static partial nint duckdb_create_decimal_type(byte precision, byte scale);

    [LibraryImport(Library)]
    private static partial void duckdb_destroy_logical_type(ref nint type);

    [LibraryImport(Library)]
    private static partial void duckdb_cast_function_set_source_type(nint cast, nint type);

    [LibraryImport(Library)]
    private static partial void duckdb_cast_function_set_target_type(nint cast, nint type);

    [LibraryImport(Library)]
    private static partial void duckdb_cast_function_set_implicit_cast_cost(nint cast, long cost);

    [LibraryImport(Library)]
    private static partial void duckdb_cast_function_set_function(
        nint cast, delegate* unmanaged<nint, long, nint, nint, byte> function);

    [LibraryImport(Library)]
    private static partial void duckdb_cast_function_set_extra_info(nint cast, nint shape, nint destroy);

    [LibraryImport(Library)]
    private static partial int duckdb_register_cast_function(SafeHandle connection, nint cast);

    [LibraryImport(Library)]
    private static partial nint duckdb_cast_function_get_extra_info(nint info);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial void duckdb_cast_function_set_row_error(nint info, string error, long row, nint output);

    [LibraryImport(Library)]
    private static partial void* duckdb_vector_get_data(nint vector);

    [LibraryImport(Library)]
    private static partial ulong* duckdb_vector_get_validity(nint vector);

    [LibraryImport(Library)]
    private static partial void duckdb_vector_ensure_validity_writable(nint vector);

    /// <summary>The two types of a cast. DuckDB stores a decimal as an integer of the smallest size that holds its precision.</summary>
    private readonly record struct Shape(byte Precision, byte Scale, bool IsDouble)
    {
        public static Shape Unpack(nint packed) => new((byte)(packed >> 16), (byte)(packed >> 8), (packed & 1) == 1);

        public nint Pack() => (Precision << 16) | (Scale << 8) | (IsDouble ? 1 : 0);

        public string Format(double value) => IsDouble ? value.ToString(InvariantCulture) : ((float)value).ToString(InvariantCulture);

        public Int128 Read(void* values, int row) => Precision switch
        {
            <= 4 => ((short*)values)[row],
            <= 9 => ((int*)values)[row],
            <= 18 => ((long*)values)[row],
            _ => Unsafe.ReadUnaligned<Int128>((Int128*)values + row),
        };

        public void Write(void* values, int row, Int128 digits)
        {
            switch (Precision)
            {
                case <= 4:
                    ((short*)values)[row] = (short)digits;
                    break;
                case <= 9:
                    ((int*)values)[row] = (int)digits;
                    break;
                case <= 18:
                    ((long*)values)[row] = (long)digits;
                    break;
                default:
                    Unsafe.WriteUnaligned((Int128*)values + row, digits);
                    break;
            }
        }
    }
}
