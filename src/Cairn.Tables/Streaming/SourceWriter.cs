using Cairn.Tables.Catalog;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Topics;

namespace Cairn.Tables.Streaming;

/// <summary>Writes the messages of one source as rows, and keeps those that the table refuses.</summary>
/// <remarks>Concurrency: different partitions may be written at the same time.</remarks>
internal sealed class SourceWriter(SourceParts parts, SourceDefinition source, SourceCounters counters)
{
    private const int RetryGrowth = 16;

    private static readonly TimeSpan FlushPoll = TimeSpan.FromMilliseconds(100);

    // The table's owner flushes sooner than this, unless it is dead or the log is below its thresholds.
    private static readonly TimeSpan MaxFlushWait = TimeSpan.FromSeconds(10);

    private readonly TopicLanes _lanes = parts.LanesOf(source);
    private readonly ColumnBudget _columns = new(parts.Writes.MaxColumns);
    private readonly Lock _gate = new();
    private readonly List<(LogEntry Entry, long SizeBytes)> _unflushed = [];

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
        LanePosition? reached = position;

        // A failed append uses up its SERIAL numbers, so a retry begins with one row.
        int maxRows = isRetry ? 1 : TableLimits.BatchRows;
        for (int taken = 0; reached is not null && reached.Offset.Next < run.Next;)
        {
            TopicMessage[] messages = [.. run.Messages.Skip(taken).Take(maxRows)];
            maxRows = Math.Min(RetryGrowth * maxRows, TableLimits.BatchRows);
            taken += messages.Length;
            PartitionOffset after = reached.Offset with
            {
                TopicId = topicId.Length > 0 ? topicId : reached.Offset.TopicId,
                Next = taken < run.Messages.Count ? run.Messages[taken].Offset : run.Next,
                LastMessage = messages is [.., var last] ? OverlapCheck.MarkOf(last) : reached.Offset.LastMessage,
            };
            reached = await TryAppendAsync(reached, messages, after, cancellationToken);
        }

        return reached;
    }

    /// <summary>Marks an offset as void, even if a rival has read on from it.</summary>
    public async Task VoidAsync(LanePosition position, CancellationToken cancellationToken)
    {
        LanePosition end = position;
        while (!end.Offset.IsVoid && end.Offset.Next >= position.Offset.Next
            && !end.Offset.IsOfOtherTopic(position.Offset.TopicId)
            && await TryAppendAsync(end, [], end.Offset with { IsVoid = true }, cancellationToken) is null)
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

    /// <summary>Appends one log object. Without messages, it only moves the offset.</summary>
    /// <returns>The new position, or null if it must be read again.</returns>
    public async Task<LanePosition?> TryAppendAsync(
        LanePosition position, TopicMessage[] messages, PartitionOffset after, CancellationToken cancellationToken)
    {
        if (await _lanes.TryBeginAsync(position, cancellationToken) is not { } table)
        {
            return null;
        }

        MessageRows rows = new(table, messages);
        return await parts.Writes.TryWriteWithAsync(table, rows, _columns, PutAsync, cancellationToken);

        async Task<LanePosition?> PutAsync(RowBatch batch, IReadOnlyList<RowProblem> refused)
        {
            if (batch.NewColumns > 0 && _columns.IsLimited
                && !_columns.TryConfirm(batch.Kinds.Keys, await _lanes.ReadColumnsAsync(cancellationToken)))
            {
                return null;
            }

            if (refused.Count > 0)
            {
                var rejected = refused.Select(row => (messages[row.Index], row.Message));
                await parts.Rejected.KeepAsync(source, table.Name, position, rejected, cancellationToken);
            }

            PartitionOffset offset =
                after with { Rows = after.Rows + batch.Rows, Rejected = after.Rejected + refused.Count };
            LanePosition? next = await _lanes.TryPutAsync(table, position, batch, offset, cancellationToken);
            if (next is not null)
            {
                counters.CountMessages(batch.Rows, refused.Count);
                lock (_gate)
                {
                    _unflushed.Add((next.Last, batch.Lines.Length));
                }
            }

            return next;
        }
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
