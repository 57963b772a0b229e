using Cairn.Primitives.Clocks;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Backups;

/// <summary>Makes, lists and thins out backups of the catalog.</summary>
public sealed class TableBackups
{
    // A backup is held in memory, and listing the backups reads several at once.
    private const int MaxViewBytes = 4 << 20;
    private const int MaxStateBytes = 16 << 20;

    private readonly TableCore _core;
    private readonly Flusher _flusher;

    // When this node last found that nothing had changed since the newest backup.
    private DateTimeOffset _unchangedAt;

    internal TableBackups(TableCore core, Flusher flusher) => (_core, _flusher) = (core, flusher);

    /// <summary>Folds every table and tags its snapshot, so that the backup has all rows that were acknowledged before it.</summary>
    public async Task<BackupDescription> BackUpAsync(CancellationToken cancellationToken)
    {
        string name = BackupName.Of(_core.Time.GetUtcNow());
        List<(BackupEntry, SavedTable)> entries = [];
        foreach (TableState table in await ListTablesAsync(cancellationToken))
        {
            try
            {
                TableState state = await FlushAsync(table, cancellationToken);
                entries.Add(await TagAsync(state, BackupName.TagOf(name), cancellationToken));
            }
            catch (TableException failure) when (failure.Error == TableError.NotFound)
            {
                // The table was dropped in the meantime.
            }
        }

        byte[] content = JsonText.Encode(await AssembleAsync(entries, cancellationToken));
        await _core.Parts.PutPatientlyAsync(StoreKeys.Backups + name, content, PutCondition.None, cancellationToken);
        return new BackupDescription(name, _core.Parts.Options.NodeId, BackupName.FindTime(name)!.Value, content.Length);
    }

    /// <summary>The backups of the last days, the newest first.</summary>
    public async Task<IReadOnlyList<BackupDescription>> ListAsync(int days, CancellationToken cancellationToken)
    {
        DateTimeOffset now = _core.Time.GetUtcNow();
        return await StoreCalls.MapAsync(
            (await ListFilesAsync(cancellationToken)).Where(backup => (now - backup.Time).TotalDays <= days),
            async backup => backup with { NodeId = await FindMakerAsync(backup.Name, cancellationToken) });
    }

    /// <summary>Returns the first time after a moment at which the schedule looks for changes, or null without a schedule.</summary>
    public DateTimeOffset? ComputeNextTime(BackupDescription newest, DateTimeOffset after) =>
        _core.Parts.Options.BackupInterval is { } interval
            ? newest.Time + (interval * Math.Max(1, Math.Floor((after - newest.Time) / interval) + 1))
            : null;

    /// <summary>Checks whether a snapshot, or the backup of a new day, has been waiting for more than two intervals.</summary>
    public async Task<bool> IsOverdueAsync(BackupDescription newest, CancellationToken cancellationToken)
    {
        if (_core.Time.GetUtcNow() - (2 * _core.Parts.Options.BackupInterval) is not { } limit || newest.Time >= limit)
        {
            return false;
        }

        return newest.Time.UtcDateTime.Date != limit.UtcDateTime.Date || (await ListTablesAsync(cancellationToken)).Exists(table =>
        {
            bool isTagged = table.Metadata.Refs.TryGetValue(BackupName.TagOf(newest.Name), out long tagged);
            long savedMs = Math.Max(newest.Time.ToUnixTimeMilliseconds(), isTagged ? table.Metadata.FindSnapshot(tagged)?.TimeMs ?? 0 : 0);
            return table.Metadata.Current?.Id != tagged
                && table.Metadata.Snapshots.Any(snapshot => snapshot.TimeMs > savedMs && snapshot.TimeMs < limit.ToUnixTimeMilliseconds());
        });
    }

