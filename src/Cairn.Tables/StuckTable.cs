namespace Cairn.Tables;

/// <summary>A table whose background work keeps failing.</summary>
/// <param name="TableId">The table.</param>
/// <param name="Step">Either flush or maintenance.</param>
/// <param name="Cause">One word that anybody may see: memory, damage, unavailable, timeout, contention or error.</param>
/// <param name="Message">The last error. It can name the table and its files.</param>
public sealed record StuckTable(string TableId, string Step, string Cause, string Message);
