using System.Collections.Immutable;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;

namespace Cairn.Tables.Core.Drafts;

/// <summary>Remembers the tables whose rows a transaction may have copied, as it first read them.</summary>
/// <remarks>
/// Purpose: a transaction that copies a table and then drops it would lose the rows that others have written meanwhile.
/// A flush of rows that were already read also counts as a change, because its snapshot looks like that of an INSERT.
/// Concurrency: one statement may read several tables concurrently.
/// </remarks>
internal sealed class CopiedTables(TableCore shared)
{
    private ImmutableDictionary<string, Position> _first = ImmutableDictionary<string, Position>.Empty;

    public void Add(TableView view) =>
        ImmutableInterlocked.TryAdd(ref _first, view.State.Id, new(view.State.Metadata.Current?.Id, EndsOf(view)));

    public void Clear() => _first = _first.Clear();

    /// <summary>Call this within the commit that drops the table, so that no other commit can come between.</summary>
    /// <exception cref="TableException">Conflict.</exception>
    public async Task DemandUnchangedAsync(TableState table, CancellationToken cancellationToken)
    {
        if (!_first.TryGetValue(table.Id, out Position? read)
            || await shared.Log.FindAsync(table.Id, cancellationToken) is not { } now)
        {
            return;
        }

        if (!EndsOf(now).IsSubsetOf(read.LaneEnds) || !IsOnlyCompactedSince(read.SnapshotId, now.State.Metadata))
        {
            throw DraftMerge.Conflict(table.Name, "rows were written between its copy and its drop");
        }
    }

    private static HashSet<string> EndsOf(TableView view) =>
        [.. view.Unfolded.GroupBy(entry => entry.Lane).Select(lane => lane.Last().Identity)];

    private static bool IsOnlyCompactedSince(long? snapshotId, TableMetadata table)
    {
        long? id = table.Current?.Id;

        // The count ends the loop even if an engine has stored a cycle of parents.
        for (int count = 0; count < table.Snapshots.Count && id != snapshotId; count++)
        {
            if (id is null || table.FindSnapshot(id.Value) is not { Operation: "replace" } compaction)
            {
                return false;
            }

            id = compaction.ParentId;
        }

        return id == snapshotId;
    }

    private sealed record Position(long? SnapshotId, HashSet<string> LaneEnds);
}