    /// <summary>Makes a backup if one is due. Keeps those of a day, and then one a day.</summary>
    /// <remarks>Do not skip backups while an older release may be running, because it would report them as overdue.</remarks>
    internal async Task KeepAsync(bool skipsUnchanged, CancellationToken cancellationToken)
    {
        List<BackupDescription> all = await ListFilesAsync(cancellationToken);
        DateTimeOffset now = _core.Time.GetUtcNow();
        if (_core.Parts.Options.BackupInterval is { } interval
            && !all.Any(backup => (now - backup.Time).Duration() < interval)
            && !(skipsUnchanged && await MaySkipAsync(all.FirstOrDefault(), now, cancellationToken)))
        {
            _core.Events.OnNoted($"Created the backup {(await BackUpAsync(cancellationToken)).Name}.");
        }

        // The newest backup that is older than a day also stands for the skipped backups after it.
        DateTimeOffset expiry = _core.Time.GetExpiryTime();
        IEnumerable<BackupDescription> kept = all.Where(backup => (expiry - backup.Time).TotalDays < 1)
            .Concat(all.Where(backup => (expiry - backup.Time).TotalDays is >= 1 and < 2).Take(1))
            .Concat(all.DistinctBy(backup => backup.Time.Date)
                .Where(b => (expiry - b.Time).TotalDays <= _core.Parts.Options.BackupRetentionDays));
        await _core.Store.DeleteAllAsync(all.Skip(1).Except(kept).Select(backup => StoreKeys.Backups + backup.Name), cancellationToken);
    }

    internal async Task<IReadOnlySet<string>> ListTagsAsync(CancellationToken cancellationToken) =>
        (await ListFilesAsync(cancellationToken)).Select(backup => BackupName.TagOf(backup.Name)).ToHashSet();

    internal async Task<(string Name, BackupFile File)> ReadAsync(string wanted, CancellationToken cancellationToken) =>
        (await ListFilesAsync(cancellationToken)).Find(backup => BackupName.Matches(backup.Name, wanted)) is { } found
        && await _core.Store.ReadAsync(StoreKeys.Backups + found.Name, cancellationToken) is { } stored
            ? (found.Name, BackupFile.Decode(stored.Content, found.Name))
            : throw new TableException(
                TableError.NotFound, $"There is no backup {wanted}. List the backups with GET /api/v1/metadata/backups, "
                + "or set from_latest, which needs no backup.");

    private static BackupEntry EntryOf(TableState state) => new(
        state.Id,
        state.Name.ToString(),
        state.Root.Metadata,
        state.Metadata.Current?.Id,
        state.Metadata.SchemaId,
        state.Metadata.Properties.GetValueOrDefault(TableProperties.Settings))
    {
        Offsets = state.Metadata.Properties.GetValueOrDefault(TableProperties.Offsets),
    };

    private async Task<(BackupEntry, SavedTable)> TagAsync(TableState table, string tag, CancellationToken cancellationToken)
    {
        // A commit whose response was lost returns a later state, whose offsets do not belong to the tagged snapshot.
        TableState tagged = table;
        TableState? committed = await _core.Roots.EditAsync(table.Id, newest =>
        {
            tagged = newest;
            return newest.Metadata.Current is { } current ? _core.Roots.Edit(newest).SetRef(tag, current.Id) : null;
        }, cancellationToken);
        return (EntryOf(tagged) with { Metadata = (committed ?? tagged).Root.Metadata }, SavedTable.Of(tagged));
    }

    private async Task<BackupFile> AssembleAsync(
        List<(BackupEntry Entry, SavedTable State)> tables, CancellationToken cancellationToken)
    {
        List<SavedTable> states = [];
        int sizeBytes = 0;
        foreach ((BackupEntry entry, SavedTable state) in tables)
        {
            if (sizeBytes + state.Content.Length > MaxStateBytes)
            {
                _core.NoteFailure(TableJobs.Backup, $"Backing up the properties of the table {entry.Name}", TableException.Invalid(
                    $"A backup can hold at most {MaxStateBytes >> 20} MiB of compressed table metadata. Drop unused tables, "
                    + "or turn off their backup_enabled."));
                continue;
            }

            sizeBytes += state.Content.Length;
            states.Add(state);
        }

        List<BackupEntry> entries = tables.ConvertAll(table => table.Entry);
        return BackupFile.Of(_core.Parts.Options.NodeId, entries, states, await ReadViewsAsync(entries, cancellationToken));
    }

