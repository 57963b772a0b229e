using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

// A backup copies the name object of a view without interpreting it.
internal partial class TableNames
{
    /// <returns>Null if there is no such view.</returns>
    public async Task<byte[]?> ExportViewAsync(TableName name, CancellationToken cancellationToken) =>
        await parts.Store.ReadAsync(name.Key, cancellationToken) is { } stored && IsView(stored) ? stored.Content : null;

    /// <exception cref="TableException">The name belongs to a table, or to a view that is not to be replaced.</exception>
    public async Task RestoreViewAsync(TableName name, byte[] content, bool replaces, CancellationToken cancellationToken)
    {
        StoredObject? stored = await parts.Store.ReadAsync(name.Key, cancellationToken);
        TableState? holder = await FollowAsync(name, stored, cancellationToken);
        if (holder?.IsCalled(name) == true || (IsView(stored) && !replaces))
        {
            throw Taken(name);
        }

        if (!await TryTakeOverAsync(name, stored, holder, content, cancellationToken))
        {
            throw Contended(name);
        }
    }
}
