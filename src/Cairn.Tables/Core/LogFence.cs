using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Core;

/// <summary>Orders the writers of a log against a commit that must not miss any acknowledged row.</summary>
/// <remarks>
/// Steps of the commit: (1) raise the fence; (2) list the log; (3) commit on a state that still has the fence.
/// Steps of a writer: (4) put the log object; (5) read the root, and remove a fence; (6) acknowledge the rows.
/// Concurrency: if (2) misses an object, (5) comes after (1). The writer then either defeats (3) or sees its result.
/// Failure: a fence that stays behind costs the next writer one commit.
/// </remarks>
internal static class LogFence
{
    public static Task RaiseAsync(TableRoots roots, string id, CancellationToken cancellationToken) => roots.EditAsync(
        id,
        table => table.Dropped is null ? roots.Edit(table).SetProperty(TableProperties.Fence, "true") : null,
        cancellationToken);

    public static MetadataEdit Remove(MetadataEdit edit) => edit.SetProperty(TableProperties.Fence, null);

    /// <summary>Call this after the put, with the table as it was before.</summary>
    /// <exception cref="TableException">Unavailable: the rows are written, but must not be acknowledged.</exception>
    public static async Task PassAsync(TableRoots roots, TableOutline before, CancellationToken cancellationToken)
    {
        TableOutline? table = await LowerAsync(roots, before, cancellationToken);
        if (table?.IsCalled(before.Name) != true)
        {
            throw new TableException(
                TableError.Unavailable,
                $"The table {before.Name} was dropped, renamed or replaced during the write. The rows went to the "
                + "former table, and a copy of it may or may not have them. Check before you write them again.");
        }

        if (table.Horizon > before.Version)
        {
            throw new TableException(
                TableError.Unavailable,
                $"The write to the table {before.Name} stalled, or the bucket was restored meanwhile. The table may or "
                + "may not have the rows. Check before you write them again.");
        }
    }

    /// <summary>Step (5) alone, for a writer that acknowledges nothing.</summary>
    /// <returns>The table after the put, or null if that is unknown.</returns>
    public static async Task<TableOutline?> LowerAsync(
        TableRoots roots, TableOutline before, CancellationToken cancellationToken)
    {
        TableOutline? table = await roots.ReadOutlineAsync(before.Id, cancellationToken);
        try
        {
            if (table is { IsFenced: true, Dropped: null })
            {
                await roots.EditAsync(before.Id, newest =>
                {
                    table = newest.Outline;
                    return table.IsFenced ? Remove(roots.Edit(newest)) : null;
                }, cancellationToken);
            }
        }
        catch (TableException failure) when (failure.Error is TableError.Busy or TableError.NotFound)
        {
            // These errors would tell the client that nothing was written.
            table = null;
        }

        return table;
    }
}
