using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>The sum of a bucket's range table, and its history: small, so that those of all buckets can be listed.</summary>
/// <param name="Generation">Of the table.</param>
/// <param name="Epoch">Of the table.</param>
/// <param name="Totals">Of all ranges.</param>
/// <param name="IsStale">A range waits to be counted.</param>
/// <param name="History">The last size of each day with a count, oldest first; empty until all ranges were counted once.</param>
internal sealed record UsageSummary(long Generation, long Epoch, UsageTotals Totals, bool IsStale, DayBytes[] History)
{
    public const string Folder = "usage/totals/";

    public static string NameOf(BucketId bucket) => Folder + bucket;

    public static UsageSummary Of(RangeTable table, UsageSummary? former, int today)
    {
        // The first count also stands for the day before, so that growth shows on the first day.
        DayBytes[] before = former is { History: [var first, ..] } && first.Day < today
            ? former.History
            : [new(today - 1, table.Totals.Bytes)];
        return new UsageSummary(
            table.Generation,
            table.Epoch,
            table.Totals,
            table.Ranges.Any(range => range.IsStale),
            table.Ranges[^1].WasCounted
                ? [.. before.Where(day => day.Day < today).TakeLast(DayBytes.Kept), new(today, table.Totals.Bytes)]
                : []);
    }

    /// <summary>The size at the end of each recent day that is known, up to today.</summary>
    public long[] ComputeSizes(int today, int createdDay) =>
    [
        .. from day in Enumerable.Range(today - DayBytes.Kept, DayBytes.Kept + 1)
           where day >= History[0].Day
           select day < createdDay ? 0 : History.Last(known => known.Day <= day).Bytes,
    ];
}
