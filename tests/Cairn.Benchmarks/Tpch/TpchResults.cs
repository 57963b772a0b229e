using System.Globalization;

namespace Cairn.Benchmarks.Tpch;

/// <summary>Compares results with DuckDB's, row by row and in order.</summary>
internal static class TpchResults
{
    // The last digits of a floating-point result depend on the order of its operations.
    private const double RelativeError = 1e-12;

    /// <param name="what">The query and the engine.</param>
    /// <param name="expected">DuckDB's rows.</param>
    /// <param name="actual">The engine's rows as text. Null is empty.</param>
    /// <param name="roundsQuotients">Trino rounds averages and quotients of decimals, where DuckDB returns doubles.</param>
    public static void Check(string what, List<object[]> expected, string[][] actual, bool roundsQuotients)
    {
        if (expected.Count != actual.Length)
        {
            throw new InvalidOperationException($"{what} returned {actual.Length} rows, but DuckDB returned {expected.Count}.");
        }

        foreach ((object[] wanted, string[] row) in expected.Zip(actual))
        {
            if (wanted.Length != row.Length || !wanted.Zip(row).All(cell => IsEqual(cell.First, cell.Second, roundsQuotients)))
            {
                throw new InvalidOperationException(
                    $"{what} returned {string.Join('|', row)}, but DuckDB returned {string.Join('|', wanted)}.");
            }
        }
    }

    private static bool IsEqual(object expected, string text, bool roundsQuotients)
    {
        bool isNumber = decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number);
        double rounding = roundsQuotients ? Math.Pow(10, -number.Scale) / 2 : 0;
        return expected switch
        {
            double value => isNumber && Math.Abs(value - (double)number) <= rounding + (Math.Abs(value) * RelativeError),
            decimal value => isNumber && value == number,
            DateOnly date => text == date.ToString("O", CultureInfo.InvariantCulture),
            _ => text == Convert.ToString(expected, CultureInfo.InvariantCulture),
        };
    }
}
