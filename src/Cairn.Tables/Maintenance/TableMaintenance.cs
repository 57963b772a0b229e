using Cairn.Primitives.Clocks;
using Cairn.Primitives.Jobs;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Nodes;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Maintenance;

/// <summary>Looks after the tables that this node owns: retention, compaction, keys, expiry, orphans, and dropped tables.</summary>
internal sealed class TableMaintenance(TableCore core, NodeRegistry nodes, TableBackups backups, Flusher flusher)
{
    // One table must not keep the others waiting.
    private const long BytesPerRound = 2L << 30;

    private readonly OrphanSweep _orphans = new(core);
    private readonly Retention _retention = new(core);
    private readonly KeyIndexer _indexer = new(core);
    private readonly TableSchedule _schedule = new(core);

    // By table, the fence of the unfinished purge that the last round has seen.
    private readonly Dictionary<string, string?> _purges = [];

    /// <summary>Makes commits start the work that should not wait for the next round.</summary>
    public void WatchCommits(BackgroundWork background) => core.Committed += commit => _schedule.Notice(commit, background, KeepUpAsync);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        IReadOnlySet<string> backupTags = await backups.ListTagsAsync(cancellationToken);
        List<ListedObject> runs = nodes.Owns(StoreKeys.Keys) ? await core.Store.ListAllAsync(StoreKeys.Keys, cancellationToken) : [];
        string[] ids =
            [.. (await core.Store.ListAllAsync(StoreKeys.Roots, cancellationToken)).Select(root => root.Key[StoreKeys.Roots.Length..])];
        foreach (string id in ids)
        {
            if (await core.Home.IsCopyAsync(cancellationToken))
            {
                return;
            }

            if (!nodes.Owns(id) || await TryStepAsync(id, state => KeepAsync(state, backupTags, cancellationToken), cancellationToken))
            {
                core.Stuck.NoteSuccess(id, StuckTables.Maintenance);
            }
        }

        // A node of an earlier release removes a dropped table without its key index.
        HashSet<string> folders = [.. ids.Select(StoreKeys.KeysOf)];
        await core.Store.DeleteAllAsync(
            runs.Select(run => run.Key).Where(key => !folders.Contains(key[..(key.LastIndexOf('/') + 1)])), cancellationToken);
        if (nodes.Owns(StoreKeys.Turns))
        {
            await PendingNumbers.SweepTicketsAsync(core.Parts, cancellationToken);
        }

