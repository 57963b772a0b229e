using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Core.Drafts;

/// <summary>The tables by ID as one session sees them. A commit changes only the session's drafts.</summary>
internal sealed class DraftRoots(TableEnvironment parts, TableRoots shared, TableDrafts drafts) : TableRoots(parts)
{
    public override async Task<TableState?> ReadAsync(string id, CancellationToken cancellationToken) =>
        await drafts.ReadAsync(id, cancellationToken) ?? await shared.ReadAsync(id, cancellationToken);

    public override async Task<TableOutline?> ReadOutlineAsync(string id, CancellationToken cancellationToken) =>
        (await drafts.ReadAsync(id, cancellationToken))?.Outline
            ?? await shared.ReadOutlineAsync(id, cancellationToken);

    public override async Task<TableState?> CommitAsync(
        string id, Func<TableState, Task<MetadataEdit?>> change, CancellationToken cancellationToken)
    {
        TableState state = await ReadAsync(id, cancellationToken) ?? throw Removed();
        if (state is { Draft: null, Dropped: not null })
        {
            throw DraftMerge.Conflict(state.Name, "it was dropped or replaced");
        }

        if (await change(state) is not { } edit)
        {
            return null;
        }

        TableState changed = drafts.Change(state, edit, []);
        if (changed.Draft!.Base is { } planned && state.IsCalled(planned.Name) && !changed.IsCalled(planned.Name))
        {
            await drafts.Copied.NoteUnnamedAsync(id, cancellationToken);
        }

        return changed;
    }

    public override async Task<TableState?> TryCommitAsync(
        string id, TableState? state, MetadataEdit edit, CancellationToken cancellationToken)
    {
        if (state is not null)
        {
            // Such a commit only prepares a write to the object of a name, which cannot wait.
            throw new NotAtomicException();
        }

        return await drafts.CreateAsync(id, edit, cancellationToken);
    }
}
