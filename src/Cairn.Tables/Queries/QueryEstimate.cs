namespace Cairn.Tables.Queries;

/// <summary>The most that a statement would read: whole files that its conditions do not exclude, and the log.</summary>
public sealed record QueryEstimate(long Files, long SizeBytes, long Rows);
