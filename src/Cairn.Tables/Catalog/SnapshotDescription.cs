namespace Cairn.Tables.Catalog;

/// <summary>A state of a table. SQL names it by its id: FROM t AT (VERSION => id).</summary>
public sealed record SnapshotDescription(long Id, DateTimeOffset Time, string Operation, long Rows);
