using System.Text;
using Cairn.Primitives.Clocks;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;

namespace Cairn.Tables.Flushing;

/// <summary>Limits the producers of a table, and frees the places of those that have been idle for a day.</summary>
/// <remarks>
/// Purpose: a flush forgets idle lanes by timers in its node's memory. These end with a restart, and a table that
/// refuses all its writers has no flushes. A table with many producers therefore records when each was last flushed.
/// Invariant: a record is valid only while its lane has the recorded number, so older releases can ignore it.
/// </remarks>
internal static class ProducerLimit
{
    // The records double the size of the list of lanes, which a table that is far from the limit can do without.
    private const int MinRecorded = TableLimits.Lanes / 10;

    public static TimeSpan Life { get; } = TimeSpan.FromDays(1);

    /// <summary>Adds the records to a commit that sets these flushed numbers.</summary>
    public static MetadataEdit Record(MetadataEdit edit, TableState table, IReadOnlyDictionary<string, long> folded)
    {
        Dictionary<string, (long SinceMs, long Version)> known = ReadRecords(table, folded);
        Dictionary<string, long[]> records = folded.Where(lane => LogEntry.IsOfProducer(lane.Key)).ToDictionary(
            lane => lane.Key,
            lane =>
            {
                (long sinceMs, long version) = known.GetValueOrDefault(lane.Key, (edit.NowMs, table.Root.Version + 1));
                return new[] { lane.Value, Math.Min(sinceMs, edit.NowMs), version };
            });
        return edit.SetProperty(TableProperties.Producers, records.Count < MinRecorded ? null : JsonText.EncodeText(records));
    }

    /// <summary>Call this before the first batch of a new producer.</summary>
    /// <exception cref="TableException">Busy: the table has reached the limit.</exception>
    public static async Task AdmitAsync(TableCore core, TableOutline table, CancellationToken cancellationToken)
    {
        if (!IsReached(table.Folded) || await core.Roots.ReadAsync(table.Id, cancellationToken) is not { } state)
        {
            return;
        }

        // The first check keeps a stream of refused requests from delaying the table's commits.
        if (Forget(core, state, listed: [], long.MaxValue) is not null)
        {
            state = await TableCore.PlanAsync(async () =>
            {
                TableView? view = await core.Log.FindAsync(table.Id, cancellationToken);
                HashSet<string> listed = [.. view?.Listed.Select(entry => entry.Lane) ?? []];
                long maxHorizon = LogLeftovers.FindMaxHorizon(await core.Log.LoadAsync(view?.Unfolded ?? [], cancellationToken));
                return await core.Roots.EditAsync(table.Id, newest => Forget(core, state = newest, listed, maxHorizon), cancellationToken);
            }) ?? state;
        }

        if (IsReached(state.Folded))
        {
            throw new TableException(
                TableError.Busy,
                $"The table has reached its limit of {TableLimits.Lanes} producers in a day. Reuse the name of an existing producer.");
        }
    }

    private static bool IsReached(IReadOnlyDictionary<string, long> folded) => folded.Count >= TableLimits.Lanes
        && folded.Keys.Count(lane => LogEntry.IsOfProducer(lane) && !ReplayLanes.IsReplay(lane)) >= TableLimits.Lanes;

    /// <returns>Null if every producer has a record, and none is idle.</returns>
    private static MetadataEdit? Forget(TableCore core, TableState table, HashSet<string> listed, long maxHorizon)
    {
        Dictionary<string, (long SinceMs, long Version)> records = ReadRecords(table, table.Folded);
        long idleMs = (core.Time.GetExpiryTime() - Life).ToUnixTimeMilliseconds();
        Dictionary<string, long> forgotten = records
            .Where(lane => !listed.Contains(lane.Key) && lane.Value.SinceMs <= idleMs && lane.Value.Version <= maxHorizon)
            .ToDictionary(lane => lane.Key, lane => lane.Value.Version);
        Dictionary<string, long> kept = new(table.Folded.Where(lane => !forgotten.ContainsKey(lane.Key)));
        ReplayLanes.KeepTogether(table.Folded, kept);
        if (!IsReached(table.Folded) || (kept.Count == table.Folded.Count && records.Count == kept.Keys.Count(LogEntry.IsOfProducer)))
        {
            return null;
        }

        MetadataEdit edit = core.Roots.Edit(table).SetProperty(TableProperties.Folded, JsonText.EncodeText(kept));
        return Record(LogLeftovers.RaiseHorizon(edit, table, forgotten.Values), table, kept);
    }

    /// <summary>Returns since when each lane has had its number, in milliseconds since 1970 and as a version of the root.</summary>
    private static Dictionary<string, (long SinceMs, long Version)> ReadRecords(
        TableState table, IReadOnlyDictionary<string, long> folded) => JsonText
        .Decode<Dictionary<string, long[]>>(
            Encoding.UTF8.GetBytes(table.Metadata.Properties.GetValueOrDefault(TableProperties.Producers, "{}")),
            $"The property {TableProperties.Producers}")
        .Where(record => record.Value is [var number, _, _] && folded.GetValueOrDefault(record.Key, -1) == number)
        .ToDictionary(record => record.Key, record => (record.Value[1], record.Value[2]));
}
