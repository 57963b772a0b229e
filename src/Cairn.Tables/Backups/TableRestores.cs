using System.IO.Enumeration;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Backups;

/// <summary>Brings tables back, from the files that the store still has of them.</summary>
/// <remarks>
/// A table whose root or name is missing returns with its newest metadata and its log, so a lost catalog loses no row. A backup adds
/// the views, the tables that were dropped since, and the state to go back to.
/// Invariant: a table gets only the name that it has, the name in the backup, or the name that the caller asked for.
/// Policies apply to names, so any other name could expose its rows.
/// </remarks>
public sealed class TableRestores
{
    private readonly TableCore _core;
    private readonly Flusher _flusher;
    private readonly TableBackups _backups;

    internal TableRestores(TableCore core, Flusher flusher, TableBackups backups) => (_core, _flusher, _backups) = (core, flusher, backups);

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

        // The tables that had a name last get it first. Those of the backup then find it taken, or replace them.
        HashSet<string> savedNames = [.. entries.Values.Select(entry => entry.Name), .. backup?.Views.Select(view => view.Name) ?? []];
        foreach ((string id, TableState? state, bool hasRoot) in found.OrderBy(table =>
            (table.State?.Dropped is not null, entries.ContainsKey(table.Id))))
        {
            BackupEntry? entry = entries.GetValueOrDefault(id);
            if (ChooseName(state, entry, savedNames, request) is not { } table)
            {
                continue;
            }

            await AttemptAsync(table, async () =>
            {
                if (state is not { IsPurged: false })
                {
                    return new(table, RestoreOutcome.Failed, "The table cannot be restored because its files were deleted.");
                }

                TableRollback? past = request.Overwrites && entry is not null
                    ? await TableRollback.OpenAsync(_core, backup!, entry, cancellationToken)
                    : null;
                Candidate candidate = new(state, hasRoot, TableName.Parse(table), IsInBackup: entry is not null, past);
                return await RestoreAsync(candidate, request, cancellationToken);
            });
        }

        foreach (BackupView view in backup?.Views.Where(view => IsWanted(request, view.Name)) ?? [])
        {
            await AttemptAsync(view.Name, async () => await RestoreAsync(view, request, cancellationToken));
        }

        return new RestoreReport(name, await NoteReplacedAsync(report, request, cancellationToken));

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

    /// <summary>Returns the name under which a table is to be restored, or null if the request does not cover it.</summary>
    private static string? ChooseName(TableState? state, BackupEntry? entry, HashSet<string> savedNames, RestoreRequest request)
    {
        string? last = state?.Name.ToString();
        bool isLive = state is { Dropped: null };
        if (entry is null || (isLive && !request.Overwrites))
        {
            return isLive && (IsWanted(request, last!) || (entry is not null && IsWanted(request, entry.Name))) ? last : null;
        }

        if (IsWanted(request, entry.Name))
        {
            return entry.Name;
        }

        // A filter can also select a table by its later name, unless that name means something else in the backup.
        return last is not null && IsWanted(request, last) && !savedNames.Contains(last) ? last : null;
    }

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
        if (state is null || request.IsDryRun
            || !(IsWanted(request, state.Name.ToString()) || (entry is not null && IsWanted(request, entry.Name))))
        {
            return state;
        }

        // Two tables would otherwise claim the name, and a node that remembers the ID of this one would use it.
        if (state.Dropped is null && (entry is null || !request.Overwrites)
            && (await FindRivalAsync(id, state.Name, cancellationToken) is not null
                || await _core.Names.IsViewAsync(state.Name, cancellationToken)))
        {
            return state;
        }

