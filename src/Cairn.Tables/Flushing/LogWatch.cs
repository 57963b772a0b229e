using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Log;
using Cairn.Tables.Nodes;
using Cairn.Tables.Rows;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Flushing;

/// <summary>Lists the logs of all tables again and again, and folds those that are due.</summary>
/// <remarks>
/// Each table has an owner among the live nodes, which only saves work: any other node folds a log that is long overdue, and two
/// folds may race. A long fold outlasts its round, so it holds up no other table.
/// </remarks>
internal sealed class LogWatch(TableCore core, Flusher flusher, NodeRegistry nodes, BackgroundWork background)
{
    private const long FlushBytes = 64 << 20;
    private const int FlushObjects = 2_000;
    private const int PausePerListing = 10;

    // A small fold mostly waits for the store. One at a time, a node could not fold a thousand tables in a minute.
    private const int FlushesAtOnce = 8;

    private static readonly TimeSpan BusyPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdlePause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TakeOver = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private readonly AsyncLock _slots = new(FlushesAtOnce);
    private readonly Dictionary<string, LogLevelState> _logs = [];
    private TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasRested;

    public LogBacklog Backlog
    {
        get
        {
            lock (_gate)
            {
                var logs = _logs.Values;
                return new(logs.Count, logs.Sum(log => (long)log.Objects), logs.Sum(log => log.SizeBytes), logs.Sum(log => log.Rows));
            }
        }
    }

    /// <summary>Notes rows that this node is about to write.</summary>
    /// <exception cref="TableException">Busy: the table's log is full.</exception>
    public void Admit(TableOutline table, RowBatch batch)
    {
        lock (_gate)
        {
            bool wasIdle = _logs.Count == 0;
            LogLevelState log = LevelOf(table.Id);
            bool isFull = log.SizeBytes >= core.Parts.Memory.ScaleCache(TableLimits.LogBytes) || log.Objects >= TableLimits.LogObjects;
            if (isFull && !log.IsInherited)
            {
                StuckTable? stuck = core.Stuck.List().FirstOrDefault(one => (one.TableId, one.Step) == (table.Id, StuckTables.Flush));
                throw new TableException(TableError.Busy, stuck is null
                    ? $"The log of {table.Name} is full because rows arrive faster than they are flushed. Try again in a moment. "
                        + "To avoid this, send larger batches or load files."
                    : $"The log of {table.Name} is full because its flush keeps failing. {stuck.Message}");
            }

            log.NewRows += batch.Rows;
            log.SizeBytes += batch.Lines.Length;
            if (wasIdle || (log.NewRows > batch.Rows && log.NewRows >= RowsOf(table)))
            {
                _wake.TrySetResult();
            }
        }
    }

