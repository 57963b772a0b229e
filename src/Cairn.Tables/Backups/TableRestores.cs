using System.IO.Enumeration;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Folding;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Backups;

/// <summary>Brings tables back, from the files that the store still has of them.</summary>
/// <remarks>
/// A table whose root or name is missing returns with its newest metadata and its log, so a lost catalog loses no row. A backup adds
/// the views, the tables that were dropped since, and the state to go back to.
/// </remarks>
public sealed class TableRestores
{
    private const int OtherNames = 10;

    private readonly TableCore _core;
    private readonly Folder _folder;
    private readonly TableBackups _backups;

    internal TableRestores(TableCore core, Folder folder, TableBackups backups) => (_core, _folder, _backups) = (core, folder, backups);

    public async Task<RestoreReport> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken)
    {
        (string name, BackupFile? backup) = request.BackupFile is { } wanted
            ? await _backups.ReadAsync(wanted, cancellationToken)
            : ("", null);
        Dictionary<string, BackupEntry> entries = backup?.Tables.ToDictionary(entry => entry.Id) ?? [];
        List<(string Id, TableState? State, bool HasRoot)> found = [];
        List<RestoredTable> report = [];
        // All roots come first, since a name can only be given while the table that its object points to can be read.
        foreach (string id in (await ListIdsAsync(cancellationToken)).Union(entries.Keys))
        {
            await AttemptAsync(id, async () =>
            {
                TableState? state = await _core.Roots.ReadAsync(id, cancellationToken);
                found.Add((id, state ?? await RebuildAsync(id, entries.GetValueOrDefault(id), request, cancellationToken),
                    state is not null));
                return null;
            });
        }

        foreach ((string id, TableState? state, bool hasRoot) in found)
        {
            BackupEntry? entry = entries.GetValueOrDefault(id);
            string? table = state?.Name.ToString() ?? entry?.Name;
            if (table is not null && (entry is not null || state is { Dropped: null }) && IsWanted(request, table))
            {
                await AttemptAsync(table, async () => state is { IsPurged: false }
                    ? await RestoreAsync(state, hasRoot, entry, request, cancellationToken)
                    : new RestoredTable(table, RestoreOutcome.Failed, "The table cannot be restored because its files were deleted."));
            }
        }

        foreach (BackupView view in backup?.Views.Where(view => IsWanted(request, view.Name)) ?? [])
        {
            await AttemptAsync(view.Name, async () => await RestoreAsync(view, request, cancellationToken));
        }

        return new RestoreReport(name, report);

        async Task AttemptAsync(string table, Func<Task<RestoredTable?>> step)
        {
            try
            {
                report.AddRange(await TableCore.PlanAsync(step) is { } done ? [done] : []);
            }
            catch (TableException failure)
            {
                report.Add(new RestoredTable(entries.GetValueOrDefault(table)?.Name ?? table, RestoreOutcome.Failed, failure.Message));
            }
        }
    }

    private static bool IsWanted(RestoreRequest request, string table) =>
        request.Patterns.Count == 0 || request.Patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, table));

    private async Task<List<string>> ListIdsAsync(CancellationToken cancellationToken)
    {
        List<string> ids = [];
        // The character 0 follows the slash, so each listing skips the rest of the last table that it has met.
        for (string after = ""; ; after = $"{StoreKeys.Tables}{ids[^1]}0")
        {
            StorePage page = await _core.Store.ListAsync(StoreKeys.Tables, after, cancellationToken);
            ids.AddRange(page.Objects.Select(item => item.Key.Split('/')[1]).Distinct());
            if (!page.HasMore || page.Objects.Count == 0)
            {
                return ids;
            }
        }
    }

    /// <summary>Makes the root again from the metadata file with the highest version.</summary>
    private async Task<TableState?> RebuildAsync(string id, BackupEntry? entry, RestoreRequest request, CancellationToken cancellationToken)
    {
        IGrouping<long, string>? newest = (await _core.Store.ListAllAsync($"{StoreKeys.FolderOf(id)}metadata/", cancellationToken))
            .Select(item => item.Key)
            .GroupBy(TableRoot.VersionOf)
            .Where(version => version.Key > 0)
            .MaxBy(version => version.Key);
        if (newest is null)
        {
            return null;
        }

        string key = newest.Count() == 1 ? newest.First()
            : newest.FirstOrDefault(file => file == entry?.Metadata || request.ChosenMetadata.Contains(file))
                ?? throw new TableException(TableError.Conflict, $"These files have the same version: {string.Join(", ", newest)}. "
                    + "Only one was committed; a node that stopped during a concurrent commit left the rest behind. Specify the committed "
                    + "file in metadata_files.");
        TableRoot root = TableRoot.After(null, newest.Key, key);
        TableState? state = await _core.Roots.ReadStateAsync(id, root, "", cancellationToken);
        if (state is null || request.IsDryRun || !IsWanted(request, state.Name.ToString()))
        {
            return state;
        }

        await _core.Parts.PutPatientlyAsync(StoreKeys.Roots + id, JsonText.Encode(root), PutCondition.Absent, cancellationToken);
        return await _core.Roots.ReadAsync(id, cancellationToken);
    }

    private async Task<RestoredTable?> RestoreAsync(
        TableState state, bool hasRoot, BackupEntry? entry, RestoreRequest request, CancellationToken cancellationToken)
    {
        string? holder = await _core.Names.FindHolderAsync(state.Name, cancellationToken);
        bool isThere = hasRoot && state.Dropped is null && holder == state.Id;
        BackupEntry? past = request.Overwrites ? entry : null;
        if (holder is not null && holder != state.Id && entry is null && state.Metadata.Current is null
            && (await _core.Store.ListAsync(StoreKeys.LogOf(state.Id), "", cancellationToken)).Objects.Count == 0)
        {
            // This table lost the race for its name when it was made, and never had a row.
            return null;
        }

        Snapshot? snapshot = past is null ? state.Metadata.Current : past.Snapshot is not { } id ? null
            : state.Metadata.FindSnapshot(id) ?? throw TableException.Invalid("The backup's snapshot has expired. Use a newer backup.");
        if (request.Validates || request.IsDryRun)
        {
            await ValidateAsync(state, snapshot, cancellationToken);
        }

        if (isThere && past is null)
        {
            return new RestoredTable($"{state.Name}", RestoreOutcome.Skipped,
                "The table already exists. To roll it back, specify a backup and set overwrite.");
        }

        TableName name = isThere || request.IsDryRun ? state.Name : await NameAsync(state, cancellationToken);
        if (past is not null && !request.IsDryRun)
        {
            await GoBackAsync(name, past, cancellationToken);
        }

        return new RestoredTable($"{state.Name}", RestoreOutcome.Restored, (request.IsDryRun ? "Would be restored" : "Restored")
            + (past is null ? " with all its rows" : " as it was in the backup")
            + (name == state.Name ? "." : $", under the name {name} because another table has its original name."));
    }

    private async Task<RestoredTable> RestoreAsync(BackupView view, RestoreRequest request, CancellationToken cancellationToken)
    {
        TableName name = TableName.Parse(view.Name);
        if (await _core.Names.FindOutlineAsync(name, cancellationToken) is not null)
        {
            return new RestoredTable(view.Name, RestoreOutcome.Failed, "A table has the name of this view. Rename or drop the table.");
        }

        if (!request.Overwrites && await _core.Names.IsViewAsync(name, cancellationToken))
        {
            return new RestoredTable(view.Name, RestoreOutcome.Skipped, "The view already exists. To roll it back, set overwrite.");
        }

        if (request.IsDryRun)
        {
            return new RestoredTable(view.Name, RestoreOutcome.Restored, "Would be restored as it was in the backup.");
        }

        await _core.Names.RestoreViewAsync(name, view.Content, request.Overwrites, cancellationToken);
        return new RestoredTable(view.Name, RestoreOutcome.Restored, "Restored as it was in the backup.");
    }

    private async Task ValidateAsync(TableState state, Snapshot? snapshot, CancellationToken cancellationToken)
    {
        SnapshotFiles files = await _core.Snapshots.ReadAsync(state.Metadata, snapshot, cancellationToken);
        List<ListedObject> listed = await TableFiles.ListAsync(_core.Store, state, cancellationToken);
        if (files.Live.Select(entry => (entry.File.Key, entry.File.SizeBytes)).Except(listed.Select(item => (item.Key, item.SizeBytes)))
            .ToArray() is [var first, ..] missing)
        {
            throw new TableException(
                TableError.Damaged, $"{missing.Length} of the table's files are missing or truncated, such as {first.Key}.");
        }
    }

    private async Task<TableName> NameAsync(TableState state, CancellationToken cancellationToken)
    {
        string stem = state.Name.Table[..Math.Min(state.Name.Table.Length, 50)];
        foreach (TableName name in Enumerable.Range(1, OtherNames)
            .Select(number => TableName.Of(state.Name.Namespace, $"{stem}_restored{(number == 1 ? "" : number)}"))
            .Prepend(state.Name))
        {
            if (await _core.Names.NameAsync(state.Id, name, cancellationToken))
            {
                return name;
            }
        }

        throw new TableException(
            TableError.Exists,
            $"The table cannot be restored because its name and the fallback name {stem}_restored are both in use. Drop one of the tables "
            + "that have those names.");
    }

    /// <summary>The fold puts the latest rows into a snapshot, so that this can be undone.</summary>
    private async Task GoBackAsync(TableName name, BackupEntry past, CancellationToken cancellationToken)
    {
        await _folder.FoldAllAsync(name, cancellationToken);
        await _core.Roots.EditAsync(past.Id, state =>
        {
            MetadataEdit edit = _core.Roots.Edit(state).SetProperty(TableProperties.Settings, past.Settings);
            edit["current-schema-id"] = past.Schema;
            TableOffsets.Rewind(edit, state, past.Offsets);
            return past.Snapshot is { } id ? edit.SetRef(TableMetadata.MainBranch, id) : edit.SetRef(TableMetadata.MainBranch, null);
        }, cancellationToken);
    }
}
