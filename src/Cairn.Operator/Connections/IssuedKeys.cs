using System.Net;
using System.Security.Cryptography;
using System.Text;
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

    public static async Task RemoveAsync(AdminClient admin, KeyReport key, CancellationToken cancellationToken)
    {
        try
        {
            await admin.RemoveKeyAsync(key.AccessKey, cancellationToken);
        }
        catch (AdminException failure) when (failure.Status == HttpStatusCode.NotFound)
        {
            // A pass over another resource has just removed it.
        }
    }

    private static string ComputePrefix(string uid) => "K8S" + Hash(uid)[..16];

    private static string Hash(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
