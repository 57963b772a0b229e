using System.Security.Cryptography;
using System.Text;
using Cairn.Security.Policies;

namespace Cairn.Security.Identities;

/// <summary>Names this node's settings as sources of credentials, such as /provider/keycloak/FINGERPRINT.</summary>
/// <remarks>Invariant: a changed setting has another name, so it counts as removed and added.</remarks>
internal sealed class SettingSources(IdentityDirectory directory)
{
    public const string PasswordKind = "password";
    public const string ApiKeyKind = "api-key";
    public const string RootAccess = $"/{RootAccessKind}/on";

    private const string RootAccessKind = "root-access";
    private const string ProviderKind = "provider";
    private const int FingerprintBytes = 8;

    /// <summary>The sources that this node has, by kind. A kind is absent if the node knows nothing of it.</summary>
    public IReadOnlyDictionary<string, string[]> Present => field ??= ListPresent();

    /// <summary>The sources that this node may record for all nodes.</summary>
    /// <remarks>A password that does not open the store key may be mistyped, so it must end nothing.</remarks>
    public IReadOnlyDictionary<string, string[]> Recordable => field ??= Present
        .Where(kind => !directory.HasWrongPassword && (kind.Key != PasswordKind || directory.StoreKey is not null))
        .ToDictionary();

    /// <summary>Whether the stored identities list this node's root password as the present one.</summary>
    public bool IsPasswordRecorded => Present.GetValueOrDefault(PasswordKind) is [var password]
        && directory.State.Settings.GetValueOrDefault(PasswordKind)?.Contains(password) != false;

    private string PasswordPrefix => $"/{PasswordKind}/{directory.State.StoreKey?.Id}/";

    public static bool IsPassword(string source) => source.StartsWith($"/{PasswordKind}/", StringComparison.Ordinal);

    /// <summary>Whether this node has a setting. Only the site that a root password belongs to can judge it.</summary>
    public bool Has(string kind, string source) =>
        !Present.TryGetValue(kind, out string[]? sources) || sources.Contains(source)
        || (kind == PasswordKind && !source.StartsWith(PasswordPrefix, StringComparison.Ordinal));

    public string[] OfProvider(string name) => directory.Settings.Providers is { } providers
        ? [$"/{ProviderKind}/{name}/{Hash(providers.GetValueOrDefault(name, ""))}"]
        : [];

    /// <summary>Returns the clients that the token of a user named, whether or not this node has them.</summary>
    public static IEnumerable<string> OfAudiences(FederatedUser user) =>
        (user.Claims?.GetValueOrDefault("jwt:aud") ?? []).Select(id => OfClient((user.Provider, id)));

    /// <summary>Returns the client that admitted a user, or all clients if the audience does not tell.</summary>
    public string[] OfClients(FederatedUser user)
    {
        string[] all = [.. directory.Settings.Clients.Where(one => one.Provider == user.Provider).Select(OfClient)];
        return OfAudiences(user).Intersect(all).FirstOrDefault() is { } client ? [client] : all;
    }

    public string[] OfApiKey(string name) => directory is { Settings.ApiKeys: { } keys, StoreKey: { } storeKey }
        ? [$"/{ApiKeyKind}/{name}/{Shorten(storeKey.Derive(ApiKeyKind, keys.GetValueOrDefault(name, "")))}"]
        : [];

    private static string OfClient((string Provider, string Id) client) =>
        $"/{ProviderKind}/{client.Provider}/{Hash(client.Id)}";

    private static string Hash(string text) => Shorten(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static string Shorten(byte[] hash) => Convert.ToHexStringLower(hash, 0, FingerprintBytes);

    private Dictionary<string, string[]> ListPresent()
    {
        SignInSettings settings = directory.Settings;
        Dictionary<string, string[]> present = [];
        if (settings.Providers is { } providers)
        {
            present[ProviderKind] = [.. providers.Keys.SelectMany(OfProvider), .. settings.Clients.Select(OfClient)];
        }

        if (!directory.Account.IsStore)
        {
            return present;
        }

        if (settings.ApiKeys is { } keys && directory.StoreKey is not null)
        {
            present[ApiKeyKind] = [.. keys.Keys.SelectMany(OfApiKey)];
        }

        // The salt identifies the password. A hash of the password itself would make it cheap to guess.
        present[PasswordKind] = directory.PasswordSalt is { } salt
            ? [PasswordPrefix + Hash(Convert.ToHexString(salt) + settings.RootAccessKey)]
            : [];
        present[RootAccessKind] = settings.IsRootAllowed ? [RootAccess] : [];
        return present;
    }
}