    private async Task<List<TableState>> ListTablesAsync(CancellationToken cancellationToken) =>
        (await _core.Names.ListAsync(null, _ => true, cancellationToken)).FindAll(table => table.Settings.IsBackupEnabled);

    /// <summary>A repeated backup would only wake idle drives. Each day still gets one, because users restore by date.</summary>
    private async Task<bool> MaySkipAsync(BackupDescription? newest, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (newest is null || newest.Time > now || newest.Time.UtcDateTime.Date != now.UtcDateTime.Date)
        {
            return false;
        }

        if (_unchangedAt <= now && now < ComputeNextTime(newest, _unchangedAt))
        {
            return true;
        }

        if (await HasChangedSinceAsync(newest, cancellationToken))
        {
            return false;
        }

        _unchangedAt = now;
        return true;
    }

    private async Task<bool> HasChangedSinceAsync(BackupDescription backup, CancellationToken cancellationToken)
    {
        // The log is listed first. Rows that leave it in the meantime are then found in a new snapshot.
        if ((await _core.Store.ListAsync(StoreKeys.Log, "", cancellationToken)).Objects.Count > 0)
        {
            return true;
        }

        try
        {
            (_, BackupFile saved) = await ReadAsync(backup.Name, cancellationToken);
            List<TableState> tables = await ListTablesAsync(cancellationToken);
            return !saved.Holds(await AssembleAsync(tables.ConvertAll(table => (EntryOf(table), SavedTable.Of(table))), cancellationToken));
        }
        catch (TableException failure) when (failure.Error is TableError.Damaged or TableError.NotFound)
        {
            return true;
        }
    }

    /// <summary>A log that cannot be folded must not keep the other tables out of the backup. Its rows stay in the log.</summary>
    private async Task<TableState> FlushAsync(TableState table, CancellationToken cancellationToken)
    {
        try
        {
            return await _flusher.FlushAllAsync(table.Name, cancellationToken);
        }
        catch (TableException failure) when (failure.Error is TableError.Invalid or TableError.Stopped or TableError.Damaged)
        {
            _core.NoteFailure(TableJobs.Backup, $"Flushing the table {table.Name} for a backup", failure);
            return table;
        }
    }

    private async Task<List<BackupView>> ReadViewsAsync(List<BackupEntry> tables, CancellationToken cancellationToken)
    {
        List<BackupView> views = [];
        int sizeBytes = 0;
        List<TableName> names = await _core.Names.ListNamesAsync(null, cancellationToken);
        foreach (TableName name in names.Except(tables.Select(table => TableName.Parse(table.Name))))
        {
            if (await _core.Names.ExportViewAsync(name, cancellationToken) is not { } content)
            {
                continue;
            }

            if (sizeBytes + content.Length > MaxViewBytes)
            {
                _core.NoteFailure(TableJobs.Backup, $"Backing up the view {name}", TableException.Invalid(
                    $"A backup can hold at most {MaxViewBytes >> 20} MiB of views. Drop unused views, or copy the bucket."));
                continue;
            }

            sizeBytes += content.Length;
            views.Add(new BackupView(name.ToString(), content));
        }

        return views;
    }

    private async Task<string> FindMakerAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await _core.Store.ReadAsync(StoreKeys.Backups + name, cancellationToken) is { } stored
                ? BackupFile.Decode(stored.Content, name).NodeId
                : "";
        }
        catch (TableException failure) when (failure.Error == TableError.Damaged)
        {
            return "unknown: the file is damaged";
        }
    }

    private async Task<List<BackupDescription>> ListFilesAsync(CancellationToken cancellationToken) =>
    [
        .. from item in Enumerable.Reverse(await _core.Store.ListAllAsync(StoreKeys.Backups + BackupName.Prefix, cancellationToken))
           let name = item.Key[StoreKeys.Backups.Length..]
           let time = BackupName.FindTime(name)
           where time is not null

           // A backup that a wrong clock has dated in the future must not pass for the newest one.
           orderby time.Value.IsAheadOf(_core.Time.GetUtcNow())
           select new BackupDescription(name, "", time.Value, item.SizeBytes),
    ];
}
