namespace Cairn.Tables.Schemas;

/// <param name="Name">Cleaned like a key of a payload.</param>
/// <param name="Type">boolean, int, long, float, double, decimal(P,S), string, date, timestamp, timestamptz, uuid or binary.</param>
public sealed record ColumnDeclaration(string Name, string Type);
