using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Writing;

/// <summary>Writes one node's rows for one table as numbered log objects. Rows that arrive during a put share the next one.</summary>
/// <remarks>
/// Invariants: one number is under way at a time, and the next is used only after it is durable, so only a restore leaves a gap,
/// which readers skip. If the outcome of a put stays unknown, the lane goes on under a new name.
/// </remarks>
internal sealed class Lane(TableCore core, string tableId, SemaphoreSlim turns)
{
    private const int ObjectBytes = 8 << 20;

    // So many writers share the cost of an object well enough, and need no spacing.
    private const int LargeGroup = 32;

    // Every object costs a put, a delete, and a read on each node that answers queries. This bounds their number under load.
    private static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(3);

    // A synced put costs as much processor time as a hundred requests. Writers that have just been answered are therefore given this
    // long to come back. Otherwise they would settle into two halves that take turns, each waiting for the other's put.
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(3);

    private readonly long _objectBytes = Math.Min(ObjectBytes, core.Parts.ScaleJob(FlushPlan.FlushBytes));
    private readonly Lock _gate = new();
    private readonly Queue<(RowBatch Batch, TaskCompletionSource<TableOutline?> Done)> _waiting = new();
    private LogEntry? _last;
    private bool _isWriting;
    private (int Count, TaskCompletionSource? HasCome) _expected;

    /// <returns>
    /// The table just before the write. If the batch fits it, the rows are durable; if not, none is written.
    /// </returns>
    public Task<TableOutline?> AppendAsync(RowBatch batch)
    {
        TaskCompletionSource<TableOutline?> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool starts;
        lock (_gate)
        {
            _waiting.Enqueue((batch, done));
            (starts, _isWriting) = (!_isWriting, true);
            if (_waiting.Count == _expected.Count)
            {
                _expected.HasCome?.TrySetResult();
            }
        }

        if (starts)
        {
            core.Parts.Work.Start(WriteAllAsync);
        }

        return done.Task;
    }

    private async Task WriteAllAsync()
    {
        while (TakeGroup() is { Count: > 0 } group)
        {
            long began = core.Time.GetTimestamp();
            try
            {
                TableOutline? seen = await WriteInTurnAsync([.. group.Select(waiter => waiter.Batch)]);
                TaskCompletionSource? gathered = Expect(group.Count);
                group.ForEach(waiter => waiter.Done.SetResult(seen));
                if (gathered is not null)
                {
                    using ITimer limit = core.Time.CreateTimer(_ => gathered.TrySetResult(), null, Gathering, Timeout.InfiniteTimeSpan);
                    await gathered.Task;
                }
            }
            catch (Exception failure)
            {
                group.ForEach(waiter => waiter.Done.SetException(failure));
            }

            if (group.Count < LargeGroup && Spacing - core.Time.GetElapsedTime(began) is { TotalMilliseconds: >= 1 } rest)
            {
                await Task.Delay(rest, core.Time);
            }
        }
    }

    /// <summary>Is set when as many more writers have come. Null for a lone one, whom nobody needs to wait for.</summary>
    private TaskCompletionSource? Expect(int answered)
    {
        lock (_gate)
        {
            int count = _waiting.Count + answered;
            _expected = (count, count > 1 ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null);
            return _expected.HasCome;
        }
    }

    private List<(RowBatch Batch, TaskCompletionSource<TableOutline?> Done)> TakeGroup()
    {
        List<(RowBatch, TaskCompletionSource<TableOutline?>)> group = [];
        lock (_gate)
        {
            // An object is folded whole, so it has no more rows than one batch may have.
            for ((int size, int rows) = (0, 0); size < _objectBytes && _waiting.TryPeek(out var next)
                && (rows += next.Batch.Rows) <= TableLimits.BatchRows; size += next.Batch.Lines.Length)
            {
                group.Add(_waiting.Dequeue());
            }

            _isWriting = group.Count > 0;
        }

        return group;
    }

    private async Task<TableOutline?> WriteInTurnAsync(RowBatch[] batches)
    {
        await turns.WaitAsync();
        try
        {
            // The root tells what the names of columns mean now, and whether another node has dropped the table.
            TableOutline? seen = await core.Names.ReadOutlineAsync(batches[0].TableName, tableId, CancellationToken.None);
            if (seen is not null && Array.FindAll(batches, batch => batch.Fits(seen)) is [_, ..] fitting)
            {
                await PutAsync(fitting, seen);
                await LogFence.PassAsync(core.Roots, seen, CancellationToken.None);
            }

            return seen;
        }
        finally
        {
            turns.Release();
        }
    }

    private async Task PutAsync(RowBatch[] batches, TableOutline table)
    {
        LogEntry entry = _last is { } last
            ? last with { Number = last.Number + 1 }
            : new(tableId, LogEntry.NodePrefix + core.Parts.NewId(), 1);
        long written = await core.Log.ReadNextTimeAsync(tableId, batches[0], core.Time.GetUtcNow(), CancellationToken.None);
        LogObject item = LogObject.Encode(entry.Key, batches, written, table);
        _last = null;
        // Nobody else writes to this lane, so only an earlier try with the same bytes can be there. A condition would prevent nothing,
        // and would cost the store a second round of syncs.
        await core.Parts.PutPatientlyAsync(entry.Key, item.Content, PutCondition.None, CancellationToken.None);
        core.Log.Remember(item);
        _last = entry;
    }
}
