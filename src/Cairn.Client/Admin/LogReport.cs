namespace Cairn.Client.Admin;

/// <summary>The latest entries of the nodes' logs, or one event of a followed log.</summary>
/// <param name="Lines">The oldest first.</param>
/// <param name="Omitted">Earlier entries that did not fit the limit, or that a follower was too slow for.</param>
/// <param name="Missing">Nodes whose entries are not included.</param>
/// <param name="AsOf">When the nodes were asked.</param>
public sealed record LogReport(IReadOnlyList<LogLine> Lines, long Omitted, IReadOnlyList<string> Missing, DateTimeOffset AsOf);
