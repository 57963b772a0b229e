using System.Text.Json.Nodes;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Maintenance;

/// <summary>Erases the deleted and replaced rows of a table from all of its objects.</summary>
/// <remarks>
/// Steps: (1) flush, and list the table's files; (2) commit a new fence, after which no change that was planned earlier can commit;
/// (3) rewrite the files that have deletes, and then the manifests, whose bounds hold values; (4) expire all older snapshots; (5) delete
/// the listed files and those of the expired snapshots, unless the table needs them; (6) rebuild the key index and end the purge.
/// Failure: the table records that a purge is unfinished. Running it again from the start completes it, which maintenance does.
/// </remarks>
internal sealed class RowPurge(TableCore core, Flusher flusher)
{
    public const string Remainder = "The history of the table is gone, also from earlier backups of the tables. "
        + "Deleted rows can still exist outside the table: in Kafka topics and rejected messages, in stored "
        + "query results, in the caches of nodes, in dropped tables, in backups and replicas of the store, and in space on the drives "
        + "that has not been reclaimed yet.";

    private const int MaxRounds = 10;

    public async Task RunAsync(TableName name, CancellationToken cancellationToken)
    {
        await core.Parts.RequirePurgeAsync(cancellationToken);
        TableState table = DemandNoRefs((await flusher.FlushAllAsync(name, cancellationToken)).RequireManaged());
        (TableState fenced, List<ListedObject> listed) = await FenceAsync(table, state => Demand(state, name), cancellationToken);
        try
        {
            await EraseAsync(fenced, listed, cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.Conflict)
        {
            if (!await AwaitSuccessorAsync(fenced, cancellationToken))
            {
                throw;
            }
        }
    }

    /// <summary>Takes over the unfinished purge of this state, unless it has ended, or another purge takes over in turn.</summary>
    public async Task ResumeAsync(TableState table, CancellationToken cancellationToken)
    {
        TableState fenced = table;
        try
        {
            (fenced, List<ListedObject> listed) = await FenceAsync(
                table,
                state => Demand(state, table).IsPurging ? state : throw new TableException(TableError.Conflict, "The purge has ended."),
                cancellationToken);
            await EraseAsync(fenced, listed, cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.Conflict)
        {
            if (await ReadUnlessInterruptedAsync(fenced, cancellationToken) is not { } state
                || (state.IsPurging && state.PurgeFence == fenced.PurgeFence))
            {
                throw;
            }
        }
    }

    /// <returns>Null if the table was dropped or restored since that state.</returns>
    private async Task<TableState?> ReadUnlessInterruptedAsync(TableState fenced, CancellationToken cancellationToken) =>
        await core.Roots.ReadAsync(fenced.Id, cancellationToken) is { Dropped: null } state && state.Root.Includes(fenced.Root) != false
            ? state
            : null;

    private async Task<(TableState Fenced, List<ListedObject> Listed)> FenceAsync(
        TableState table, Func<TableState, TableState> demand, CancellationToken cancellationToken)
    {
        await flusher.FlushAsync(table.Id, "request", cancellationToken); // (1)
        List<ListedObject> listed = await TableFiles.ListOwnedAsync(core.Store, table, cancellationToken);
        string fence = core.Parts.NewId();
        TableState? fenced = await core.Roots.EditAsync( // (2)
            table.Id,
            state => core.Roots.Edit(demand(state))
                .SetProperty(TableProperties.PurgeFence, fence).SetProperty(TableProperties.Purging, "true"),
            cancellationToken);
        return (fenced ?? throw TableNames.NotFound(table.Name), listed);
    }

    /// <summary>Waits for a later purge that has taken over, as maintenance does when a purge is slow. It erases the same rows.</summary>
    /// <returns>False if there is none, or if it has not succeeded.</returns>
    private async Task<bool> AwaitSuccessorAsync(TableState fenced, CancellationToken cancellationToken)
    {
        while (await ReadUnlessInterruptedAsync(fenced, cancellationToken) is { } state && state.PurgeFence != fenced.PurgeFence)
        {
            if (!state.IsPurging)
            {
                // If the successor was refused, the old snapshots are still there.
                return fenced.Metadata.Current is not { } old || state.Metadata.FindSnapshot(old.Id) is null;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), core.Time, cancellationToken);
        }

        return false;
    }

    private async Task EraseAsync(TableState fenced, List<ListedObject> listed, CancellationToken cancellationToken)
    {
        Snapshot? clean = await RewriteAsync(fenced, cancellationToken); // (3)
        HashSet<string> former = [];
        TableState expired;
        try
        {
            expired = await core.Roots.CommitAsync( // (4)
                fenced.Id,
                async state =>
                {
                    former = await NamedFiles.ListAsync(core, DemandNoRefs(Demand(state, fenced)), cancellationToken);
                    return Expire(state, clean);
                },
                cancellationToken) ?? throw TableNames.NotFound(fenced.Name);
        }
        catch (TableException refusal) when (refusal.Condition == SqlCondition.NotInPrerequisiteState)
        {
            // Nothing has been erased yet, and maintenance must not do so later without being asked.
            await EndAsync(fenced, cancellationToken);
            throw;
        }

        // Another engine can put any path into the metadata, so only files from the table's own listings are deleted.
        HashSet<string> needed = await NamedFiles.ListAsync(core, Demand(expired, fenced), cancellationToken);
        former.ExceptWith(needed);
        IEnumerable<string> unneeded = NamedFiles.FindOthers(listed, needed)
            .Concat((await TableFiles.ListOwnedAsync(core.Store, expired, cancellationToken)).Where(item => former.Contains(item.Key)))
            .Select(item => item.Key).Distinct().Where(key => Path.GetFileName(key) != TableFiles.OwnerFile);
        if (!await core.Store.DeleteUnlessRestoredAsync(expired, unneeded, cancellationToken)) // (5)
        {
            throw Interrupted(fenced);
        }

        Demand(await core.Roots.ReadAsync(fenced.Id, cancellationToken) ?? throw TableNames.NotFound(fenced.Name), expired);
        await new KeyIndexer(core).RunAsync(expired, isPurging: true, cancellationToken); // (6)
        await EndAsync(fenced, cancellationToken);
        core.Events.OnNoted($"Purged the deleted rows of the table {fenced.Name}.");
    }

    private Task<TableState?> EndAsync(TableState fenced, CancellationToken cancellationToken) => core.Roots.EditAsync(
        fenced.Id, state => core.Roots.Edit(Demand(state, fenced)).SetProperty(TableProperties.Purging, null), cancellationToken);

    private static TableState Demand(TableState state, TableName name) => state.IsCalled(name) ? state : throw TableNames.NotFound(name);

    private static TableState Demand(TableState state, TableState fenced) =>
        state.Dropped is null && !state.HasUndone(fenced) ? state : throw Interrupted(fenced);

    private static TableException Interrupted(TableState fenced) => new(
        TableError.Conflict,
        $"The table {fenced.Name} was dropped or restored during this purge. If its bucket was restored, repeat that restore, "
        + "because the purge may have deleted files that it needs. Then run the purge again.");

    private static TableState DemandNoRefs(TableState state) =>
        state.Metadata.Refs.Keys.FirstOrDefault(name => name != TableMetadata.MainBranch && !BackupName.IsTag(name)) is { } kept
            ? throw TableException.Invalid(
                SqlCondition.NotInPrerequisiteState,
                $"The branch or tag '{kept}' keeps old rows of the table {state.Name}. Drop all branches and tags, and purge again.")
            : state;

    /// <returns>The first snapshot that holds nothing of the rows that were deleted before the fence, or null for an empty table.</returns>
    private async Task<Snapshot?> RewriteAsync(TableState fenced, CancellationToken cancellationToken)
    {
        HashSet<string> dirty =
            [.. (await core.ReadFilesAsync(fenced, cancellationToken)).Scans.Where(HasDeletes).Select(scan => scan.File.Identity)];
        for (int round = 0; round < MaxRounds; round++)
        {
            TableState state = Demand(
                await core.Roots.ReadAsync(fenced.Id, cancellationToken) ?? throw TableNames.NotFound(fenced.Name), fenced);
            ScanFile[] left = [.. (await core.ReadFilesAsync(state, cancellationToken)).Scans.Where(IsDirty)];
            await new Compactor(core, state).RunAsync(left.Select(scan => new CompactionStep([scan])), cancellationToken);
            if (state.Metadata.Current is null)
            {
                return null;
            }

            FileChange cleaning = new("replace", [], []) { DropsRemnants = true };
            if (left.Length == 0
                && await core.CommitFilesAsync(state, cleaning, core.Roots.Edit, KeepIfClean, cancellationToken) is { } done)
            {
                return done.Metadata.Current;
            }
        }

        throw new TableException(TableError.Busy, $"Other writers keep changing the files of the table {fenced.Name}. Purge it again.");

        static bool HasDeletes(ScanFile scan) => scan.Deletes.Count > 0;

        bool IsDirty(ScanFile scan) => dirty.Contains(scan.File.Identity);

        // A restore of the table can bring old files back.
        Task<FileChange?> KeepIfClean(
            FileChange change, SnapshotFiles planned, SnapshotFiles now, TableState newest, CancellationToken token) =>
            Task.FromResult(now.Scans.Any(IsDirty) ? null : change);
    }

    private MetadataEdit Expire(TableState state, Snapshot? clean)
    {
        HashSet<long> kept = [];
        for (Snapshot? snapshot = state.Metadata.Current; snapshot is not null && kept.Add(snapshot.Id) && snapshot.Id != clean?.Id;)
        {
            snapshot = snapshot.ParentId is { } parent ? state.Metadata.FindSnapshot(parent) : null;
        }

        if (clean is not null && !kept.Contains(clean.Id) && state.Metadata.FindSnapshot(clean.Id) is not null)
        {
            throw TableException.Invalid(
                SqlCondition.NotInPrerequisiteState, $"The table {state.Name} was rolled back during the purge. Run it again.");
        }

        MetadataEdit edit = core.Roots.Edit(state);
        foreach (string tag in state.Metadata.Refs.Where(named => !kept.Contains(named.Value)).Select(named => named.Key))
        {
            edit.SetRef(tag, (JsonObject?)null);
        }

        edit.RemoveSnapshots(state.Metadata.Snapshots.Select(snapshot => snapshot.Id).Except(kept).ToHashSet());
        return edit;
    }
}
