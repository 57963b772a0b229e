using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Flushing;

/// <summary>Turns log objects into Parquet files.</summary>
/// <remarks>
/// Steps: (1) read the table with its log; (2) commit new columns; (3) write the files; (4) commit them together with the number and
/// the Kafka offset that each lane has reached, unless another flush has moved one of these lanes or a restore has changed their
/// objects; (5) remove the objects.
/// Failure: before (4) nothing has happened. After it, readers skip the objects, and the next flush removes them.
/// </remarks>
internal sealed class Flusher(TableCore core)
{
    private const int Rounds = 100;

    private readonly IdleLanes _idle = new(core.Parts);

    /// <summary>Returns once every row that was acknowledged before the call is in a file.</summary>
    public async Task<TableState> FlushAllAsync(TableName name, CancellationToken cancellationToken)
    {
        if (core.Drafts is { } drafts)
        {
            return await drafts.FlushAsync(core.Names, name, cancellationToken);
        }

        TableView view = await core.Log.ReadAsync(name, cancellationToken);
        (TableState state, IReadOnlyList<LogEntry> due) = (view.State, view.Unfolded);
        for (int round = 0; due.Any(entry => entry.Number > state.Folded.GetValueOrDefault(entry.Lane)); round++)
        {
            if (round == Rounds)
            {
                throw new TableException(
                    TableError.Busy, $"Too many concurrent changes to the table {name}. Try again.");
            }

            TableState? folded = await FlushAsync(state.Id, "request", cancellationToken);
            if (folded?.Root.Version <= state.Root.Version && await core.Log.FindAsync(state.Id, cancellationToken) is { } newer)
            {
                // A restore may have removed some of the objects, and then no flush reaches their numbers.
                (folded, due) = (newer.State, [.. due.IntersectBy(newer.Listed.Select(entry => entry.Key), entry => entry.Key)]);
            }

            if (folded is null || !folded.IsCalled(name))
            {
                // The caller must not write to a table that has lost the name during the flush.
                return await FlushAllAsync(name, cancellationToken);
            }

            state = folded;
        }

        return state;
    }

    /// <summary>Folds once, which may leave rows in the log.</summary>
    /// <returns>A recent state of the table; null if it is dropped or has no root.</returns>
    public Task<TableState?> FlushAsync(string id, string trigger, CancellationToken cancellationToken) => TableCore.PlanAsync(async () =>
    {
        long began = core.Time.GetTimestamp();
        if (await ChooseAsync(id, cancellationToken) is not var (view, chosen, maxHorizon)) // (1)
        {
            return null;
        }

        await core.Log.Leftovers.RemoveAsync(view.State.Outline, view.Leftovers, cancellationToken);
        if (chosen.Count == 0)
        {
            await core.Log.RemoveAsync(view.State, view.Folded, cancellationToken);
            return view.State;
        }

        LogObject[] rows = [.. chosen.Select(item => item.Rows).Where(item => item.Header.Rows > 0)];
        FlushReport report = new($"{view.State.Name}", trigger, rows.Sum(item => (long)item.Header.Rows), 0, TimeSpan.Zero, false);
        try
        {
            TableState state = await core.EnsureColumnsAsync(view.State, rows, cancellationToken); // (2)
            SnapshotFiles older = state.Settings.HasUniqueIds ? await core.ReadFilesAsync(state, cancellationToken) : SnapshotFiles.None;
            IReadOnlyList<DataFile> files = await WriteAsync(state, rows, older.Scans, isFlush: true, cancellationToken); // (3)
            LogEntry[] entries = [.. chosen.Select(item => item.Entry)];
            FileChange change =
                FileChange.Of(files) with { IsFlush = true, IsValidAsync = stop => core.Log.IsAsListedAsync(view, entries, stop) };
            TableCore.Rebase? rebase = state.Settings.HasUniqueIds ? new Replacements(core, rows).RebaseAsync : null;
            if (await core.CommitFilesAsync(state, change, Begin, rebase, cancellationToken) is not { } folded) // (4)
            {
                return view.State;
            }

            core.Stuck.NoteSuccess(id, StuckTables.Flush);
            core.Events.OnFlushed(report with
            {
                SizeBytes = files.Sum(file => file.SizeBytes),
                Duration = core.Time.GetElapsedTime(began),
                IsSuccess = true,
            });
            await core.Log.RemoveAsync(folded, view.Folded.Concat(entries), cancellationToken); // (5)
            return folded;

            MetadataEdit? Begin(TableState newest) => Advance(view, newest, chosen, maxHorizon);
        }
        catch (TableException)
        {
            core.Events.OnFlushed(report with { Duration = core.Time.GetElapsedTime(began) });
            throw;
        }
    });

