using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Log;
using Cairn.Tables.Messages;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Topics;
using Cairn.Tables.Writing;

namespace Cairn.Tables.Streaming;

/// <summary>Writes the messages of one source as rows, and keeps those that the table refuses.</summary>
/// <remarks>Concurrency: different partitions may be written at the same time.</remarks>
internal sealed class SourceWriter(SourceParts parts, SourceDefinition source, SourceCounters counters)
{
    /// <summary>Rows need up to three changes of the table: spellings, declared columns and inferred ones. Rivals can cause more.</summary>
    public const int MaxExtensions = 8;

    private const int RetryGrowth = 16;

    private static readonly TimeSpan FlushPoll = TimeSpan.FromMilliseconds(100);

    // The table's owner flushes sooner than this, unless it is dead or the log is below its thresholds.
    private static readonly TimeSpan MaxFlushWait = TimeSpan.FromSeconds(10);

    private readonly TopicLanes _lanes = parts.LanesOf(source);
    private readonly ColumnBudget _columns = new(parts.Writes.MaxColumns);
    private readonly Lock _gate = new();
    private readonly List<(LogEntry Entry, long SizeBytes)> _unflushed = [];

    /// <summary>Returns those of the columns in the messages' schemas that the table can add under their own names.</summary>
    public static ColumnDeclaration[] ChooseDeclared(SourceParts parts, TableOutline table, RowBatch batch) =>
        [.. batch.Declared
            .Where(column => table.Shape.Lookup.Resolve(column.Name) == column.Name)
            .Take((int)Math.Min(table.Settings.MaxAutoColumns, parts.Writes.MaxColumns - 1) - table.ColumnCount)];

    /// <summary>Waits until at most this much of what it has written is in the log, which every query reads.</summary>
    public async Task WaitForFlushAsync(long maxBytes, CancellationToken cancellationToken)
    {
        TimeProvider time = parts.Core.Time;
        long began = time.GetTimestamp();
        for (int look = 0; CountUnflushedBytes(await _lanes.ReadTableAsync(cancellationToken)) > maxBytes; look++)
        {
            if (look == 0)
            {
                parts.Watch.Wake();
            }
            else if (time.GetElapsedTime(began) > MaxFlushWait)
            {
                await _lanes.FlushAsync(cancellationToken);
                return;
            }

            await Task.Delay(FlushPoll, time, cancellationToken);
        }
    }

    /// <summary>Forgets the objects beyond these positions, which a restore has removed and no flush will reach.</summary>
    public void Rewind(List<LanePosition> positions)
    {
        Dictionary<string, long> ends = positions.ToDictionary(position => position.Last.Lane, position => position.Last.Number);
        lock (_gate)
        {
            _unflushed.RemoveAll(item => item.Entry.Number > ends.GetValueOrDefault(item.Entry.Lane));
        }
    }

    /// <summary>Appends the messages that follow a position.</summary>
    /// <returns>The new position, or null if it must be read again.</returns>
    public async Task<LanePosition?> TryWriteAsync(
        LanePosition position, MessageRun run, string topicId, bool isRetry, CancellationToken cancellationToken)
    {
        // The partitions of a round use several cores, even if the store responds synchronously.
        await Task.Yield();
        LanePosition reached = position;

        // A failed append uses up its SERIAL numbers, so a retry begins with one row.
        int maxRows = isRetry ? 1 : TableLimits.BatchRows;
        for ((int taken, int extensions) = (0, 0); reached.Offset.Next < run.Next;)
        {
            if (extensions > MaxExtensions || await _lanes.TryBeginAsync(reached, cancellationToken) is not { } table)
            {
                return null;
            }

            MessageRows rows = new(table, source.Mapping, source.ConvertsValues);
            int end = taken;
            while (end < run.Messages.Count && end - taken < maxRows && rows.TryAdd(run.Partition, run.Messages[end]))
            {
                end++;
            }

            PartitionOffset after = reached.Offset with
            {
                TopicId = topicId.Length > 0 ? topicId : reached.Offset.TopicId,
                Next = end < run.Messages.Count ? run.Messages[end].Offset : run.Next,
                LastMessage = rows.Messages is [.., var last] ? OverlapCheck.MarkOf(last) : reached.Offset.LastMessage,
            };
            if (await TryAppendAsync(table, reached, rows, after, cancellationToken) is not { } next)
            {
                return null;
            }

            (taken, extensions) = next == reached ? (taken, extensions + 1) : (end, 0);
            maxRows = next == reached ? maxRows : Math.Min(RetryGrowth * maxRows, TableLimits.BatchRows);
            reached = next;
        }

        return reached;
    }