    /// <summary>Ends the pause before the next round, because a writer is waiting for a flush.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            _wake.TrySetResult();
        }
    }

    /// <summary>Lists the logs once and flushes those that are due. Returns the delay before the next round.</summary>
    public async ValueTask<TimeSpan?> StepAsync(CancellationToken cancellationToken)
    {
        if (await core.Home.IsCopyAsync(cancellationToken))
        {
            Rest();
            return IdlePause;
        }

        long began = core.Time.GetTimestamp();
        ILookup<string, LogEntry> listed =
            (await LogEntry.ListAsync(core.Store, StoreKeys.Log, cancellationToken)).ToLookup(entry => entry.TableId);
        long listedAt = core.Time.GetTimestamp();

        // The logs grow during the rest, and with them the next listing. Without a limit, each round could be longer than the last.
        TimeSpan rest = core.Time.GetElapsedTime(began, listedAt) * PausePerListing;
        rest = rest < core.Parts.Options.FlushInterval ? rest : core.Parts.Options.FlushInterval;
        List<Task> looks = [];
        foreach ((string id, LogLevelState log) in Note(listed).Where(pair => pair.Log.RestsUntil <= began))
        {
            AsyncLock.Holder slot = await _slots.AcquireAsync(cancellationToken);
            looks.Add(LookInSlotAsync(slot, id, log, [.. listed[id]], rest));
        }

        await Task.WhenAll(looks).EndsWithinAsync(BusyPause, core.Time);

        // The rest keeps listings rare, so the time of the folds counts towards it. Otherwise a node that is behind would pause longest.
        TimeSpan left = rest - core.Time.GetElapsedTime(listedAt);
        return (Backlog.Tables == 0 ? IdlePause : BusyPause) + (left > TimeSpan.Zero ? left : TimeSpan.Zero);
    }

    /// <summary>Waits between two rounds. The wait ends early if rows that arrived since the last listing need attention.</summary>
    public async Task WaitAsync(TimeSpan pause, CancellationToken cancellationToken)
    {
        // Only StepAsync replaces this field, and it never runs during the wait.
        TaskCompletionSource wake = _wake;
        using ITimer timer = core.Time.CreateTimer(_ => wake.TrySetResult(), null, pause, Timeout.InfiniteTimeSpan);
        using CancellationTokenRegistration stop = cancellationToken.Register(() => wake.TrySetResult());
        await wake.Task;
    }

    private void Rest()
    {
        lock (_gate)
        {
            _logs.Clear();
            _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        if (!_hasRested)
        {
            _hasRested = true;
            core.Events.OnNoted("The tables bucket is a copy. Its tables can be read, and are neither flushed nor "
                + "maintained until a client writes to one of them here.");
        }
    }

    private List<(string Id, LogLevelState Log)> Note(ILookup<string, LogEntry> listed)
    {
        lock (_gate)
        {
            foreach (string id in _logs.Keys.Union(listed.Select(table => table.Key)).ToArray().Where(id => !LevelOf(id).IsBusy))
            {
                LogLevelState log = LevelOf(id);
                if (log.NewRows == 0 && !listed.Contains(id))
                {
                    _logs.Remove(id);
                    core.Stuck.NoteSuccess(id, StuckTables.Flush);
                }

                (log.Objects, log.SizeBytes, log.Rows, log.NewRows) = (listed[id].Count(), listed[id].Sum(entry => entry.SizeBytes), 0, 0);
                log.IsInherited |= _hasRested;
            }

            _hasRested = false;
            _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return [.. listed.Select(table => (table.Key, Log: _logs[table.Key]))
                .Where(pair => !pair.Log.IsBusy).OrderBy(pair => pair.Log.Since)];
        }
    }

    private async Task LookInSlotAsync(AsyncLock.Holder slot, string id, LogLevelState log, LogEntry[] listed, TimeSpan rest)
    {
        using (slot)
        {
            if (!background.TryBegin())
            {
                return;
            }

            log.IsBusy = true;
            try
            {
                await TryLookAtAsync(id, log, listed, rest, background.Stopping);
            }
            catch (OperationCanceledException)
            {
                // The node is stopping.
            }
            finally
            {
                lock (_gate)
                {
                    log.IsBusy = false;
                }

                background.End();
            }
        }
    }

    private async Task TryLookAtAsync(string id, LogLevelState log, LogEntry[] listed, TimeSpan rest, CancellationToken cancellationToken)
    {
        try
        {
            await LookAtAsync(id, log, listed, rest, cancellationToken);
        }
        catch (FileGoneException)
        {
            // Another node has just folded this log.
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            log.RestsUntil = core.Time.GetTimestamp() + (long)(FailurePause.TotalSeconds * core.Time.TimestampFrequency);
            core.Stuck.NoteFailure(id, StuckTables.Flush, failure);
            core.NoteFailure(
                TableJobs.Flush, $"Flushing the log of the table {core.Roots.FindCached(id)?.Name.ToString() ?? id}", failure);
        }
    }

    private async Task LookAtAsync(string id, LogLevelState log, LogEntry[] listed, TimeSpan rest, CancellationToken cancellationToken)
    {
        // An old state at worst makes a flush look due that then finds little to do.
        if ((core.Roots.FindCached(id) ?? await core.Roots.ReadOutlineAsync(id, cancellationToken)) is not { } state)
        {
            return;
        }

        if (log.Oldest is not null && !listed.Contains(log.Oldest))
        {
            // Another node has flushed the log.
            (log.Oldest, log.Since) = (null, core.Time.GetTimestamp());
            core.Stuck.NoteSuccess(id, StuckTables.Flush);
        }

        log.Oldest ??= listed[0];
        bool isOwner = nodes.Owns(id);
        TimeSpan age = core.Time.GetElapsedTime(log.Since), interval = state.Settings.FlushIntervalSeconds > 0
            ? TimeSpan.FromSeconds(state.Settings.FlushIntervalSeconds)
            : core.Parts.Options.FlushInterval;
        if (isOwner && state.Dropped is null && !log.IsInherited)
        {
            await CountAsync(log, TableView.ChooseUnfolded(state, listed, static _ => true), cancellationToken);
        }

        // The pause between two rounds counts towards the interval.
        string? trigger = age >= (isOwner ? interval - (2 * BusyPause) - rest : interval + TakeOver) ? "time"
            : log.Rows >= RowsOf(state) ? "rows"
            : log.SizeBytes >= core.Parts.ScaleJob(FlushBytes) * (isOwner ? 1 : 2) ? "size"
            : log.Objects >= FlushObjects * (isOwner ? 1 : 4) ? "size"
            : null;
        if (trigger is not null && !await core.Home.IsCopyAsync(cancellationToken))
        {
            long began = core.Time.GetTimestamp();
            try
            {
                await flusher.FlushAsync(id, trigger, cancellationToken);
                (log.Oldest, log.Since, log.Objects, log.SizeBytes, log.Rows) = (null, began, 0, 0, 0);
            }
            finally
            {
                log.IsInherited = false;
            }
        }
    }

    /// <summary>A listing has only the compressed sizes, so objects have to be read.</summary>
    /// <remarks>Each is counted once. Otherwise logs that outgrow the cache would be read from the store in every round.</remarks>
    private async Task CountAsync(LogLevelState log, List<LogEntry> unfolded, CancellationToken cancellationToken)
    {
        Dictionary<string, LaneCount> lanes = [];
        List<LogEntry> added = [];
        foreach (IGrouping<string, LogEntry> lane in unfolded.GroupBy(entry => entry.Lane))
        {
            LaneCount count = lanes[lane.Key] = log.Lanes.GetValueOrDefault(lane.Key) is { } known && known.First == lane.First()
                ? known
                : new LaneCount(lane.First(), 0, 0, 0);
            added.AddRange(lane.Skip(count.Objects));
        }

        foreach ((LogEntry entry, LogObject rows) in added.Zip(await core.Log.LoadAsync(added, cancellationToken)))
        {
            LaneCount count = lanes[entry.Lane];
            lanes[entry.Lane] = new(count.First, count.Objects + 1, count.Rows + rows.Header.Rows, count.SizeBytes + rows.Header.SizeBytes);
        }

        (log.Lanes, log.Rows, log.SizeBytes) = (lanes, lanes.Values.Sum(lane => lane.Rows), lanes.Values.Sum(lane => lane.SizeBytes));
    }

    private int RowsOf(TableOutline table) => table.Settings.BufferSize > 0 ? table.Settings.BufferSize : core.Parts.Options.FlushRows;

    private LogLevelState LevelOf(string id) =>
        _logs.TryGetValue(id, out LogLevelState? log) ? log : _logs[id] = new LogLevelState { Since = core.Time.GetTimestamp() };
}