    /// <summary>Writes rows as files of a table that has their columns, and deletes for the rows with their ids in other files.</summary>
    public async Task<IReadOnlyList<DataFile>> WriteAsync(
        TableState state, IReadOnlyList<LogObject> rows, IReadOnlyList<ScanFile> replaced, bool isFlush,
        CancellationToken cancellationToken)
    {
        if (rows.Count == 0)
        {
            return [];
        }

        TableScan scan = new(
            state.Id, state.Metadata.Columns, [], [.. rows.Select(item => item.NamedAsIn(state.Metadata))], state.Settings.HasUniqueIds);
        IReadOnlyList<DataFile> written =
            await core.Parts.Engine.WriteAsync(new WriteJob(scan, state.Target with { MovesRows = isFlush }), cancellationToken);
        try
        {
            return [.. written, .. await new Replacements(core, rows).DeleteAsync(state, written, replaced, cancellationToken)];
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // A flush that keeps failing would otherwise store its rows again with every attempt.
            await core.Roots.TidyAsync(written.Select(file => file.Key), cancellationToken);
            throw;
        }
    }

    private async Task<(TableView View, List<(LogEntry Entry, LogObject Rows)> Chosen, long MaxHorizon)?> ChooseAsync(
        string id, CancellationToken cancellationToken)
    {
        TableView? view = await core.Log.FindAsync(id, cancellationToken);
        long cut = long.MaxValue;
        if (view is { State.Settings.HasUniqueIds: true, Unfolded.Count: > 0 })
        {
            // A listing can miss a row and meet a later one with its id. Folded second, the older row would win. A second listing
            // has all rows that were acknowledged before any row of the first was written.
            cut = (await core.Log.LoadAsync(view.Unfolded, cancellationToken)).Max(item => item.Written);
            view = await core.Log.FindAsync(id, cancellationToken);
        }

        if (view is not { State.Dropped: null })
        {
            return null;
        }

        List<LogObject> objects = await core.Log.LoadAsync(view.Unfolded, cancellationToken);
        List<(LogEntry Entry, LogObject Rows)> chosen = FlushPlan.Choose(view, objects, cut, core.Parts);
        return (view, chosen, LogLeftovers.FindMaxHorizon(objects.Except(chosen.Select(item => item.Rows))));
    }

    /// <returns>Null: some of these objects were flushed by another or have become void, or a restore has replaced the table.</returns>
    private MetadataEdit? Advance(TableView view, TableState newest, List<(LogEntry Entry, LogObject Rows)> chosen, long maxHorizon)
    {
        LogEntry[] entries = [.. chosen.Select(item => item.Entry)];
        if (newest.HasUndone(view.State)
            || (newest.Outline.Horizon > view.State.Outline.Horizon
                && chosen.Exists(item => LogLeftovers.IsLeftover(newest.Outline, item.Rows)))
            || entries.Any(entry => newest.Folded.GetValueOrDefault(entry.Lane) != view.State.Folded.GetValueOrDefault(entry.Lane)))
        {
            return null;
        }

        Dictionary<string, long> forgotten = _idle.ChooseForgotten(newest, view.Listed, maxHorizon);
        Dictionary<string, long> folded = new(newest.Folded.Where(lane => !forgotten.ContainsKey(lane.Key)));
        foreach (LogEntry entry in entries)
        {
            ReplayLanes.OpenGap(folded, entry, core.Parts.NewId);
            folded[entry.Lane] = entry.Number;
        }

        ReplayLanes.KeepTogether(newest.Folded, folded);
        MetadataEdit edit = core.Roots.Edit(newest).SetProperty(TableProperties.Folded, JsonText.EncodeText(folded));
        ProducerLimit.Record(edit, newest, folded);
        LogLeftovers.RaiseHorizon(edit, newest, forgotten.Values);
        return TableOffsets.Set(edit, newest, chosen
            .Where(item => item.Rows.Header.Offset is not null)
            .Select(item => (item.Entry.Lane, item.Rows.Header.Offset!)));
    }
}
