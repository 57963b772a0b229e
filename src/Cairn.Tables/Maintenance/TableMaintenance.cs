using System.Runtime.ExceptionServices;
using Cairn.Primitives.Clocks;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Nodes;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Maintenance;

/// <summary>Looks after the tables that this node owns: retention, compaction, expiry, orphans, and tables that were dropped.</summary>
internal sealed class TableMaintenance(TableCore core, NodeRegistry nodes, TableBackups backups)
{
    // One table must not keep the others waiting.
    private const long BytesPerRound = 2L << 30;

    private readonly OrphanSweep _orphans = new(core);
    private readonly Retention _retention = new(core);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        IReadOnlySet<string> backupTags = await backups.ListTagsAsync(cancellationToken);
        foreach (ListedObject root in await core.Store.ListAllAsync(StoreKeys.Roots, cancellationToken))
        {
            if (await core.Home.IsCopyAsync(cancellationToken))
            {
                return;
            }

            string id = root.Key[StoreKeys.Roots.Length..];
            try
            {
                if (nodes.Owns(id) && await core.Roots.ReadAsync(id, cancellationToken) is { } state)
                {
                    await (state.Dropped is null
                        ? KeepAsync(state, backupTags, cancellationToken)
                        : PurgeIfDueAsync(state, cancellationToken));
                }
            }
            catch (Exception failure) when (failure is not OperationCanceledException)
            {
                core.NoteFailure(
                    TableJobs.Maintenance, $"Maintenance of the table {core.Roots.FindCached(id)?.Name.ToString() ?? id}", failure);
            }
        }

        if (nodes.Owns(StoreKeys.Turns))
        {
            await TicketQueue.SweepAsync(core.Parts, cancellationToken);
        }

        if (nodes.Owns(StoreKeys.Results))
        {
            await ResultPages.SweepAsync(core.Parts, cancellationToken);
        }
    }

    /// <returns>The number of files that were replaced.</returns>
    public async Task<int> CompactAsync(TableState state, bool isRequested, CancellationToken cancellationToken)
    {
        if (CompactionPlan.FindObstacle(state) is { } obstacle)
        {
            throw TableException.Invalid(obstacle);
        }

        (long room, int replaced) = (BytesPerRound, 0);
        SnapshotFiles files = await core.ReadFilesAsync(state, cancellationToken);
        if (!state.IsManaged && files.Live.FirstOrDefault(entry => entry.File.Partition is null) is { } unplaced)
        {
            throw unplaced.File.UnknownPartition();
        }

        MetadataEdit? Begin(TableState newest) =>
            newest.IsMaintained && !CompactionPlan.HasRestoredColumn(state.Metadata, newest.Metadata) ? core.Roots.Edit(newest) : null;
        ExceptionDispatchInfo? skipped = null;
        int today = TimeText.ToDay(core.Time.GetUtcNow());
        foreach (IReadOnlyList<ScanFile> group in CompactionPlan
            .Choose(files.Scans, today, core.Parts, mergesAll: isRequested && state.IsManaged)
            .TakeWhile(_ => room > 0))
        {
            room -= group.Sum(scan => scan.File.SizeBytes);
            FileTarget target = state.Target with { Partition = state.IsManaged ? null : group[0].File.Partition, MovesRows = true };
            WriteJob job = new(new TableScan(state.Id, state.Metadata.Columns, group, [], false), target, []);
            IReadOnlyList<DataFile> written;
            try
            {
                written = await core.Parts.Engine.WriteAsync(job, cancellationToken);
            }
            catch (Exception failure) when (failure is FileGoneException
                or TableException { Error: TableError.Unavailable or TableError.Damaged })
            {
                // A file that cannot be read costs only its own group.
                skipped ??= ExceptionDispatchInfo.Capture(failure);
                continue;
            }

            if (await core.CommitFilesAsync(state, new FileChange("replace", written, group), Begin, cancellationToken) is not null)
            {
                replaced += group.Count;
                core.Events.OnNoted($"Compacted {group.Count} files of the table {state.Name} into {written.Count}.");
            }
        }

        skipped?.Throw();
        return replaced;
    }

    private async Task KeepAsync(TableState state, IReadOnlySet<string> backupTags, CancellationToken cancellationToken)
    {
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

    private async Task PurgeIfDueAsync(TableState state, CancellationToken cancellationToken)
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
        if (purged is { IsPurged: true } && await Purge.RunAsync(core.Store, purged, cancellationToken) is > 0 and var deleted)
        {
            core.Events.OnNoted($"Deleted {deleted} files of the dropped table {state.Name}.");
        }
    }
}
