using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Connections;

/// <summary>Ties the access keys in a store to their AccessKey resources.</summary>
/// <remarks>
/// Invariants: a key's ID begins with a hash of the resource's UID, which a tenant cannot choose. So the keys of a resource can be
/// found after any crash, and nothing that a tenant writes into a Secret makes the operator touch someone else's key.
/// </remarks>
internal static class IssuedKeys
{
    /// <summary>The user of the store who has all issued keys. Each key's own policy narrows this user's permissions.</summary>
    public const string User = "kubernetes-keys";

    /// <summary>The ID ends with a hash of the random secret key, which shows whether a Secret is intact.</summary>
    public static string ComputeId(string uid, string secretKey) => ComputePrefix(uid) + Hash(secretKey)[..8];

    public static bool BelongsTo(KeyReport key, string uid) =>
        key.User == User && key.AccessKey.StartsWith(ComputePrefix(uid), StringComparison.Ordinal);

    public static string Describe(Resource resource) => $"{resource.Namespace}/{resource.Name}";

    public static ResourceKey? FindResource(KeyReport key) =>
        key.User == User && key.Description?.Split('/') is [var space, var name] ? new(ResourceKind.AccessKey, space, name) : null;

    /// <summary>Whether an administrator has disabled a key that no rotation had replaced.</summary>
    public static bool IsBlocked(KeyReport key) => key is { IsEnabled: false, Expires: null };

    /// <summary>Removes a key. A blocked key only loses its permissions, so that it still blocks its name.</summary>
    /// <returns>False if the key had already been revoked.</returns>
    public static async Task<bool> RevokeAsync(
        AdminClient admin, KeyReport key, string cluster, CancellationToken cancellationToken)
    {
        if (!IsBlocked(key))
        {
            await RemoveAsync(admin, key, cancellationToken);
            return true;
        }

        JsonElement denial = IssuedPolicy.BuildDenial(cluster);
        if (IssuedPolicy.Matches(key.Policy, denial))
        {
            return false;
        }

        await admin.EditKeyAsync(new KeyRequest { AccessKey = key.AccessKey, Policy = denial }, cancellationToken);
        return true;
    }

    private static async Task RemoveAsync(AdminClient admin, KeyReport key, CancellationToken cancellationToken)
    {
        try
        {
            await admin.RemoveKeyAsync(key.AccessKey, cancellationToken);
        }
        catch (AdminException failure) when (failure.Status == HttpStatusCode.NotFound)
        {
            // A pass and a sweep can both remove the same key.
        }
    }

    private static string ComputePrefix(string uid) => "K8S" + Hash(uid)[..16];

    private static string Hash(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
