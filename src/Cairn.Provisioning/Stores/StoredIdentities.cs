using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Provisioning.Schema;

namespace Cairn.Provisioning.Stores;

/// <summary>Reads a store's policies, users, groups and keys as canonical values.</summary>
/// <remarks>Each kind is read once, and only on demand, so a caller needs permissions only for what its file mentions.</remarks>
internal sealed class StoredIdentities(AdminClient admin)
{
    private readonly Dictionary<ItemKind, Dictionary<string, JsonObject>> _known = [];
    private readonly HashSet<string> _shareLinks = [];

    /// <summary>A built-in policy is listed without its document, because it can be neither changed nor removed.</summary>
    public static bool IsBuiltIn(JsonObject values) => values.Count == 0;

    /// <summary>Whether a group stands for an LDAP entry. Such a group exists exactly as long as it has policies.</summary>
    public static bool IsLdapName(string name) => name.Contains('=', StringComparison.Ordinal);

    public async Task<Dictionary<string, JsonObject>> ListAsync(ItemKind kind, CancellationToken cancellationToken)
    {
        if (!_known.TryGetValue(kind, out Dictionary<string, JsonObject>? items))
        {
            items = kind == ItemKind.User ? (await admin.ListUsersAsync(cancellationToken)).ToDictionary(user => user.Name, Describe)
                : kind == ItemKind.Group ? (await admin.ListGroupsAsync(cancellationToken)).ToDictionary(group => group.Name, Describe)
                : kind == ItemKind.Key ? await ListKeysAsync(cancellationToken)
                : kind == ItemKind.Role ? await ListRolesAsync(cancellationToken)
                : await ListPoliciesAsync(cancellationToken);
            _known[kind] = items;
        }

        return items;
    }

    /// <summary>Lists the items that a complete declaration has. It has neither built-in policies nor the keys of share links.</summary>
    public async Task<IEnumerable<KeyValuePair<string, JsonObject>>> ListDeclarableAsync(
        ItemKind kind, CancellationToken cancellationToken) =>
        (await ListAsync(kind, cancellationToken))
            .Where(item => !IsBuiltIn(item.Value) && !(kind == ItemKind.Key && _shareLinks.Contains(item.Key)));

    private async Task<Dictionary<string, JsonObject>> ListKeysAsync(CancellationToken cancellationToken)
    {
        KeyReport[] keys = await admin.ListKeysAsync(cancellationToken);
        _shareLinks.UnionWith(keys.Where(key => key.IsShareLink == true).Select(key => key.AccessKey));
        return keys.ToDictionary(key => key.AccessKey, Describe);
    }

    private async Task<Dictionary<string, JsonObject>> ListPoliciesAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, JsonObject> policies = [];
        foreach (PolicyReport policy in await admin.ListPoliciesAsync(cancellationToken))
        {
            policies[policy.Name] = policy.IsBuiltIn
                ? []
                : new() { ["document"] = ToNode((await admin.GetPolicyAsync(policy.Name, cancellationToken)).Document) };
        }

        return policies;
    }

    private async Task<Dictionary<string, JsonObject>> ListRolesAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await admin.ListRolesAsync(cancellationToken)).ToDictionary(role => role.Name, Describe);
        }
        catch (AdminException failure) when (failure.Code == "NoSuchOperation")
        {
            // The store runs a release without roles.
            return [];
        }
    }

    private static JsonObject Describe(RoleReport role) => new()
    {
        ["trust"] = ToNode(role.Trust),
        ["policies"] = FieldValues.FromNames(role.Policies),
        ["policy"] = ToNode(role.Policy),
        ["description"] = role.Description,
        ["maxSessionSeconds"] = (long?)role.MaxSessionSeconds,
    };

    private static JsonObject Describe(UserReport user) => new()
    {
        ["policies"] = FieldValues.FromNames(user.Policies),
        ["enabled"] = user.IsEnabled,
        ["expires"] = FieldValues.FromTime(user.Expires),
    };

    private static JsonObject Describe(GroupReport group) => new()
    {
        ["members"] = FieldValues.FromNames(group.Members),
        ["policies"] = FieldValues.FromNames(group.Policies),
        ["enabled"] = group.IsEnabled,
    };

    private static JsonObject Describe(KeyReport key) => new()
    {
        ["user"] = key.User.Length == 0 ? null : key.User,
        ["root"] = key.User.Length == 0 ? true : null,
        ["policy"] = ToNode(key.Policy),
        ["description"] = key.Description,
        ["enabled"] = key.IsEnabled,
        ["expires"] = FieldValues.FromTime(key.Expires),
        ["requests"] = key.RequestsPerSecond,
        ["bandwidth"] = SizeText.FromLimit(key.BytesPerSecond ?? 0),
        ["storage"] = SizeText.FromLimit(key.StoredBytes ?? 0),
    };

    private static JsonObject? ToNode(JsonElement? policy) => policy is { } element ? JsonObject.Create(element) : null;
}