        await _core.Parts.PutPatientlyAsync(StoreKeys.Roots + id, JsonText.Encode(root), PutCondition.Absent, cancellationToken);
        return await _core.Roots.ReadAsync(id, cancellationToken);
    }

    /// <summary>Returns the other table that has a name. A holder whose root is lost does not count.</summary>
    private async Task<TableState?> FindRivalAsync(string id, TableName name, CancellationToken cancellationToken) =>
        await _core.Names.FindHolderAsync(name, cancellationToken) is { } holder && holder != id
        && await _core.Roots.ReadAsync(holder, cancellationToken) is { } rival && rival.IsCalled(name)
            ? rival
            : null;

    private async Task<RestoredTable?> RestoreAsync(Candidate table, RestoreRequest request, CancellationToken cancellationToken)
    {
        (TableState state, bool hasRoot, TableName name, bool isInBackup, TableRollback? past) = table;
        string? holder = await _core.Names.FindHolderAsync(name, cancellationToken);
        if (holder is not null && holder != state.Id && !isInBackup && state.Metadata.Current is null
            && (await _core.Store.ListAsync(StoreKeys.LogOf(state.Id), "", cancellationToken)).Objects.Count == 0)
        {
            // This table lost the race for its name when it was made, and never had a row.
            return null;
        }

        Snapshot? snapshot = past is null ? state.Metadata.Current : past.FindSnapshot(state.Metadata);
        if (request.Validates || request.IsDryRun)
        {
            await ValidateAsync(state, snapshot, cancellationToken);
        }

        bool isThere = hasRoot && state.IsCalled(name) && holder == state.Id;
        if (isThere && past is null)
        {
            return new($"{name}", RestoreOutcome.Skipped, request.Overwrites && request.BackupFile is not null
                ? "The table already exists, and the backup does not have it."
                : "The table already exists. To roll it back, specify a backup and set overwrite.");
        }

        TableState? rival = await FindRivalAsync(state.Id, name, cancellationToken);
        if (rival is not null && past is null && state.Dropped is not null)
        {
            return new($"{name}", RestoreOutcome.Skipped, "The saved table was dropped, and another table has its name. "
                + "To replace that table, set overwrite. To keep both, rename it and restore again.");
        }

        if ((rival is not null && past is null) || await _core.Names.IsViewAsync(name, cancellationToken))
        {
            throw Taken(table);
        }

        if (!request.IsDryRun)
        {
            await ApplyAsync(table, isThere, rival, cancellationToken);
        }

        string message = (request.IsDryRun ? "Would be restored" : "Restored")
            + (past is null ? " with all its rows." : " as it was in the backup.")
            + (name == state.Name ? "" : $" Its last name was {state.Name}.")
            + (past?.DescribeOmissions(state.Metadata) is { } omissions ? $" {omissions}" : "");
        return new($"{name}", RestoreOutcome.Restored, message) { ReplacedId = rival?.Id };
    }

    private static TableException Taken(Candidate table) => new(
        TableError.Exists,
        $"Another table or a view has the name {table.Name}. Rename or drop it, and restore again."
        + (table.State.Name == table.Name ? "" : $" The saved rows are in the table that was last named {table.State.Name}."));

    private async Task ApplyAsync(Candidate table, bool isThere, TableState? rival, CancellationToken cancellationToken)
    {
        bool isNamed = isThere || (rival is null
            ? await _core.Names.NameAsync(table.State.Id, table.Name, cancellationToken)
            : await _core.Names.ReplaceAsync(rival, table.State, cancellationToken));
        if (!isNamed)
        {
            throw Taken(table);
        }

        if (table.Past is { } past)
        {
            // The flush puts the latest rows into a snapshot, so that the rollback can be undone.
            await _flusher.FlushAllAsync(table.Name, cancellationToken);
            await _core.Roots.CommitAsync(table.State.Id, async state => await past.EditAsync(state, cancellationToken), cancellationToken);
        }
    }

    /// <summary>Runs last, because the same restore may give a replaced table its own saved name back.</summary>
    private async Task<List<RestoredTable>> NoteReplacedAsync(
        List<RestoredTable> report, RestoreRequest request, CancellationToken cancellationToken)
    {
        HashSet<string> names = [.. report.Where(table => table.ReplacedId is not null).Select(table => table.Name)];
        return await StoreCalls.MapAsync(
            report.Where(table => table.Outcome != RestoreOutcome.Skipped || !names.Contains(table.Name)), NoteAsync);

        async Task<RestoredTable> NoteAsync(RestoredTable table)
        {
            if (table.ReplacedId is null)
            {
                return table;
            }

            if (request.IsDryRun)
            {
                return table with { Message = $"{table.Message} It would replace the table that has this name." };
            }

            return await _core.Roots.ReadAsync(table.ReplacedId, cancellationToken) is { Dropped: not null } replaced
                ? table with
                {
                    Message = $"{table.Message} The table that had this name was dropped. To get it back, register "
                        + $"{_core.Roots.AddressOf(replaced.Root.Metadata)} with the Iceberg catalog.",
                }
                : table;
        }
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

    /// <param name="State">The table's newest state.</param>
    /// <param name="HasRoot">False if the state was found without a root.</param>
    /// <param name="Name">The name that the table is to have.</param>
    /// <param name="IsInBackup">Whether the backup has the table.</param>
    /// <param name="Past">Null if the table keeps its latest rows.</param>
    private sealed record Candidate(TableState State, bool HasRoot, TableName Name, bool IsInBackup, TableRollback? Past);
}
