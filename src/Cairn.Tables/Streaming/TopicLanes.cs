using System.Globalization;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Streaming;

/// <summary>The lanes through which one table takes one topic. Each partition has its own.</summary>
/// <remarks>
/// Steps of an append: (1) check that the position is in the lane; (2) put the rows and their offset as the next
/// object, unless that exists. The put is the commit.
/// Invariant: each object continues at the offset of its predecessor, and a flush commits the last offset with the
/// files. The table therefore holds every message before its offset exactly once.
/// Concurrency: any number of nodes may append. Those that lose read the position again.
/// See: docs/design/kafka.md.
/// </remarks>
internal sealed class TopicLanes(TableCore core, Flusher flusher, string tableId, string topic)
{
    public const string Dropped = "The table of this source was dropped. Restore the table, or remove the source. "
        + "A copy of the table has no offsets, so a new source for it needs a start after the copied rows.";

    /// <exception cref="TableException">NotFound: the table was dropped.</exception>
    public async Task<TableOutline> ReadTableAsync(CancellationToken cancellationToken) =>
        await FindTableAsync(cancellationToken) ?? throw new TableException(TableError.NotFound, Dropped);

    public async Task<TableOutline?> FindTableAsync(CancellationToken cancellationToken) =>
        await core.Roots.ReadOutlineAsync(tableId, cancellationToken) is { Dropped: null } table ? table : null;

    public Task<IReadOnlyList<Column>> ReadColumnsAsync(CancellationToken cancellationToken) =>
        TableCore.PlanAsync(async () => await core.Log.FindAsync(tableId, cancellationToken) is { } view
            ? await core.Log.ReadColumnsAsync(view, cancellationToken)
            : []);

    public Task FlushAsync(CancellationToken cancellationToken) => flusher.FlushAsync(tableId, "size", cancellationToken);

    /// <summary>Records where partitions begin, unless the table already knows them.</summary>
    public Task RegisterAsync(string topicId, IReadOnlyList<long> starts, CancellationToken cancellationToken) =>
        core.Roots.EditAsync(tableId, table =>
        {
            (string, PartitionOffset)[] added = [.. starts
                .Select((start, partition) => (Lane: LaneOf(partition), new PartitionOffset(topicId, start, start)))
                .Where(each => !table.Outline.Offsets.ContainsKey(each.Lane))];
            return added.Length == 0 ? null : TableOffsets.Restart(core.Roots.Edit(table), table, added);
        }, cancellationToken);

    /// <summary>Returns the positions of all partitions that the table knows, in the order of their numbers.</summary>
    public Task<List<LanePosition>> ReadAsync(CancellationToken cancellationToken) => TableCore.PlanAsync(async () =>
    {
        if (await core.Log.FindAsync(tableId, cancellationToken) is not { } view)
        {
            return [];
        }

        TableOutline table = view.State.Outline;
        ILookup<string, LogEntry> listed = view.Listed.ToLookup(entry => entry.Lane);
        ILookup<string, LogEntry> unflushed = view.Unfolded.ToLookup(entry => entry.Lane);
        IEnumerable<int> partitions = Enumerable.Range(0, TableLimits.SourcePartitions)
            .TakeWhile(partition => table.Offsets.ContainsKey(LaneOf(partition)));
        return await StoreCalls.MapAsync(partitions, async partition =>
        {
            string lane = LaneOf(partition);
            LanePosition end =
                new(partition, new(tableId, lane, table.Folded.GetValueOrDefault(lane)), table.Offsets[lane]);
            if (unflushed[lane].LastOrDefault() is { } last)
            {
                end = new(partition, last, (await core.Log.LoadAsync([last], cancellationToken))[0].Header.Offset!);
            }

            return end with { LastListed = listed[lane].LastOrDefault()?.Number ?? 0 };
        });
    });

    /// <summary>Returns positions from which it is safe to append.</summary>
    /// <remarks>
    /// A restored copy of the bucket can lack an object and have the next one. Filling that gap would revive an object
    /// that continues at another offset. A listing can show a gap by chance, but not the same one twice.
    /// </remarks>
    public async Task<List<LanePosition>> ReadForAppendAsync(CancellationToken cancellationToken)
    {
        HashSet<string> gaps = [];
        while (true)
        {
            List<LanePosition> positions = await ReadAsync(cancellationToken);
            if (positions.Find(position => position.HasGap) is not { } broken)
            {
                return positions;
            }

            if (!gaps.Add(broken.Last.Key))
            {
                await flusher.FlushAllAsync((await ReadTableAsync(cancellationToken)).Name, cancellationToken);
                await core.Roots.EditAsync(tableId, table => VoidBehindGap(table, broken), cancellationToken);
            }
        }
    }

    /// <summary>Returns the table for which to prepare the next rows, or null if the position is outdated.</summary>
    public async Task<TableOutline?> TryBeginAsync(LanePosition position, CancellationToken cancellationToken)
    {
        // (1) As for a query, the log comes before the root.
        bool isInLog = await core.Store.CopyToAsync(position.Last.Key, 0, 1, Stream.Null, cancellationToken);
        TableOutline table = await ReadTableAsync(cancellationToken);
        long lead = position.Last.Number - table.Folded.GetValueOrDefault(position.Last.Lane);
        return position.HoldsIn(table) && (isInLog || lead == 0) && lead + 1 < TableOffsets.MaxLead ? table : null;
    }

    /// <returns>The new position, or null if it must be read because another put came first.</returns>
    public async Task<LanePosition?> TryPutAsync(
        TableOutline table, LanePosition position, RowBatch batch, PartitionOffset offset,
        CancellationToken cancellationToken)
    {
        LogEntry entry = new(tableId, position.Last.Lane, position.Last.Number + 1);
        long written = await core.Log.ReadNextTimeAsync(tableId, batch, core.Time.GetUtcNow(), cancellationToken);
        byte[] content = LogObject.EncodeWithOffset(batch, offset, written, table.SchemaId);
        string? etag =
            await core.Parts.PutPatientlyAsync(entry.Key, content, PutCondition.Absent, cancellationToken); // (2)
        await LogFence.LowerAsync(core.Roots, table, cancellationToken);
        return etag is null ? null : new LanePosition(position.Partition, entry, offset);
    }

    /// <summary>The objects behind the gap can be any distance ahead, because they belong to a later state of the table.</summary>
    private MetadataEdit? VoidBehindGap(TableState table, LanePosition broken)
    {
        if (table.Folded.GetValueOrDefault(broken.Last.Lane) != broken.Last.Number)
        {
            return null;
        }

        Dictionary<string, long> folded = new(table.Folded) { [broken.Last.Lane] = broken.LastListed + TableOffsets.MaxLead };
        return core.Roots.Edit(table).SetProperty(TableProperties.Folded, JsonText.EncodeText(folded));
    }

    private string LaneOf(int partition) =>
        string.Create(CultureInfo.InvariantCulture, $"{LogEntry.SourcePrefix}{topic}-{partition}");
}
