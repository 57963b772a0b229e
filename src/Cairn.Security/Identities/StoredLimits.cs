using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Store;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Limits;

namespace Cairn.Security.Identities;

/// <summary>Reads and changes the limits in the identity documents.</summary>
public static class StoredLimits
{
    /// <summary>Finds the limits of an account, usually in memory. This needs none of the account's secrets.</summary>
    public static async ValueTask<ObjectResult<LimitRecord>> FindAsync(
        DocumentCatalog documents, Account account, CancellationToken cancellationToken)
    {
        if (account.IsStore)
        {
            return default(LimitRecord);
        }

        DocumentResult found = await documents.FindAsync(AccountDirectory.Folder + account.Id, cancellationToken);
        if (found.IsOk)
        {
            return found.Document.Decode(static content => IdentityCodec.Decode(content).Account ?? new AccountRecord()).Limits;
        }

        return found.Error == ObjectError.NoSuchDocument ? default(LimitRecord) : found.Error;
    }

    /// <summary>Lists the limits of an account and its keys. For the store's own account, it lists those of all accounts.</summary>
    public static async Task<(List<LimitRule>? Rules, IdentityProblem? Problem)> ListAsync(
        IdentityStore identities, CancellationToken cancellationToken)
    {
        (IdentityDirectory? own, IdentityProblem? problem) = await identities.ReadAsync(cancellationToken);
        if (own is null)
        {
            return (null, problem);
        }

        List<LimitRule> rules = [.. GetRules(own.Account, own.State)];
        for (string? after = own.Account.IsStore ? "" : null; after is not null;)
        {
            if (await identities.Accounts.ListAsync(after, cancellationToken) is not { } page)
            {
                return (null, new(IdentityError.Unavailable, "Too few drives are responding to list the accounts. Try again."));
            }

            rules.AddRange(page.Accounts.SelectMany(entry => GetRules(entry.Account, IdentityCodec.Decode(entry.Document.Content))));
            after = page.Next;
        }

        return (rules, null);
    }

    /// <summary>Returns the account that an access key belongs to, if the key exists.</summary>
    public static Account GetAccount(string accessKey) =>
        AccountKey.TryRead(accessKey, out long number) ? AccountKey.ToAccount(number) : Account.Store;

    /// <summary>Ensures that every node enforces these limits, which prevents a rollback. Call this before storing them.</summary>
    /// <returns>Null on success; otherwise a sentence with the obstacle and the remedy.</returns>
    public static async ValueTask<string?> RequireAsync(
        ObjectStore store, LimitRecord limits, bool isOfKey, CancellationToken cancellationToken)
    {
        StoreFeature feature = isOfKey && limits.StoredBytes > 0 ? StoreFeature.KeyStorageLimits : StoreFeature.Limits;
        return limits == default ? null : await store.RequireAsync(feature, cancellationToken);
    }

    /// <summary>Changes the limits of an access key or, if the key is null, of the tenant account itself.</summary>
    public static Task<IdentityProblem?> ChangeAsync(
        IdentityStore identities, string? accessKey, Func<LimitRecord, LimitRecord> change, CancellationToken cancellationToken)
    {
        return identities.AdministerAsync(Apply, isNew: false, cancellationToken);

        IdentityProblem? Apply(IdentityEdit edit)
        {
            if (accessKey is not null)
            {
                return KeyChanges.Update(edit, accessKey, secret: null, key => key.WithLimits(change(key.GetLimits())));
            }

            AccountRecord account = edit.State.Account ?? new AccountRecord();
            edit.State.Account = account with { Limits = change(account.Limits) };
            return null;
        }
    }

    /// <summary>Returns an error if the account or the access key does not exist.</summary>
    public static async Task<IdentityProblem?> CheckExistsAsync(
        IdentityStore identities, string? accessKey, CancellationToken cancellationToken)
    {
        (IdentityDirectory? directory, IdentityProblem? problem) = await identities.ReadAsync(cancellationToken);
        if (directory is null)
        {
            return problem;
        }

        if (accessKey is null)
        {
            return directory.State.Account is null ? IdentityRules.NoSuchAccount(identities.Account.Id) : null;
        }

        return directory.State.AccessKeys.ContainsKey(accessKey) ? null : IdentityRules.NoSuchKey(accessKey);
    }

    private static IEnumerable<LimitRule> GetRules(Account account, IdentityState state) => state.AccessKeys
        .Select(key => new LimitRule(LimitScope.Key, account.Id, key.Value.GetLimits(), key.Key))
        .Append(new LimitRule(LimitScope.Account, account.Id, state.Account?.Limits ?? default))
        .Where(rule => rule.Limits != default)
        .OrderBy(rule => rule.AccessKey, StringComparer.Ordinal);
}
