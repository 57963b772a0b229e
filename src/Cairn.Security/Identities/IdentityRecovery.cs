using Cairn.Security.Identities.Records;
using Cairn.Security.Keys;

namespace Cairn.Security.Identities;

/// <summary>Moves the identity documents of a backup to a store that may have another root password.</summary>
public static class IdentityRecovery
{
    public static bool IsIdentityDocument(string name) =>
        name == "identities" || name.StartsWith(AccountDirectory.Folder, StringComparison.Ordinal);

    /// <summary>Whether the document has access keys whose secrets the keyring's passwords cannot decrypt.</summary>
    public static async Task<bool> IsLockedAsync(ReadOnlyMemory<byte> document, StoreKeyring keyring, CancellationToken stop) =>
        IdentityCodec.Decode(document) is { StoreKey: { } key, AccessKeys.Count: > 0 } && await keyring.OpenAsync(key, stop) is null;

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
