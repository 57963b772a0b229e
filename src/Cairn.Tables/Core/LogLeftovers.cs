using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Core;

/// <summary>Finds and removes log objects that were flushed before the table forgot their lane.</summary>
/// <remarks>
/// Purpose: a mirror that does not delete keeps every log object, and the numbers of a forgotten lane are not in the root.
/// Invariant: a log object records the version of the root that its writer saw, and every object with a version below
/// the table's horizon has been flushed, or was never acknowledged.
/// </remarks>
internal sealed class LogLeftovers(ITableStore store, Func<LogEntry, CancellationToken, Task<LogObject>> loadAsync)
{
    public static bool IsLeftover(TableOutline table, LogObject item) => item.Header.Version < table.Horizon;

    /// <summary>Returns the highest horizon that leaves these unflushed objects valid.</summary>
    public static long FindMaxHorizon(IEnumerable<LogObject> unflushed) => unflushed.Min(item => item.Header.Version) ?? long.MaxValue;

    /// <summary>Call this in the commit that forgets lanes.</summary>
    /// <param name="edit">The commit.</param>
    /// <param name="table">The state before it.</param>
    /// <param name="versions">For each lane, a version below which no object can still be acknowledged or is unflushed.</param>
    public static MetadataEdit RaiseHorizon(MetadataEdit edit, TableState table, IEnumerable<long> versions) =>
        versions.DefaultIfEmpty().Max() is var horizon && horizon > table.Outline.Horizon
            ? edit.SetProperty(TableProperties.Horizon, JsonText.EncodeText(horizon))
            : edit;

    public async Task<List<LogEntry>> FindAsync(TableOutline table, List<LogEntry> listed, CancellationToken cancellationToken)
    {
        if (table.Horizon == 0)
        {
            return [];
        }

        // A node never uses a number twice, so the number of its lane decides for as long as the table knows the lane.
        IEnumerable<LogEntry[]> lanes = listed
            .Where(entry => entry.Number > table.Folded.GetValueOrDefault(entry.Lane) && !LogEntry.IsOfSource(entry.Lane))
            .GroupBy(entry => entry.Lane)
            .Where(lane => !LogEntry.IsOfNode(lane.Key) || !table.Folded.ContainsKey(lane.Key))
            .Select(lane => lane.ToArray());
        return [.. (await StoreCalls.MapAsync(lanes, lane => FindInLaneAsync(table, lane, cancellationToken))).SelectMany(found => found)];
    }

    /// <summary>Checks each object just before its delete, because a producer may have used the key again since the listing.</summary>
    public Task RemoveAsync(TableOutline table, IEnumerable<LogEntry> leftovers, CancellationToken cancellationToken) =>
        StoreCalls.MapAsync(leftovers, async entry =>
        {
            if (await store.ReadAsync(entry.Key, cancellationToken) is { } stored
                && IsLeftover(table, LogObject.Decode(entry.Key, stored.Content)))
            {
                await store.DeleteAsync(entry.Key, cancellationToken);
            }

            return entry;
        });

    /// <summary>
    /// Leftovers are at the start of a node's lane, and at the end of the lane of a producer that has started again at 1.
    /// A lane can have millions of them, so their border is found by bisection.
    /// </summary>
    private async Task<LogEntry[]> FindInLaneAsync(TableOutline table, LogEntry[] lane, CancellationToken cancellationToken)
    {
        bool isFirstOld = await IsOldAsync(lane[0]);
        if (isFirstOld == await IsOldAsync(lane[^1]))
        {
            return isFirstOld ? lane : [];
        }

        int low = 0, high = lane.Length - 1;
        while (high - low > 1)
        {
            int middle = (low + high) / 2;
            if (await IsOldAsync(lane[middle]) == isFirstOld)
            {
                low = middle;
            }
            else
            {
                high = middle;
            }
        }

        return isFirstOld ? lane[..high] : lane[high..];

        async Task<bool> IsOldAsync(LogEntry entry)
        {
            try
            {
                return IsLeftover(table, await loadAsync(entry, cancellationToken));
            }
            catch (Exception failure) when (failure is FileGoneException or TableException { Error: TableError.Damaged })
            {
                // A caller that needs the rows meets the same failure, and plans again or reports it.
                return false;
            }
        }
    }
}
