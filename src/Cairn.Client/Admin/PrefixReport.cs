namespace Cairn.Client.Admin;

/// <summary>What the keys with a prefix hold.</summary>
/// <param name="Usage">Of all of them, if IsComplete.</param>
/// <param name="RecentSize">Bytes of the versions that were written in the last 30 days and are still there.</param>
/// <param name="IsComplete">False: there is more, which was too much to count for one answer.</param>
/// <param name="Outline">With ?outline=true: up to 200 keys that divide the prefix about evenly.</param>
public sealed record PrefixReport(UsageFigures Usage, long RecentSize, bool IsComplete, IReadOnlyList<OutlineKey>? Outline = null);
