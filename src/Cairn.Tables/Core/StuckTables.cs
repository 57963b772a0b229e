namespace Cairn.Tables.Core;

/// <summary>Remembers the tables whose flush or maintenance keeps failing on this node.</summary>
/// <remarks>Concurrency: any caller.</remarks>
internal sealed class StuckTables(TimeProvider time, TimeSpan maintenanceInterval)
{
    public const string Flush = "flush";
    public const string Maintenance = "maintenance";

    /// <summary>One failure may be a lost race or a short outage.</summary>
    private const int MinFailures = 2;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string TableId, string Step), (StuckTable Table, int Failures, long Last)> _failing = [];

    public void NoteFailure(string tableId, string step, Exception failure)
    {
        string cause = failure switch
        {
            TableException { Condition: SqlCondition.OutOfMemory } => "memory",
            TableException { Error: TableError.Damaged } or FileGoneException or InvalidDataException => "damage",
            TableException { Error: TableError.Unavailable } => "unavailable",
            TableException { Error: TableError.Stopped } => "timeout",
            TableException { Error: TableError.Busy or TableError.Conflict } => "contention",
            _ => "error",
        };
        lock (_gate)
        {
            int failures = _failing.GetValueOrDefault((tableId, step)).Failures + 1;
            _failing[(tableId, step)] = (new StuckTable(tableId, step, cause, failure.Message), failures, time.GetTimestamp());
        }
    }

    public void NoteSuccess(string tableId, string step)
    {
        lock (_gate)
        {
            _failing.Remove((tableId, step));
        }
    }

    public IReadOnlyList<StuckTable> List()
    {
        // A step that is no longer tried has passed to another node, or its table is gone. A failing step can itself take half an hour.
        TimeSpan memory = TimeSpan.FromMinutes(35) + (2 * maintenanceInterval);
        lock (_gate)
        {
            _failing.Where(entry => time.GetElapsedTime(entry.Value.Last) > memory).ToList().ForEach(entry => _failing.Remove(entry.Key));
            return [.. _failing.Values.Where(entry => entry.Failures >= MinFailures).Select(entry => entry.Table)];
        }
    }
}
