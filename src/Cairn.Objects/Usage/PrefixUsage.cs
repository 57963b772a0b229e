namespace Cairn.Objects.Usage;

/// <summary>What the keys with a prefix hold.</summary>
/// <param name="Totals">Of all of them, if IsComplete.</param>
/// <param name="RecentBytes">Of the versions that were written in the last 30 days and are still there.</param>
/// <param name="IsComplete">False: there is more, which was too much to count for one answer.</param>
/// <param name="Outline">Keys that divide the prefix into parts, each with the number of objects before it.</param>
public sealed record PrefixUsage(
    UsageTotals Totals, long RecentBytes, bool IsComplete, IReadOnlyList<(string Key, long ObjectsBefore)> Outline);
