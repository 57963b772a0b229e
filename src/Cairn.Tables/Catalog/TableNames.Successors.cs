using System.Text;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

// A transaction or a restore replaces a table with one commit, in which it gives up its name and records its successor.
// The name's object still points to the old table then. Whoever follows it completes the replacement first, so no
// caller ever finds the name free. See docs/design/transactions.md.
internal partial class TableNames
{
    /// <summary>Call this before the record of a successor is overwritten or deleted.</summary>
    public async Task CompleteSuccessionAsync(TableState table, CancellationToken cancellationToken)
    {
        if (table.Successor is { } successor)
        {
            TableName name = TableName.Parse(successor.Name);
            await FollowAsync(name, await parts.Store.ReadAsync(name.Key, cancellationToken), cancellationToken);
        }
    }

    /// <summary>Drops a table without purging it, and passes its name to another table.</summary>
    /// <returns>False if a third table or a view has taken the name.</returns>
    public async Task<bool> ReplaceAsync(TableState holder, TableState next, CancellationToken cancellationToken)
    {
        TableName name = holder.Name;
        if (await roots.CommitAsync(holder.Id, PassAsync, cancellationToken) is { } replaced)
        {
            await CompleteSuccessionAsync(replaced, cancellationToken);
        }

        // The record is void if the successor has changed in the meantime.
        bool isNamed = await NameAsync(next.Id, name, cancellationToken);
        await ReleaseAsync(next.Name, cancellationToken);
        return isNamed;

        async Task<MetadataEdit?> PassAsync(TableState state)
        {
            if (await roots.ReadAsync(next.Id, cancellationToken) is not { IsPurged: false } newest)
            {
                throw NotFound(next.Name);
            }

            await CompleteSuccessionAsync(state, cancellationToken);
            Successor record = new(next.Id, name.ToString()) { Version = newest.Root.Version };
            return state.IsCalled(name)
                ? Dropping(state).SetProperty(StagedProperties.Successor, JsonText.EncodeText(record))
                : null;
        }
    }

    /// <summary>Returns the table that the object of a name leads to, which need not have that name.</summary>
    private async Task<TableState?> FollowAsync(
        TableName name, StoredObject? stored, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < Tries; attempt++)
        {
            TableState? holder = await ReadHolderAsync(name, stored, cancellationToken);
            if (holder?.Successor is not { } successor || successor.Name != name.ToString() || holder.IsCalled(name))
            {
                return holder;
            }

            TableState? next = await roots.ReadAsync(successor.Id, cancellationToken);
            if (next is { IsStaged: true, IsPurged: false })
            {
                MetadataEdit edit = roots.Edit(next)
                    .SetProperty(TableProperties.Dropped, null)
                    .SetProperty(StagedProperties.Staged, null);
                await roots.TryCommitAsync(next.Id, next, edit, cancellationToken);
            }
            else if (next is { IsPurged: false } && next.Root.Version == successor.Version && !next.IsCalled(name))
            {
                await roots.TryCommitAsync(next.Id, next, Naming(next, name, readers: null), cancellationToken);
            }
            else if (next?.IsCalled(name) == true)
            {
                PutCondition unchanged = PutCondition.Unchanged(stored!.ETag);
                await parts.PutPatientlyAsync(name.Key, NewClaim(next), unchanged, cancellationToken);
                stored = await parts.Store.ReadAsync(name.Key, cancellationToken);
            }
            else
            {
                // The successor has had the name and lost it again. Unless the object was read before that, the old
                // table is now trying to get the name back.
                StoredObject? current = await parts.Store.ReadAsync(name.Key, cancellationToken);
                if (current?.ETag == stored!.ETag)
                {
                    return holder;
                }

                stored = current;
            }
        }

        throw Contended(name);
    }

    /// <summary>The second ID gives each claim an ETag of its own.</summary>
    private byte[] NewClaim(TableState claimant) => Encoding.UTF8.GetBytes($"{claimant.Id} {parts.NewId()}");
}
