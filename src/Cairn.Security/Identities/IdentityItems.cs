using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Objects.Buckets;
using Cairn.Objects.Sites;
using Cairn.Objects.Store;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Limits;

namespace Cairn.Security.Identities;

/// <summary>Accounts, policies, users, groups, access keys and roles as items that sites share.</summary>
/// <remarks>
/// Each site keeps secrets under its own store key, so a secret travels open inside the encrypted link, and is encrypted again here.
/// Sessions belong to the site that began them.
/// Invariants: a key or a group waits for its users, and a user takes its keys and memberships along when it goes. So no key is left
/// for a later user of the same name.
/// </remarks>
/// <param name="store">Has the buckets, which keep an account from being removed.</param>
/// <param name="identities">Of the store's own account.</param>
public sealed class IdentityItems(ObjectStore store, IdentityStore identities) : ISharedItems
{
    // Numbered, since items are put in the order of their names.
    internal const string PolicyItems = "1-policies";
    internal const string UserItems = "2-users";
    internal const string GroupItems = "3-groups";
    internal const string KeyItems = "4-keys";
    internal const string RoleItems = "5-roles";

    private const string Folder = "identities/";

    private static readonly IdentityStateJson Json = IdentityStateJson.Default;
    private static readonly IdentityProblem Wait = new(IdentityError.Conflict, "The change cannot be applied yet.");

    public string Prefix => Folder;

    public IItemFields? FindFields(string name) =>
        name.Split('/') is [_, _, RoleItems, _] ? RoleFields.Instance : IdentityFields.Instance;

    public async ValueTask<IReadOnlyDictionary<string, SharedItem>> ReadAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, SharedItem> items = new(StringComparer.Ordinal);
        foreach (IdentityDirectory directory in await LoadAllAsync(identities, cancellationToken))
        {
            IdentityState state = directory.State;
            IEnumerable<(string Kind, string Name)> all =
            [
                ("", ""), .. state.Policies.Keys.Select(
                    name => (PolicyItems, name)), .. state.Users.Keys.Select(name => (UserItems, name)),
                .. state.Groups.Keys.Select(
                    name => (GroupItems, name)), .. state.AccessKeys.Keys.Select(name => (KeyItems, name)),
                .. state.Roles.Keys.Select(name => (RoleItems, name)),
            ];
            foreach ((string kind, string name) in all)
            {
                if (Find(directory, kind, name) is { } item)
                {
                    items[NameOf(directory.Account, kind, name)] = item;
                }
            }
        }

