namespace Cairn.Tables.Log;

/// <summary>What waits to be folded in all tables, as of this node's last look. Rows count only for tables that it folds.</summary>
public sealed record LogBacklog(int Tables, long Objects, long SizeBytes, long Rows);
