using Cairn.Tables;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Finds the first row that makes an INSERT fail, by bisection.</summary>
/// <remarks>
/// Purpose: the engine does not say which row broke a rule. Repeating its own checks on parts of the rows finds the row
/// for every rule, and costs nothing unless the statement fails.
/// </remarks>
/// <param name="check">Checks the rows from a start index up to an end index without storing them.</param>
internal sealed class BadRowSearch(Func<long, long, Task> check)
{
    public static bool CouldBeAboutRow(TableException failure) =>
        failure is { Error: TableError.Invalid or TableError.Exists, Condition: not SqlCondition.LimitExceeded };

    /// <returns>The index of the row and its error, or null if no single row is the cause.</returns>
    public async Task<(long Index, TableException Failure)?> FindAsync(long rowCount, TableException original)
    {
        if (await TryAsync(0, 0) is not null)
        {
            return null;
        }

        // A key can repeat that of any earlier row. All other rules concern a single row.
        bool needsEarlierRows = original.Error == TableError.Exists;
        long start = 0, end = rowCount;
        while (end - start > 1)
        {
            long middle = start + ((end - start) / 2);
            if (await TryAsync(needsEarlierRows ? 0 : start, middle) is null)
            {
                start = middle;
            }
            else
            {
                end = middle;
            }
        }

        return await TryAsync(needsEarlierRows ? 0 : start, end) is { } failure ? (start, failure) : null;
    }

    private async Task<TableException?> TryAsync(long start, long end)
    {
        try
        {
            await check(start, end);
            return null;
        }
        catch (TableException failure) when (CouldBeAboutRow(failure))
        {
            return failure;
        }
    }
}
