namespace Cairn.Client.Admin;

/// <summary>One event of a trace: the requests that ended since the event before it.</summary>
/// <param name="Requests">A random sample if more matched than the rate allows; the oldest first.</param>
/// <param name="Matched">How many requests matched the filter.</param>
/// <param name="Seconds">The time since the event before it.</param>
/// <param name="Missing">Nodes whose requests are not included.</param>
/// <param name="AsOf">When the nodes were asked.</param>
public sealed record TraceReport(
    IReadOnlyList<RequestReport> Requests, long Matched, double Seconds, IReadOnlyList<string> Missing, DateTimeOffset AsOf);
