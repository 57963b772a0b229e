using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Folding;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Backups;

/// <summary>Makes, lists and thins out backups of the catalog.</summary>
public sealed class TableBackups
{
    // A backup is held in memory, and listing the backups reads several at once.
    private const int MaxViewBytes = 4 << 20;

    private readonly TableCore _core;
    private readonly Folder _folder;

    internal TableBackups(TableCore core, Folder folder) => (_core, _folder) = (core, folder);

    /// <summary>Folds every table and tags its snapshot, so that the backup has all rows that were acknowledged before it.</summary>
    public async Task<BackupDescription> BackUpAsync(CancellationToken cancellationToken)
    {
        string name = BackupName.Of(_core.Time.GetUtcNow());
        List<BackupEntry> entries = [];
        foreach (TableState table in (await _core.Names.ListAsync(null, _ => true, cancellationToken))
            .Where(t => t.Settings.IsBackupEnabled))
        {
            try
            {
                TableState state = await FoldAsync(table, cancellationToken);
                state = await _core.Roots.EditAsync(
                    state.Id,
                    newest => newest.Metadata.Current is { } current
                        ? _core.Roots.Edit(newest).SetRef(BackupName.TagOf(name), current.Id)
                        : null,
                    cancellationToken) ?? state;
                entries.Add(new BackupEntry(
                    state.Id,
                    state.Name.ToString(),
                    state.Root.Metadata,
                    state.Metadata.Refs.TryGetValue(BackupName.TagOf(name), out long snapshot) ? snapshot : null,
                    state.Metadata.SchemaId,
                    state.Metadata.Properties.GetValueOrDefault(TableProperties.Settings)));
            }
            catch (TableException failure) when (failure.Error == TableError.NotFound)
            {
                // The table was dropped in the meantime.
            }
        }

        byte[] content = BackupFile.Encode(_core.Parts.Options.NodeId, entries, await ReadViewsAsync(entries, cancellationToken));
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

    /// <summary>Makes a backup if the last one is older than the interval. Keeps those of a day, and then one a day.</summary>
    internal async Task KeepAsync(CancellationToken cancellationToken)
    {
        List<BackupDescription> all = await ListFilesAsync(cancellationToken);
        DateTimeOffset now = _core.Time.GetUtcNow();
        if (_core.Parts.Options.BackupInterval is { } interval && !all.Any(backup => (now - backup.Time).Duration() < interval))
        {
            _core.Events.OnNoted($"Created the backup {(await BackUpAsync(cancellationToken)).Name}.");
        }

        IEnumerable<BackupDescription> kept = all.Where(backup => (now - backup.Time).TotalDays < 1)
            .Concat(all.DistinctBy(backup => backup.Time.Date)
                .Where(b => (now - b.Time).TotalDays <= _core.Parts.Options.BackupRetentionDays));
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

    /// <summary>A log that cannot be folded must not keep the other tables out of the backup. Its rows stay in the log.</summary>
    private async Task<TableState> FoldAsync(TableState table, CancellationToken cancellationToken)
    {
        try
        {
            return await _folder.FoldAllAsync(table.Name, cancellationToken);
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
           select new BackupDescription(name, "", time.Value, item.SizeBytes),
    ];
}
