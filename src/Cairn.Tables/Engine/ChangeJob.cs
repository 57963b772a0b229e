namespace Cairn.Tables.Engine;

/// <summary>Deletes or replaces the rows that a query selects from its first table, which has no log.</summary>
/// <param name="Query">Selects all columns of these rows, with their new values in an update.</param>
/// <param name="Target">Where to write.</param>
/// <param name="IsUpdate">Whether the selected rows are written again.</param>
public sealed record ChangeJob(QueryJob Query, FileTarget Target, bool IsUpdate);
