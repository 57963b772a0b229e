using Cairn.Objects.Documents;
using Cairn.Security.Identities.Records;
using Cairn.Security.Keys;

namespace Cairn.Security.Identities;

/// <summary>Moves the identity documents of a backup to a store that may have another root password.</summary>
public static class IdentityRecovery
{
    public static bool IsIdentityDocument(string name) =>
        name == IdentityStore.DocumentName || name.StartsWith(AccountDirectory.Folder, StringComparison.Ordinal);

    /// <summary>Whether the document has access keys whose secrets the keyring's passwords cannot decrypt.</summary>
    public static async Task<bool> IsLockedAsync(ReadOnlyMemory<byte> document, StoreKeyring keyring, CancellationToken stop) =>
        IdentityCodec.Decode(document) is { StoreKey: { } key, AccessKeys.Count: > 0 } && await keyring.OpenAsync(key, stop) is null;

    /// <summary>Whether the present password decrypts all that the keyring can. False if that is unknown.</summary>
    public static async Task<bool> AreRewrappedAsync(DocumentCatalog documents, StoreKeyring keyring, CancellationToken stop)
    {
        const int pageSize = 1000;
        for (string? after = ""; after is not null;)
        {
            if (await documents.ListAsync("", after, pageSize, stop) is not { IsOk: true, Value: var page })
            {
                return false;
            }

            foreach (string name in page.Documents.Select(document => document.Name).Where(IsIdentityDocument))
            {
                DocumentResult found = await documents.ReadAsync(name, stop);
                if (!found.IsOk || (IdentityCodec.Decode(found.Document.Content).StoreKey is { } record
                    && await keyring.OpenWithSaltAsync(record, stop) is { Key: not null, Salt: null }))
                {
                    return false;
                }
            }

            after = page.Next;
        }

        return true;
    }

    /// <summary>Encrypts the document's store key with only the current password of a keyring that also has the old one.</summary>
    public static async Task<byte[]> RewrapAsync(byte[] document, StoreKeyring keyring, CancellationToken stop)
    {
        IdentityState state = IdentityCodec.Decode(document);
        if (state.StoreKey is null || await keyring.RenewAsync(state.StoreKey, stop) is not { } renewed)
        {
            return document;
        }

        state.StoreKey = renewed with { Wraps = [renewed.Wraps[^1]] };
        return IdentityCodec.Encode(state, out _);
    }
}
