using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

// A view is stored in the object of its name. One conditional put therefore changes it, and no table can have the same name.
internal sealed partial class TableNames
{
    private static ReadOnlySpan<byte> ViewPrefix => "view "u8;

    public static TableException Taken(TableName name) =>
        new(TableError.Exists, $"A table or view named {name} already exists. Choose another name, or drop it first.");

    public async Task<ViewMetadata?> FindViewAsync(TableName name, CancellationToken cancellationToken) =>
        await parts.Store.ReadAsync(name.Key, cancellationToken) is { } stored && IsView(stored)
            ? ViewMetadata.Decode(stored.Content.AsSpan(ViewPrefix.Length), name)
            : null;

    public async Task<bool> IsViewAsync(TableName name, CancellationToken cancellationToken) =>
        IsView(await parts.Store.ReadAsync(name.Key, cancellationToken));

    /// <summary>Whether a table or a view has the name.</summary>
    public async Task<bool> IsTakenAsync(TableName name, CancellationToken cancellationToken) =>
        await FindOutlineAsync(name, cancellationToken) is not null || await IsViewAsync(name, cancellationToken);

    /// <returns>False if the name belongs to a table, or to a view that is not to be replaced.</returns>
    public async Task<bool> PutViewAsync(TableName name, ViewMetadata view, bool replaces, CancellationToken cancellationToken)
    {
        string id = parts.NewId();
        byte[] content = [.. ViewPrefix, .. view.Encode(id, roots.AddressOf($"views/{id}"), parts.Time.GetUtcNow())];
        for (int attempt = 0; attempt < Tries; attempt++)
        {
            StoredObject? stored = await parts.Store.ReadAsync(name.Key, cancellationToken);
            if (content.AsSpan().SequenceEqual(stored?.Content))
            {
                // An earlier put succeeded, but its response was lost.
                return true;
            }

            TableState? holder = await FollowAsync(name, stored, cancellationToken);
            if (holder?.IsCalled(name) == true || (IsView(stored) && !replaces))
            {
                return false;
            }

            if (await TryTakeOverAsync(name, stored, holder, content, cancellationToken))
            {
                return true;
            }

            await parts.BackOffAsync(attempt, cancellationToken);
        }

        throw Contended(name);
    }

    /// <returns>False if there is no such view.</returns>
    public async Task<bool> DropViewAsync(TableName name, CancellationToken cancellationToken)
    {
        StoredObject? stored = await parts.Store.ReadAsync(name.Key, cancellationToken);
        if (!IsView(stored))
        {
            return false;
        }

        // If the condition fails, the view that was read is gone all the same. A retry could drop a view that was created afterwards.
        await TryTakeOverAsync(name, stored, null, [], cancellationToken);
        return true;
    }

    private static bool IsView(StoredObject? name) => name is not null && name.Content.AsSpan().StartsWith(ViewPrefix);
}
