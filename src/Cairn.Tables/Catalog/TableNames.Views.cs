using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

// A view is stored in the object of its name. One conditional put therefore changes it, and no table can have the same name.
internal partial class TableNames
{
    private static ReadOnlySpan<byte> ViewPrefix => "view "u8;

    public static TableException Taken(TableName name) =>
        new(TableError.Exists, $"A table or view named {name} already exists. Choose another name, or drop it first.");

    public async Task<ViewMetadata?> FindViewAsync(TableName name, CancellationToken cancellationToken) =>
        await FindViewFileAsync(name, cancellationToken) is { } file ? ViewMetadata.Decode(file.Content, name) : null;

    /// <summary>Returns the view's Iceberg metadata, with the ETag of its name.</summary>
    public async Task<StoredObject?> FindViewFileAsync(TableName name, CancellationToken cancellationToken) =>
        await parts.Store.ReadAsync(name.Key, cancellationToken) is { } stored && IsView(stored)
            ? stored with { Content = stored.Content[ViewPrefix.Length..] }
            : null;

    public ViewEdit BeginView()
    {
        string id = parts.NewId();
        return ViewEdit.Begin(id, roots.AddressOf($"views/{id}"), parts.Time.GetUtcNow());
    }

    /// <summary>Replaces the metadata that was read, or drops the view if there is no new metadata.</summary>
    /// <returns>False if another request changed the view first.</returns>
    public async Task<bool> TryReplaceViewAsync(TableName name, StoredObject read, byte[]? metadata, CancellationToken cancellationToken)
    {
        byte[] content = metadata is null ? [] : [.. ViewPrefix, .. metadata];

        // The read detects a put that succeeded although its response was lost.
        return await TryTakeOverAsync(name, read, null, content, cancellationToken)
            || (await parts.Store.ReadAsync(name.Key, cancellationToken) is { } stored && content.AsSpan().SequenceEqual(stored.Content));
    }

    public async Task<bool> IsViewAsync(TableName name, CancellationToken cancellationToken) =>
        IsView(await parts.Store.ReadAsync(name.Key, cancellationToken));

    /// <summary>Whether a table or a view has the name.</summary>
    public async Task<bool> IsTakenAsync(TableName name, CancellationToken cancellationToken) =>
        await FindOutlineAsync(name, cancellationToken) is not null || await IsViewAsync(name, cancellationToken);

    /// <returns>False if the name belongs to a table, or to a view that is not to be replaced.</returns>
    public async Task<bool> PutViewAsync(TableName name, byte[] metadata, bool replaces, CancellationToken cancellationToken)
    {
        await AllowNamespaceAsync(name.Namespace, cancellationToken);
        byte[] content = [.. ViewPrefix, .. metadata];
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
