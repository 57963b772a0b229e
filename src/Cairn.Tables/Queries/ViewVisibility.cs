using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Inventory;
using Cairn.Tables.ObjectQueries;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>Decides whether a caller may see the text and the columns of a view.</summary>
/// <remarks>
/// Invariant: the caller must be allowed to read all tables, views, objects, inventories and journals below the view,
/// because the text reveals their names and often their contents.
/// </remarks>
internal sealed class ViewVisibility(TableCore core, TableAccess access)
{
    public async Task<bool> MaySeeAsync(ViewMetadata view, CancellationToken cancellationToken)
    {
        HashSet<TableName> seen = [];
        for (Queue<ViewMetadata> pending = new([view]); pending.TryDequeue(out ViewMetadata? next);)
        {
            if (!next.Reads.All(source => access.May(TableAction.Read, source))
                || !await MayReadObjectsAsync(next, cancellationToken)
                || !await MayReadInventoriesAsync(next, cancellationToken))
            {
                return false;
            }

            foreach (TableName source in next.Reads.Where(seen.Add))
            {
                if (await core.Names.FindViewAsync(source, cancellationToken) is { } below)
                {
                    pending.Enqueue(below);
                }
            }
        }

        return true;
    }

    private async Task<bool> MayReadObjectsAsync(ViewMetadata view, CancellationToken cancellationToken)
    {
        IEnumerable<BucketReads> named = view.Objects.Select(
            read => read with { Keys = [.. read.Keys.Except(read.Prefixes.Select(BucketReads.PlaceholderOf))] });
        if (!await access.MayRepeatAsync(named, cancellationToken))
        {
            return false;
        }

        foreach (BucketReads read in view.Objects)
        {
            foreach (string prefix in read.Prefixes.Where(each => read.Keys.Contains(BucketReads.PlaceholderOf(each))))
            {
                // A caller who may read everything below the prefix needs no listing.
                if (access.Inventories is not { } find || await find(read.Bucket, prefix, cancellationToken)
                    is not { Metadata.Current.IsAll: true, HasAcls: false })
                {
                    return await MayReadPresentObjectsAsync(view, cancellationToken);
                }
            }
        }

        return true;
    }

    private async Task<bool> MayReadPresentObjectsAsync(ViewMetadata view, CancellationToken cancellationToken)
    {
        try
        {
            ObjectFinder finder = new(access);
            Statement body = await core.Parts.Engine.InspectAsync(view.Sql, cancellationToken);
            foreach (ObjectReference reference in body.Objects)
            {
                await finder.FindAsync(reference, cancellationToken);
            }

            return true;
        }
        catch (Exception failure) when (failure is FileGoneException
            or TableException { Error: TableError.Forbidden or TableError.Invalid or TableError.NotFound })
        {
            return false;
        }
    }

    /// <summary>The metadata of a view does not list its inventories, so they are found in its text.</summary>
    private async Task<bool> MayReadInventoriesAsync(ViewMetadata view, CancellationToken cancellationToken)
    {
        // This saves a call to a worker for nearly every view.
        bool mayHaveCall = view.Sql.Contains(InventoryReference.InventoryFunction, StringComparison.OrdinalIgnoreCase)
            || view.Sql.Contains(InventoryReference.JournalFunction, StringComparison.OrdinalIgnoreCase);
        if (!mayHaveCall || !ViewMetadata.IsOwnDialect(view.Dialect))
        {
            return true;
        }

        try
        {
            Statement body = await core.Parts.Engine.InspectAsync(view.Sql, cancellationToken);
            foreach (InventoryReference reference in body.Inventories)
            {
                await InventoryPlan.DemandAsync(core.Inventories, reference, access, cancellationToken);
            }

            return true;
        }
        catch (TableException failure) when (failure.Error is TableError.Forbidden or TableError.Invalid)
        {
            // If the text is not valid, nobody can tell what it reads.
            return false;
        }
    }
}