    /// <summary>Marks an offset as void, even if a rival has read on from it.</summary>
    public async Task VoidAsync(LanePosition position, CancellationToken cancellationToken)
    {
        LanePosition end = position;
        while (!end.Offset.IsVoid && end.Offset.Next >= position.Offset.Next
            && !end.Offset.IsOfOtherTopic(position.Offset.TopicId)
            && await TryMoveAsync(end, end.Offset with { IsVoid = true }, cancellationToken) is null)
        {
            end = (await _lanes.ReadForAppendAsync(cancellationToken))[position.Partition];
            SourceDefinition present = await parts.Catalog.ReadAsync(source.Name, cancellationToken);
            if (present is { Stop: null, IsPaused: false } && present.Revision != source.Revision)
            {
                // An operator has already resumed the source from a new offset.
                return;
            }
        }
    }

    /// <summary>Appends a log object that only moves the offset.</summary>
    /// <returns>The new position, or null if it must be read again.</returns>
    public async Task<LanePosition?> TryMoveAsync(LanePosition position, PartitionOffset after, CancellationToken cancellationToken) =>
        await _lanes.TryBeginAsync(position, cancellationToken) is { } table
            ? await TryAppendAsync(table, position, new(table, null, unquotes: false), after, cancellationToken)
            : null;

    /// <summary>Appends one log object, unless the table has to be extended for its rows first.</summary>
    /// <returns>The new position, the same one after an extension, or null if it must be read again.</returns>
    private async Task<LanePosition?> TryAppendAsync(
        TableOutline table, LanePosition position, MessageRows rows, PartitionOffset after, CancellationToken cancellationToken)
    {
        bool isWhole;
        LanePosition? reached;
        do
        {
            isWhole = true;
            reached = await parts.Writes.TryWriteWithAsync(table, rows, _columns, PutAsync, cancellationToken);
        }
        while (!isWhole);

        return reached;

        async Task<LanePosition?> PutAsync(RowBatch batch, WriteReceipt receipt)
        {
            if (!(isWhole = rows.TryReject(receipt.Refused)) || (batch.NewColumns.Count > 0 && _columns.IsLimited
                && !_columns.TryConfirm(batch.NewColumns, await _lanes.ReadColumnsAsync(cancellationToken))))
            {
                return null;
            }

            if (await TryExtendAsync(table, batch, cancellationToken))
            {
                return position;
            }

            if (rows.Rejected.Count > 0)
            {
                var rejected = rows.Rejected.Select(each => (rows.Messages[each.Key], each.Value));
                await parts.Rejected.KeepAsync(source, table.Name, position, rejected, cancellationToken);
            }

            PartitionOffset offset = after with
            {
                Rows = after.Rows + batch.Rows,
                Rejected = after.Rejected + rows.Rejected.Count,
                Misfits = after.Misfits + receipt.Misfits.Count,
                LastMisfit = receipt.Misfits is [.., var misfit]
                    ? $"Partition {position.Partition}, offset {rows.Messages[rows.FindMessage(misfit.Index)].Offset}: {misfit.Message}"
                    : after.LastMisfit,
            };
            LanePosition? next = await _lanes.TryPutAsync(table, position, batch, offset, cancellationToken);
            if (next is not null)
            {
                counters.CountMessages(batch.Rows, rows.Rejected.Count, receipt.Misfits.Count);
                lock (_gate)
                {
                    _unflushed.Add((next.Last, batch.Lines.Length));
                }
            }

            return next;
        }
    }

    /// <summary>Commits what the table lacks for a batch. Only a column whose type is known can convert values and count misfits.</summary>
    /// <returns>False if it lacks nothing.</returns>
    private async Task<bool> TryExtendAsync(TableOutline table, RowBatch batch, CancellationToken cancellationToken)
    {
        if (batch.SettleNames())
        {
            await parts.Core.TryRecordSpellingsAsync(table.Id, batch, cancellationToken);
            return true;
        }

        ColumnDeclaration[] declared = ChooseDeclared(parts, table, batch);
        if (declared.Length == 0 && !(source.ConvertsValues && batch.NewColumns.Count > 0))
        {
            return false;
        }

        // Rows in the log are older, and have the first say about the types of their columns.
        await TableCore.PlanAsync(async () =>
        {
            TableView view = await parts.Core.Log.FindAsync(table.Id, cancellationToken)
                ?? throw new TableException(TableError.NotFound, TopicLanes.Dropped);
            LogObject[] log = [.. (await parts.Core.Log.LoadAsync(view.Unfolded, cancellationToken)).OrderBy(item => item.Written)];
            log = declared.Length > 0 ? log : [.. log, LogObject.Hold("", batch, table.SchemaId)];
            TableState state = await parts.Core.EnsureColumnsAsync(view.State, log, cancellationToken);
            return declared.Length == 0 ? state : await parts.Core.DeclareColumnsAsync(state, declared, cancellationToken);
        });
        return true;
    }

    private long CountUnflushedBytes(TableOutline table)
    {
        lock (_gate)
        {
            _unflushed.RemoveAll(item => item.Entry.Number <= table.Folded.GetValueOrDefault(item.Entry.Lane));
            return _unflushed.Sum(item => item.SizeBytes);
        }
    }
}
