using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Transactions;

/// <summary>
/// Makes drafts visible to everybody. Each commit takes effect with one write to the root of a table.
/// </summary>
/// <remarks>
/// Steps of a replacement: (1) commit the rows and the name of the new table, which stays staged; (2) commit the old
/// table, which gives up the name and records its successor; (3) give the name to the new table.
/// Failure: nothing is visible before (2). After it, the next lookup of the name performs (3).
/// See: docs/design/transactions.md.
/// </remarks>
internal sealed class DraftCommit(TableCore core, Flusher flusher, CopiedTables copied)
{
    /// <summary>Returns the commits that the drafts need, in their order. More than one is not atomic.</summary>
    public async Task<TableState[][]> PlanAsync(
        TableState? changed, TableState? created, Action<string> warn, CancellationToken cancellationToken)
    {
        if (changed is null || created is null)
        {
            return (changed ?? created) is { } only ? [[only]] : [];
        }

        if (created.Name != changed.Draft!.Base!.Name)
        {
            // The new table may hold a copy of the other one, so it comes first.
            warn("This transaction is not atomic, because it changes two tables. "
                + "They are committed one after the other.");
            return [[created], [changed]];
        }

        if (changed.Dropped is not null)
        {
            copied.AddReplaced(changed.Id);
        }

        const string Feature = "an atomic replacement of a table";
        if (await core.Parts.AllowPostgresTablesAsync(Feature, cancellationToken) is { } obstacle)
        {
            warn($"This transaction is not atomic: it removes the old table before it names the new one. {obstacle}");
            return [[changed], [created]];
        }

        return [[changed, created]];
    }

    /// <summary>Performs one commit of a plan.</summary>
    public Task RunAsync(TableState[] step, CancellationToken cancellationToken) => step[0].Draft!.Base is null
        ? CreateAsync(step[0], cancellationToken)
        : ChangeAsync(step[0], step.ElementAtOrDefault(1), cancellationToken);

    private Task<TableState?> CreateAsync(TableState draft, CancellationToken cancellationToken) =>
        core.Roots.CommitAsync(draft.Id, async staged =>
        {
            MetadataEdit edit = await FillAsync(draft, staged, cancellationToken);
            await ClaimAsync(draft.Name, staged, cancellationToken);
            return edit;
        }, cancellationToken);

    private async Task ChangeAsync(TableState draft, TableState? successor, CancellationToken cancellationToken)
    {
        TableState planned = draft.Draft!.Base!;
        if (successor is not null)
        {
            await core.Roots.CommitAsync(successor.Id, StageAsync, cancellationToken); // (1)
        }

        if (draft.Dropped is null
            && (draft.Settings.HasUniqueIds || draft.Metadata.SchemaId != planned.Metadata.SchemaId))
        {
            await PendingNumbers.TryAwaitAsync(
                core, draft, draft.Draft.Files, () => FlushAsync(planned.Name, cancellationToken), cancellationToken);
            await FlushAsync(planned.Name, cancellationToken);
        }

        bool guardsCopy = !draft.IsCalled(planned.Name) && copied.Contains(draft.Id);
        if (guardsCopy)
        {
            await LogFence.RaiseAsync(core.Roots, draft.Id, cancellationToken);
        }

        await TableCore.PlanAsync(() => core.Roots.CommitAsync(draft.Id, MergeAsync, cancellationToken)); // (2)
        if (!draft.IsCalled(planned.Name))
        {
            await ReleaseAsync(planned.Name); // (3)
        }

        async Task<MetadataEdit?> StageAsync(TableState staged) =>
            StagedTables.Mark(await FillAsync(successor, staged, cancellationToken));

        async Task<MetadataEdit?> MergeAsync(TableState newest)
        {
            MetadataEdit edit = await DraftMerge.ApplyAsync(core, draft, newest, cancellationToken);
            if (draft.Dropped is null)
            {
                await AddFilesAsync(
                    edit, draft, await core.ReadFilesAsync(newest, cancellationToken), cancellationToken);
                copied.NoteOwnSnapshot(newest, edit);
            }

            if (draft.Dropped is null && draft.Name != planned.Name)
            {
                await ClaimAsync(draft.Name, newest, cancellationToken);
            }

            if (successor is not null)
            {
                await core.Names.CompleteSuccessionAsync(newest, cancellationToken);
                Successor record = new(successor.Id, planned.Name.ToString());
                edit.SetProperty(StagedProperties.Successor, JsonText.EncodeText(record));
            }

            if (guardsCopy)
            {
                await copied.PassFenceAsync(newest, edit, cancellationToken);
            }

            return edit;
        }
    }

    private async Task<MetadataEdit> FillAsync(TableState draft, TableState staged, CancellationToken cancellationToken)
    {
        if (staged.IsPurged)
        {
            throw DraftMerge.Conflict(draft.Name, "maintenance has removed its uncommitted files");
        }

        MetadataEdit edit = core.Roots.Edit(draft);
        await AddFilesAsync(edit, draft, SnapshotFiles.None, cancellationToken);
        copied.NoteOwnSnapshot(staged, edit);
        return edit;
    }

    private Task AddFilesAsync(
        MetadataEdit edit, TableState draft, SnapshotFiles before, CancellationToken cancellationToken) =>
        draft.Draft!.Files.IsEmpty
            ? Task.CompletedTask
            : new SnapshotWriter(core.Parts)
                .AddAsync(edit, edit.Preview(), before, FileChange.Of(draft.Draft.Files), cancellationToken);

    private async Task ClaimAsync(TableName name, TableState claimant, CancellationToken cancellationToken)
    {
        if ((await core.Names.ClaimAsync(name, claimant, cancellationToken))?.Id != claimant.Id)
        {
            throw DraftMerge.Conflict(name, "another table or a view has taken the name");
        }
    }

    /// <summary>
    /// Rows in the log would otherwise replace newer rows with their IDs, or bring back a dropped column.
    /// </summary>
    private async Task FlushAsync(TableName name, CancellationToken cancellationToken)
    {
        try
        {
            await flusher.FlushAllAsync(name, cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.NotFound)
        {
            // The merge reports this as a conflict.
        }
    }

    private async Task ReleaseAsync(TableName name)
    {
        try
        {
            await core.Names.ClaimAsync(name, null, CancellationToken.None);
        }
        catch (TableException)
        {
            // The transaction is committed, and every lookup of the name gives the right result without this step.
        }
    }
}
