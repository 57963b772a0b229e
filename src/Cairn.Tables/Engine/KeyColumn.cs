namespace Cairn.Tables.Engine;

/// <summary>A Hive partition or the column filename, with its SQL type and one value for each object of a scan.</summary>
public sealed record KeyColumn(string Name, string Type, IReadOnlyList<string?> Values);