        if (nodes.Owns(StoreKeys.Results))
        {
            await ResultPages.SweepAsync(core.Parts, cancellationToken);
        }
    }

    /// <summary>Compacts a table on request, and indexes the result.</summary>
    /// <returns>The number of files that were replaced.</returns>
    public async Task<int> CompactAsync(TableName name, CancellationToken cancellationToken) => await _schedule.InTurnAsync(
        (await core.Names.ReadAsync(name, cancellationToken)).Id,
        async () => await CompactAsync(await core.Names.ReadAsync(name, cancellationToken), isRequested: true, cancellationToken),
        cancellationToken);

    private async Task<int> CompactAsync(TableState state, bool isRequested, CancellationToken cancellationToken)
    {
        if (CompactionPlan.FindObstacle(state) is { } obstacle)
        {
            throw TableException.Invalid(obstacle);
        }

        SnapshotFiles files = await core.ReadFilesAsync(state, cancellationToken);
        if (!state.IsManaged && files.Live.FirstOrDefault(entry => entry.File.Partition is null) is { } unplaced)
        {
            throw unplaced.File.UnknownPartition();
        }

        _schedule.NoteCompaction(state.Id);
        long used = 0;
        IEnumerable<CompactionStep> steps = CompactionPlan
            .Choose(files.Scans, TimeText.ToDay(core.Time.GetUtcNow()), core.Parts, mergesAll: isRequested && state.IsManaged)
            .TakeWhile(step => (used += step.ReplacedBytes) - step.ReplacedBytes < BytesPerRound);
        int replaced;
        try
        {
            replaced = await new Compactor(core, state).RunAsync(steps, cancellationToken);
        }
        catch (Exception failure) when (failure is TableException or FileGoneException)
        {
            // The other steps may have succeeded.
            await _indexer.RunAsync(state, isPurging: false, cancellationToken);
            throw;
        }

        await _indexer.RunAsync(state, isPurging: false, cancellationToken);
        return replaced;
    }

    /// <returns>False if the step has failed.</returns>
    private async Task<bool> TryStepAsync(string id, Func<TableState, Task> step, CancellationToken cancellationToken)
    {
        try
        {
            return await _schedule.InTurnAsync(
                id,
                async () =>
                {
                    await (await core.Roots.ReadAsync(id, cancellationToken) is { } state ? step(state) : Task.CompletedTask);
                    return true;
                },
                cancellationToken);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            core.Stuck.NoteFailure(id, StuckTables.Maintenance, failure);
            core.NoteFailure(
                TableJobs.Maintenance, $"Maintenance of the table {core.Roots.FindCached(id)?.Name.ToString() ?? id}", failure);
            return false;
        }
    }

    private async Task KeepUpAsync(TableState committed, bool compacts, CancellationToken cancellationToken)
    {
        // A step that keeps failing is tried only once in each round.
        if (!core.Stuck.List().Any(stuck => (stuck.TableId, stuck.Step) == (committed.Id, StuckTables.Maintenance)))
        {
            await TryStepAsync(committed.Id, StepAsync, cancellationToken);
        }

        async Task StepAsync(TableState state) =>
            await (state.Dropped is not null || await core.Home.IsCopyAsync(cancellationToken) ? Task.CompletedTask
                : compacts ? CompactAsync(state, isRequested: false, cancellationToken)
                : await _indexer.IsDueAsync(state, cancellationToken) ? _indexer.RunAsync(state, isPurging: false, cancellationToken)
                : Task.CompletedTask);
    }

    private async Task KeepAsync(TableState state, IReadOnlySet<string> backupTags, CancellationToken cancellationToken)
    {
        if (state.Dropped is not null)
        {
            await RemoveIfDueAsync(state, cancellationToken);
            return;
        }

        // A purge that is still unfinished a round later has probably lost its node. If not, its caller waits for this run.
        bool isAbandoned = _purges.Remove(state.Id, out string? fence) && state.IsPurging && fence == state.PurgeFence;
        if (isAbandoned)
        {
            await new RowPurge(core, flusher).ResumeAsync(state, cancellationToken);
            return;
        }

        if (state.IsPurging)
        {
            _purges[state.Id] = state.PurgeFence;
        }

        await core.Roots.EditAsync(state.Id, newest => Expire(newest, backupTags), cancellationToken);
        state = await _retention.RunAsync(state, BytesPerRound, cancellationToken);
        if (state.CollectsGarbage && await _orphans.RunIfDueAsync(state, cancellationToken) is > 0 and var deleted)
        {
            core.Events.OnNoted($"Deleted {deleted} files that the table {state.Name} no longer needs.");
        }

        if (CompactionPlan.FindObstacle(state) is null)
        {
            await CompactAsync(state, isRequested: false, cancellationToken);
        }
    }

    /// <summary>Removes the tags of backups that are gone, and the branches, tags and snapshots that are too old.</summary>
    private MetadataEdit? Expire(TableState state, IReadOnlySet<string> backupTags)
    {
        DateTimeOffset now = core.Time.GetExpiryTime();
        string[] stale =
        [
            .. state.Metadata.Refs.Keys.Where(tag => BackupName.IsSettledTag(tag, now) && !backupTags.Contains(tag)),
            .. state.CollectsGarbage ? ExpiryPlan.ChooseRefs(state, now) : [],
        ];
        HashSet<long> expired = state.CollectsGarbage ? ExpiryPlan.Choose(state, state.Metadata.Refs.Keys.Except(stale), now) : [];
        if (stale.Length + expired.Count == 0)
        {
            return null;
        }

        MetadataEdit edit = core.Roots.Edit(state);
        Array.ForEach(stale, tag => edit.SetRef(tag, null));
        edit.RemoveSnapshots(expired);
        return edit;
    }

    private async Task RemoveIfDueAsync(TableState state, CancellationToken cancellationToken)
    {
        DateTimeOffset limit = core.Time.GetExpiryTime().AddDays(-core.Parts.Options.BackupRetentionDays);
        bool IsDue(TableState table) => table.Dropped < limit || core.Staged.IsAbandoned(table);
        if (!state.IsPurged && IsDue(state))
        {
            // A crash may have interrupted a replacement, in which this table is either the old one or the new one.
            await core.Names.CompleteSuccessionAsync(state, cancellationToken);
            await core.Names.FindAsync(state.Name, cancellationToken);
        }

        TableState? purged = state.IsPurged ? state : await core.Roots.EditAsync(
            state.Id,
            newest => IsDue(state) && IsDue(newest)
                ? core.Roots.Edit(newest).SetProperty(TableProperties.Purged, "true")
                : null,
            cancellationToken);
        if (purged is { IsPurged: true } && await TableRemoval.RunAsync(core.Store, purged, cancellationToken) is > 0 and var deleted)
        {
            core.Events.OnNoted($"Deleted {deleted} files of the dropped table {state.Name}.");
        }
    }
}
