using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;

namespace Cairn.Tables.Folding;

/// <summary>Turns log objects into Parquet files.</summary>
/// <remarks>
/// Steps: (1) read the table with its log; (2) commit new columns; (3) write the files; (4) commit them together with the number and
/// the Kafka offset that each lane has reached, unless another fold has moved one of these lanes; (5) remove the objects.
/// Failure: before (4) nothing has happened. After it, readers skip the objects, and the next fold removes them.
/// </remarks>
internal sealed class Folder(TableCore core)
{
    private const int Rounds = 100;
    private const long IdleLaneBytes = 128;

    // A lane is forgotten when it has had no object for this long. A put that was delayed even longer would double its rows.
    private static readonly TimeSpan NodeLaneLife = TimeSpan.FromHours(1);

    // Since when this node has seen each lane at its number, by its own steady clock, since wall clocks can jump.
    // The cache always has space for the lanes of one table, which could otherwise never be forgotten.
    private readonly LruCache<Dictionary<(string Lane, long Number), long>> _idle =
        new(Math.Max(core.Parts.Memory.ScaleCache(16 << 20), 2 * TableLimits.Lanes * IdleLaneBytes));

    /// <summary>With unique ids, files that were added since a plan may have the ids that it writes.</summary>
    public static bool KeepsIdsUnique(TableState planned, TableState newest) =>
        !planned.Settings.HasUniqueIds || planned.Metadata.Current?.Id == newest.Metadata.Current?.Id;

    /// <summary>Returns once every row that was acknowledged before the call is in a file.</summary>
    public async Task<TableState> FoldAllAsync(TableName name, CancellationToken cancellationToken)
    {
        if (core.Drafts is { } drafts)
        {
            return await drafts.FlushAsync(core.Names, name, cancellationToken);
        }

        TableView view = await core.Log.ReadAsync(name, cancellationToken);
        TableState state = view.State;
        for (int round = 0; view.Unfolded.Any(entry => entry.Number > state.Folded.GetValueOrDefault(entry.Lane)); round++)
        {
            if (round == Rounds)
            {
                throw new TableException(
                    TableError.Busy, $"Too many concurrent changes to the table {name}. Try again.");
            }

            if (await FoldAsync(state.Id, "request", cancellationToken) is not { } folded || !folded.IsCalled(name))
            {
                // The caller must not write to a table that has lost the name during the flush.
                return await FoldAllAsync(name, cancellationToken);
            }

            state = folded;
        }

        return state;
    }

    /// <summary>Folds once, which may leave rows in the log.</summary>
    /// <returns>A recent state of the table; null if it is dropped or has no root.</returns>
    public Task<TableState?> FoldAsync(string id, string trigger, CancellationToken cancellationToken) => TableCore.PlanAsync(async () =>
    {
        long began = core.Time.GetTimestamp();
        if (await ChooseAsync(id, cancellationToken) is not var (view, chosen)) // (1)
        {
            return null;
        }

        if (chosen.Count == 0)
        {
            await core.Log.RemoveAsync(view.Folded, cancellationToken);
            return view.State;
        }

        LogObject[] rows = [.. chosen.Select(item => item.Rows).Where(item => item.Header.Rows > 0)];
        FoldReport report = new($"{view.State.Name}", trigger, rows.Sum(item => (long)item.Header.Rows), 0, TimeSpan.Zero, false);
        try
        {
            TableState state = await core.EnsureColumnsAsync(view.State, rows, cancellationToken); // (2)
            SnapshotFiles older = state.Settings.HasUniqueIds ? await core.ReadFilesAsync(state, cancellationToken) : SnapshotFiles.None;
            IReadOnlyList<DataFile> files = await WriteAsync(state, rows, older.Scans, isFlush: true, cancellationToken); // (3)
            LogEntry[] entries = [.. chosen.Select(item => item.Entry)];
            FileChange change = FileChange.Of(files) with { IsFlush = true };
            if (await core.CommitFilesAsync(state, change, Begin, cancellationToken) is not { } folded) // (4)
            {
                return view.State;
            }

            core.Events.OnFolded(report with
            {
                SizeBytes = files.Sum(file => file.SizeBytes),
                Duration = core.Time.GetElapsedTime(began),
                IsSuccess = true,
            });
            await core.Log.RemoveAsync(view.Folded.Concat(entries), cancellationToken); // (5)
            return folded;

            MetadataEdit? Begin(TableState newest) => KeepsIdsUnique(state, newest) ? Advance(view, newest, chosen) : null;
        }
        catch (TableException)
        {
            core.Events.OnFolded(report with { Duration = core.Time.GetElapsedTime(began) });
            throw;
        }
    });

    /// <summary>Writes rows as files of a table that has their columns, and deletes for the rows with their ids in other files.</summary>
    public Task<IReadOnlyList<DataFile>> WriteAsync(
        TableState state, IReadOnlyList<LogObject> rows, IReadOnlyList<ScanFile> replaced, bool isFlush,
        CancellationToken cancellationToken)
    {
        if (rows.Count == 0)
        {
            return Task.FromResult<IReadOnlyList<DataFile>>([]);
        }

        TableScan scan = new(
            state.Id, state.Metadata.Columns, [], [.. rows.Select(item => item.NamedAsIn(state.Metadata))], state.Settings.HasUniqueIds);
        return core.Parts.Engine.WriteAsync(new WriteJob(scan, state.Target with { MovesRows = isFlush }, replaced), cancellationToken);
    }

    private async Task<(TableView View, List<(LogEntry Entry, LogObject Rows)> Chosen)?> ChooseAsync(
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

        return (view, FoldPlan.Choose(view, await core.Log.LoadAsync(view.Unfolded, cancellationToken), cut, core.Parts));
    }

    /// <returns>Null: another fold has taken some of these objects.</returns>
    private MetadataEdit? Advance(TableView view, TableState newest, List<(LogEntry Entry, LogObject Rows)> chosen)
    {
        LogEntry[] entries = [.. chosen.Select(item => item.Entry)];
        if (entries.Any(entry => newest.Folded.GetValueOrDefault(entry.Lane) != view.State.Folded.GetValueOrDefault(entry.Lane)))
        {
            return null;
        }

        HashSet<string> listed = [.. view.Listed.Select(entry => entry.Lane)];
        Dictionary<(string Lane, long Number), long> known = _idle.Find(newest.Id) ?? [], idle = newest.Folded
            .Where(lane => !listed.Contains(lane.Key) && !LogEntry.IsOfSource(lane.Key))
            .Select(lane => (lane.Key, lane.Value))
            .ToDictionary(lane => lane, lane => known.GetValueOrDefault(lane, core.Time.GetTimestamp()));
        _idle.Put(newest.Id, idle, idle.Count * IdleLaneBytes);
        Dictionary<string, long> folded = new(newest.Folded.Where(lane => !idle.TryGetValue((lane.Key, lane.Value), out long since)
            || core.Time.GetElapsedTime(since) < (LogEntry.IsOfNode(lane.Key) ? NodeLaneLife : ProducerLimit.Life)));
        Array.ForEach(entries, entry => folded[entry.Lane] = entry.Number);
        ReplayLanes.KeepTogether(newest.Folded, folded);
        MetadataEdit edit = core.Roots.Edit(newest).SetProperty(TableProperties.Folded, JsonText.EncodeText(folded));
        ProducerLimit.Record(edit, newest, folded);
        return TableOffsets.Set(edit, newest, chosen
            .Where(item => item.Rows.Header.Offset is not null)
            .Select(item => (item.Entry.Lane, item.Rows.Header.Offset!)));
    }
}
