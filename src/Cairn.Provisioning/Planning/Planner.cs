using System.Text.Json.Nodes;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Schema;
using Cairn.Provisioning.Stores;
using Cairn.Provisioning.Yaml;

namespace Cairn.Provisioning.Planning;

/// <summary>Compares a declaration with a store, without changing anything. An instance makes one plan.</summary>
/// <remarks>Failure: the problems of all items are collected in one ProvisioningException.</remarks>
internal sealed class Planner(StoreConnection store, Declaration declaration, bool prunes)
{
    private static readonly (string Field, ItemKind Kind)[] References =
        [("policies", ItemKind.Policy), ("members", ItemKind.User), ("user", ItemKind.User)];

    private readonly StoredIdentities _identities = new(store.Admin);
    private readonly HashSet<string> _declared = [.. declaration.ItemIds.Select(Normalize)];

    /// <summary>Decides from an item's ID, and from whether the item exists, if the plan leaves it alone.</summary>
    public Func<string, bool, bool> Skips { get; init; } = static (_, _) => false;

    /// <summary>Whether an existing bucket gets only the settings that it lacks.</summary>
    public bool KeepsSettings { get; init; }

    public Action<long, long>? ShowSeedProgress { get; init; }

    /// <summary>Returns a change for each of the items, which may be empty, and then the removals.</summary>
    public async Task<List<Change>> PlanAsync(IEnumerable<DeclaredItem> items, CancellationToken cancellationToken)
    {
        List<Change> changes = [];
        List<string> problems = [];
        foreach (DeclaredItem item in items)
        {
            try
            {
                await new Step(item.Source.At, async token => changes.Add(await PlanItemAsync(item, token))).RunAsync(cancellationToken);
            }
            catch (ProvisioningException failure)
            {
                problems.AddRange(failure.Problems);
            }
        }

        foreach (ItemKind kind in declaration.Sections.Where(IsPruned).Reverse())
        {
            foreach ((string name, _) in await _identities.ListDeclarableAsync(kind, cancellationToken))
            {
                if (!IsDeclared(kind, name))
                {
                    changes.Add(await PlanRemovalAsync(kind, name, cancellationToken));
                }
            }
        }

        // A new secret for the caller's own key would make all later requests fail.
        string ownKey = $"{ItemKind.Key.Name} {store.AccessKey}";
        return problems.Count == 0 ? [.. changes.OrderBy(change => change.ItemId == ownKey)] : throw new ProvisioningException(problems);
    }

    /// <summary>The store ignores case, and spaces around the separators, in the name of an LDAP entry.</summary>
    private static string Normalize(string name) => StoredIdentities.IsLdapName(name)
        ? string.Join(',', name.ToUpperInvariant().Split([',', '='], StringSplitOptions.TrimEntries))
        : name;

    private bool IsDeclared(ItemKind kind, string name) => _declared.Contains(Normalize($"{kind.Name} {name}"));

    private bool IsPruned(ItemKind kind) => prunes && kind != ItemKind.Bucket && declaration.Sections.Contains(kind);

    private async Task<Change> PlanItemAsync(DeclaredItem item, CancellationToken cancellationToken)
    {
        if (item.Kind == ItemKind.Seed)
        {
            return await new SeedPlanner(store.S3, item, declaration.Sources).PlanAsync(ShowSeedProgress, cancellationToken);
        }

        Change none = new(item.Id, ChangeKind.Update);
        if (item.Kind == ItemKind.Bucket)
        {
            bool exists = await store.S3.HasBucketAsync(item.Name, cancellationToken);
            return Skips(item.Id, exists)
                ? none
                : await new BucketPlanner(store, item, exists, KeepsSettings).PlanAsync(declaration, prunes, cancellationToken);
        }

        Dictionary<string, JsonObject> stored = await _identities.ListAsync(item.Kind, cancellationToken);
        JsonObject? current = StoredIdentities.IsLdapName(item.Name)
            ? stored.FirstOrDefault(group => Normalize(group.Key) == Normalize(item.Name)).Value
            : stored.GetValueOrDefault(item.Name);

        // Skipping a policy that has a built-in name would give its users other permissions than the file declares.
        if (Skips(item.Id, current is not null) && (current is null || !StoredIdentities.IsBuiltIn(current)))
        {
            return none;
        }

        await CheckReferencesAsync(item, cancellationToken);
        return await new IdentityPlanner(store, item, current).PlanAsync(declaration, cancellationToken);
    }

    private async Task CheckReferencesAsync(DeclaredItem item, CancellationToken cancellationToken)
    {
        foreach ((string field, ItemKind kind) in References)
        {
            string[] names = item.Values[field] is JsonValue single ? [(string)single!] : FieldValues.ToNames(item.Values[field]);
            foreach (string name in names.Where(name => !IsDeclared(kind, name)))
            {
                JsonObject? stored = (await _identities.ListAsync(kind, cancellationToken)).GetValueOrDefault(name);
                if (stored is null || (IsPruned(kind) && !StoredIdentities.IsBuiltIn(stored)))
                {
                    string problem = stored is null ? "does not exist" : "would be pruned";
                    throw item.At(field).Error($"The {kind.Name} {name} {problem}. Declare it under {kind.Section}, or correct the name.");
                }
            }
        }
    }

    private async Task<Change> PlanRemovalAsync(ItemKind kind, string name, CancellationToken cancellationToken)
    {
        Change change = new($"{kind.Name} {name}", ChangeKind.Remove);
        Location at = new(change.ItemId);
        string[] keys = kind == ItemKind.Key ? [name] : [];
        if (kind == ItemKind.User)
        {
            Dictionary<string, JsonObject> all = await _identities.ListAsync(ItemKind.Key, cancellationToken);
            keys = [.. all.Where(key => (string?)key.Value["user"] == name).Select(key => key.Key)];
            change.Compare("keys", keys.Length == 0 ? null : FieldValues.FromNames(keys), null);
        }

        if (keys.Contains(store.AccessKey))
        {
            throw at.Error("Pruning would remove the credentials that this command uses. Declare them, or use other credentials.");
        }

        change.Add(at, token => kind == ItemKind.Key ? store.Admin.RemoveKeyAsync(name, token)
            : kind == ItemKind.Group ? store.Admin.RemoveGroupAsync(name, token)
            : kind == ItemKind.Role ? store.Admin.RemoveRoleAsync(name, token)
            : kind == ItemKind.User ? store.Admin.RemoveUserAsync(name, token)
            : store.Admin.RemovePolicyAsync(name, token));
        return change;
    }
}