        return items;
    }

    public ValueTask<(ItemOutcome Outcome, string? Fingerprint)> PutAsync(
        string name, string? content, string? seen, CancellationToken cancellationToken) =>
        PutAsync(name, content, seen, tryPut: null, cancellationToken);

    internal static async Task<List<IdentityDirectory>> LoadAllAsync(
        IdentityStore identities, CancellationToken cancellationToken)
    {
        List<Account> accounts = [Account.Store];
        for (string? after = ""; after is not null;)
        {
            (var page, after) = await identities.Accounts.ListAsync(after, cancellationToken)
                ?? throw new IOException("Too few drives are responding to list the accounts.");
            accounts.AddRange(page.Select(one => one.Account));
        }

        List<IdentityDirectory> all = [];
        foreach (Account account in accounts)
        {
            all.Add(await identities.Of(account).LoadFromDrivesAsync(cancellationToken));
        }

        return all;
    }

    internal static string NameOf(Account account, string kind, string own) =>
        kind.Length == 0 ? Folder + account.Id : $"{Folder}{account.Id}/{kind}/{own}";

    internal static (Account Account, string Kind, string Own) Parse(string name) => name.Split('/', 4) switch
    {
        [_, var id] when Account.IsId(id) => (Account.Of(id), "", ""),
        [_, var id, var kind, var own] when Account.IsId(id) => (Account.Of(id), kind, own),
        _ => throw new InvalidDataException($"Another site sent an item with an invalid name: {name}."),
    };

    /// <summary>Puts an item. If a function is given, it stores the content, and may change related records.</summary>
    internal async ValueTask<(ItemOutcome Outcome, string? Fingerprint)> PutAsync(
        string name, string? content, string? seen, Func<IdentityEdit, bool>? tryPut,
        CancellationToken cancellationToken)
    {
        (Account account, string kind, string own) = Parse(name);

        // Only the limits wait for all nodes. The rest of the change may be a revocation.
        bool keepsLimits = content is not null
            && await StoredLimits.RequireAsync(
                store, ParseLimits(kind, content), isOfKey: kind == KeyItems, cancellationToken) is not null;
        bool isUnchanged = false;
        string? fingerprint = null;
        IdentityProblem? problem = kind.Length == 0 && content is null
            ? await new AccountAdministration(store, identities.Accounts).RemoveAsync(account, cancellationToken)
            : await identities.Of(account).AdministerAsync(Change, isNew: kind.Length == 0 && seen is null, cancellationToken);
        return problem?.Error switch
        {
            null => (keepsLimits ? ItemOutcome.Partial : ItemOutcome.Done, fingerprint),
            IdentityError.Conflict when isUnchanged => (ItemOutcome.Partial, seen),
            IdentityError.NoSuchAccount => (content is null ? ItemOutcome.Done : ItemOutcome.Postponed, null),
            IdentityError.AccountInUse => (ItemOutcome.Refused, null),
            IdentityError.Conflict or IdentityError.TooMany => (ItemOutcome.Postponed, null),
            _ => throw new IOException(problem.Message),
        };

        IdentityProblem? Change(IdentityEdit edit)
        {
            SharedItem? present = Find(edit.ToDirectory(), kind, own);
            string? wanted = keepsLimits ? KeepLimits(kind, content!, present) : content;

            // A retry must not rewrite the document.
            isUnchanged = keepsLimits && present?.Content == wanted;
            if (isUnchanged || (present?.Content != wanted
                && (present?.Fingerprint != seen || !(tryPut?.Invoke(edit) ?? TryPut(edit, kind, own, wanted)))))
            {
                return Wait;
            }

            fingerprint = Find(edit.ToDirectory(), kind, own)?.Fingerprint;
            return null;
        }
    }

    private static LimitRecord ParseLimits(string kind, string content) => kind switch
    {
        "" => JsonSerializer.Deserialize(content, Json.AccountRecord)!.Limits,
        KeyItems => JsonSerializer.Deserialize(content, Json.AccessKeyRecord)!.GetLimits(),
        _ => default,
    };

    /// <summary>Returns the new content of a key or an account, but with the limits that it has here.</summary>
    private static string KeepLimits(string kind, string content, SharedItem? present)
    {
        LimitRecord limits = present is null ? default : ParseLimits(kind, present.Content);
        if (kind == KeyItems)
        {
            AccessKeyRecord key = JsonSerializer.Deserialize(content, Json.AccessKeyRecord)!;
            return JsonSerializer.Serialize(key.WithLimits(limits), Json.AccessKeyRecord);
        }

        AccountRecord account = JsonSerializer.Deserialize(content, Json.AccountRecord)!;
        return JsonSerializer.Serialize(account with { Limits = limits }, Json.AccountRecord);
    }

    private static SharedItem? Find(IdentityDirectory directory, string kind, string name)
    {
        IdentityState state = directory.State;
        if (kind == KeyItems && state.AccessKeys.TryGetValue(name, out AccessKeyRecord? key))
        {
            // The fingerprint is of the encrypted form, from which nobody can guess the secret.
            byte[] secret = directory.StoreKey?.TryOpen(IdentityDirectory.SecretKind, name, key.Secret)
                ?? throw new IOException($"The secret of the access key {name} cannot be decrypted.");
            return Of(
                key, Json.AccessKeyRecord)! with { Content = JsonSerializer.Serialize(key with { Secret = secret }, Json.AccessKeyRecord) };
        }

        return kind switch
        {
            "" => Of(state.Account is { } account ? account with { IsLeaving = false } : null, Json.AccountRecord),
            PolicyItems => Of(state.Policies.GetValueOrDefault(name), Json.PolicyRecord),
            UserItems => Of(state.Users.GetValueOrDefault(name), Json.UserRecord),
            GroupItems => Of(state.Groups.GetValueOrDefault(name), Json.GroupRecord),
            RoleItems => Of(state.Roles.GetValueOrDefault(name), Json.RoleRecord),
            _ => null,
        };
    }

    private static SharedItem? Of<T>(T? record, JsonTypeInfo<T> type)
        where T : class => SharedItem.Of(record is null ? null : JsonSerializer.Serialize(record, type));

    internal static bool TryPut(IdentityEdit edit, string kind, string name, string? content)
    {
        IdentityState state = edit.State;
        switch (kind)
        {
            case "" when !edit.Account.IsStore:
                state.Account = JsonSerializer.Deserialize(content!, Json.AccountRecord);
                return true;
            case PolicyItems:
                Set(state.Policies, Json.PolicyRecord);
                return true;
            case UserItems when content is null:
                return UserChanges.Remove(edit, name) is null;
            case UserItems:
                Set(state.Users, Json.UserRecord);
                return true;
            case GroupItems:
                return Set(state.Groups, Json.GroupRecord)?.Members?.All(state.Users.ContainsKey) != false;
            case RoleItems when content is null:
                _ = RoleChanges.Remove(edit, name);
                return true;
            case RoleItems:
                Set(state.Roles, Json.RoleRecord);
                return true;
            case KeyItems:
                if (Set(state.AccessKeys, Json.AccessKeyRecord) is not { } key)
                {
                    return true;
                }

                byte[]? box = edit.Seal(name, Encoding.UTF8.GetString(key.Secret));
                state.AccessKeys[name] = key with { Secret = box ?? [] };
                return box is not null && (string.IsNullOrEmpty(key.Owner) || state.Users.ContainsKey(key.Owner));
            default:
                return false;
        }

        T? Set<T>(Dictionary<string, T> records, JsonTypeInfo<T> type)
            where T : class
        {
            records.Remove(name);
            return content is null ? null : records[name] = JsonSerializer.Deserialize(content, type)!;
        }
    }
}
