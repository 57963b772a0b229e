using Cairn.Tables.Catalog;
using Cairn.Tables.Log;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Flushing;

/// <summary>Finds the lanes that a table may forget, because they have had no object for a long time.</summary>
/// <remarks>Invariant: times come from this node's steady clock, because wall clocks can jump.</remarks>
internal sealed class IdleLanes(TableEnvironment parts)
{
    private const long LaneBytes = 128;

    // No put is delayed for this long.
    private static readonly TimeSpan NodeLaneLife = TimeSpan.FromHours(1);

    // The cache always has space for the lanes of one table, which could otherwise never be forgotten.
    private readonly LruCache<Observation> _seen = new(Math.Max(parts.Memory.ScaleCache(16 << 20), 2 * TableLimits.Lanes * LaneBytes));

    /// <summary>Returns the lanes to forget, each with the version of the root in which this node first saw it idle.</summary>
    /// <param name="table">The newest state.</param>
    /// <param name="listed">Its log.</param>
    /// <param name="maxHorizon">Lanes with a higher version must wait, because older objects are still unflushed.</param>
    public Dictionary<string, long> ChooseForgotten(TableState table, IReadOnlyList<LogEntry> listed, long maxHorizon)
    {
        // After a restore, the versions that were seen before belong to another history.
        Observation? known = _seen.Find(table.Id) is { } last && table.Root.Includes(last.Root) != false ? last : null;
        HashSet<string> active = [.. listed.Select(entry => entry.Lane)];
        (long, long) now = (parts.Time.GetTimestamp(), table.Root.Version);
        Observation seen = new(table.Root, table.Folded
            .Where(lane => !active.Contains(lane.Key) && !LogEntry.IsOfSource(lane.Key))
            .Select(lane => (lane.Key, lane.Value))
            .ToDictionary(lane => lane, lane => known?.Lanes.GetValueOrDefault(lane, now) ?? now));
        _seen.Put(table.Id, seen, seen.Lanes.Count * LaneBytes);
        return seen.Lanes
            .Where(lane => lane.Value.Version <= maxHorizon && parts.Time.GetElapsedTime(lane.Value.Since) >= LifeOf(lane.Key.Lane))
            .ToDictionary(lane => lane.Key.Lane, lane => lane.Value.Version);
    }

    private static TimeSpan LifeOf(string lane) => LogEntry.IsOfNode(lane) ? NodeLaneLife : ProducerLimit.Life;

    private sealed record Observation(TableRoot Root, Dictionary<(string Lane, long Number), (long Since, long Version)> Lanes);
}
