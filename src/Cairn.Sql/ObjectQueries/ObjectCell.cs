namespace Cairn.Sql.ObjectQueries;

/// <summary>A column of a group of objects that have the same structure.</summary>
/// <param name="Name">The name of the column.</param>
/// <param name="Sql">The expression over the fields of the reader.</param>
/// <param name="Type">The type of that expression. It can be null if all groups are known to agree.</param>
internal sealed record ObjectCell(string Name, string Sql, string? Type = null);
