using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Store;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Keys;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Identities;

/// <summary>Method: accounts over simulated drives, and two nodes where one changes what the other serves.</summary>
[Trait("suite", "slow")]
public sealed class AccountTests
{
    private const string Password = "password";
    private const string Secret = "secret key of the tenant";

    private static readonly Credential Root = new("root", Password);
    private static readonly Account Tenant = Account.Of("123456789012");
    private static readonly Account Neighbour = Account.Of("210987654321");
    private static readonly string TenantKey = AccountKey.Create(Tenant, "ABCDEFGH");
    private static readonly string NeighbourKey = AccountKey.Create(Neighbour, "ABCDEFGH");

    [Theory]
    [InlineData("000000000001")]
    [InlineData("123456789012")]
    [InlineData("999999999999")]
    public void Access_key_names_its_account(string id)
    {
        string name = AccountKey.Create(Account.Of(id), "23456789");
        Assert.Equal(20, name.Length);
        Assert.True(AccountKey.TryRead(name, out long number));
        Assert.Equal(id, number.ToString("D12", System.Globalization.CultureInfo.InvariantCulture));
    }

    [Theory]
    [InlineData("")]
    [InlineData("alice")]
    [InlineData("AKIAIOSFODNN7EXAMPLE")]
    [InlineData("CAIRAAAAAAAAABCDEFGH")] // The number of the store's own account.
    [InlineData("CAIR99999999ABCDEFGH")] // No account has a number of 13 digits.
    [InlineData("CAIRAAAA1AAAABCDEFGH")]
    [InlineData("CAIRBBBBBBBBABCDEFG")]
    public void All_other_names_belong_to_the_store(string name) => Assert.False(AccountKey.TryRead(name, out _));

    [Fact]
    public void Canonical_id_follows_from_the_account_and_is_known_again()
    {
        Assert.Same(Account.Store, Account.Of(Account.StoreId));
        Assert.Equal(Account.StoreCanonicalId.Length, Tenant.CanonicalId.Length);
        Assert.Equal(Tenant, Account.FindCanonical(Tenant.CanonicalId));
        Assert.Same(Account.Store, Account.FindCanonical(Account.StoreCanonicalId));
        Assert.Null(Account.FindCanonical(Tenant.CanonicalId[..^1] + "a"));
        Assert.Null(Account.FindCanonical(new string('3', Account.StoreCanonicalId.Length)));
        Assert.Null(Account.FindCanonical(Tenant.Id));
    }

    [Fact]
    public void Account_signs_in_on_all_nodes_as_itself_until_it_is_disabled() => StoreFixture.RunSeed(
        async store =>
        {
            AccountAdministration here = Administer(store.Store, Open(store, store.Store));
            CredentialDirectory there = new(Root, Open(store, store.OtherStore));
            Assert.Null((await FindAsync(there, TenantKey)).Signer);
            Assert.Null(await here.AddAsync(Tenant, "acme", (TenantKey, Secret), default));

            (KeyLookup found, Signer? signer) = await FindAsync(there, TenantKey);
            Assert.Equal((KeyLookup.Found, Secret), (found, signer?.Credential.SecretKey));
            Assert.Equal($"arn:aws:iam::{Tenant.Id}:root", signer?.Identity.Arn);
            Assert.True(signer!.IsUnlimited);
            Assert.Null((await FindAsync(there, NeighbourKey)).Signer);

            Assert.Null(await here.SwitchAsync(Tenant, isDisabled: true, default));
            Assert.Null((await FindAsync(there, TenantKey)).Signer);
            Assert.Null(await here.SwitchAsync(Tenant, isDisabled: false, default));
            Assert.NotNull((await FindAsync(there, TenantKey)).Signer);
        },
        seed: 1,
        arePeers: true);

    [Fact]
    public void Root_of_an_account_changes_its_users_and_those_of_no_other() => StoreFixture.Run(
        async store =>
        {
            IdentityStore own = Open(store, store.Store);
            AccountAdministration accounts = Administer(store.Store, own);
            CredentialDirectory directory = new(Root, own);
            Assert.Null(await accounts.AddAsync(Tenant, "acme", (TenantKey, Secret), default));
            Assert.Null(await accounts.AddAsync(Neighbour, "acme", (NeighbourKey, Secret), default));
            Signer tenant = (await FindAsync(directory, TenantKey)).Signer!;

            string aliceKey = AccountKey.Create(Tenant, "HGFEDCBA");
            Assert.Null(await AddUserAsync(own.Accounts.Open(Tenant), tenant, aliceKey));
            Assert.Equal($"arn:aws:iam::{Tenant.Id}:user/alice", (await FindAsync(directory, aliceKey)).Signer?.Identity.Arn);

            // Neither its key counts elsewhere, nor can it take a name that belongs to somebody else.
            Assert.Equal(IdentityError.InvalidAccessKeyId, (await AddUserAsync(own.Accounts.Open(Neighbour), tenant, NeighbourKey))?.Error);
            Assert.Equal(IdentityError.InvalidAccessKeyId, (await AddUserAsync(own, tenant, "alice"))?.Error);
            foreach (string name in (string[])["bob", "root", NeighbourKey])
            {
                Assert.Equal(IdentityError.InvalidName, (await AddUserAsync(own.Accounts.Open(Tenant), tenant, name, "bob"))?.Error);
            }

            var root = new Signer(Root, new Identity(IdentityKind.Root, Root.AccessKey), null);
            Assert.Equal(IdentityError.InvalidName, (await AddUserAsync(own, root, TenantKey))?.Error);
        },
        seeds: 1);

    [Fact]
    public void Account_with_buckets_is_not_removed_and_one_without_is_gone_with_its_keys() => StoreFixture.Run(
        async store =>
        {
            IdentityStore own = Open(store, store.Store);
            AccountAdministration accounts = Administer(store.Store, own);
            CredentialDirectory directory = new(Root, own);
            Assert.Null(await accounts.AddAsync(Tenant, "acme", (TenantKey, Secret), default));
            Signer tenant = (await FindAsync(directory, TenantKey)).Signer!;
            Assert.True((await store.Store.CreateBucketAsync(new NewBucket("photos") { Owner = Tenant.Id }, default)).IsOk);
            Assert.Equal(["photos"], (await accounts.ListAsync(default)).Accounts!.Single().Buckets);

            IdentityProblem? refusal = await accounts.RemoveAsync(Tenant, default);
            Assert.Equal(IdentityError.AccountInUse, refusal?.Error);
            Assert.Contains("photos", refusal!.Message, StringComparison.Ordinal);
            Assert.True((await CreateBucketAsync(store.Store, "videos"))?.IsOk);
            Assert.Equal(ObjectError.None, await store.Store.DeleteBucketAsync("videos", default));
            Assert.Equal(ObjectError.None, await store.Store.DeleteBucketAsync("photos", default));
            Assert.Null(await accounts.RemoveAsync(Tenant, default));
            Assert.Null(await CreateBucketAsync(store.Store, "photos"));
            Assert.Equal(ObjectError.NoSuchBucket, (await store.Store.GetBucketAsync("photos", default)).Error);
            Assert.Null((await FindAsync(directory, TenantKey)).Signer);
            Assert.Equal(IdentityError.NoSuchAccount, (await accounts.RemoveAsync(Tenant, default))?.Error);

            // A change that was under way when the account went must not bring it back.
            Assert.Equal(IdentityError.NoSuchAccount, (await AddUserAsync(own.Accounts.Open(Tenant), tenant, TenantKey))?.Error);
            Assert.Empty((await accounts.ListAsync(default)).Accounts!);
        },
        seeds: 1);

    [Fact]
    public void Bucket_that_is_made_while_its_account_is_removed_never_stays_alone() => StoreFixture.Run(
        async store =>
        {
            AccountAdministration here = Administer(store.Store, Open(store, store.Store));
            AccountAdministration there = Administer(store.OtherStore, Open(store, store.OtherStore));
            Assert.Null(await here.AddAsync(Tenant, "acme", (TenantKey, Secret), default));
            DateTimeOffset began = store.Environment.Time.GetUtcNow();
            Assert.Null(await here.AddAsync(Neighbour, "acme", (NeighbourKey, Secret), default));
            TimeSpan write = store.Environment.Time.GetUtcNow() - began;

            Task<IdentityProblem?>[] removals = [here.RemoveAsync(Tenant, default), there.RemoveAsync(Tenant, default)];
            await store.DelayAsync(write * (store.Environment.Entropy.NextUInt64() % 40) / 10);
            await Task.WhenAll([.. removals, CreateBucketAsync(store.Store, "photos")]);

            bool isThere = (await here.ListAsync(default)).Accounts!.Any(account => account.Account == Tenant);
            bool hasBucket = (await store.Store.GetBucketAsync("photos", default)).IsOk;
            Assert.True(isThere || !hasBucket);
            Assert.Equal(isThere, removals.All(removal => removal.Result is not null));
        },
        seeds: 30);

    [Fact]
    public void New_root_password_opens_the_secrets_of_all_accounts() => StoreFixture.Run(
        async store =>
        {
            AccountAdministration accounts = Administer(store.Store, Open(store, store.Store, "old password"));
            for (int number = 1; number <= 25; number++)
            {
                Account account = Account.Of($"1000000000{number:D2}");
                Assert.Null(await accounts.AddAsync(account, "acme", (AccountKey.Create(account, "ABCDEFGH"), Secret), default));
            }

            List<string> told = [];
            IdentityStore renewing = Open(store, store.Store, "new password", "old password");
            renewing.StartRenewing((text, _) => told.Add(text), default);
            await store.SettleAsync();
            Assert.Contains("old password also decrypts", Assert.Single(told), StringComparison.Ordinal);
            CredentialDirectory renewed = new(Root, Open(store, store.Store, "new password"));
            Assert.NotNull((await FindAsync(renewed, AccountKey.Create(Account.Of("100000000025"), "ABCDEFGH"))).Signer);
        },
        seeds: 1);

    [Fact]
    public void Account_whose_secrets_nobody_can_open_begins_anew_with_one_key() => StoreFixture.Run(
        async store =>
        {
            AccountAdministration before = Administer(store.Store, Open(store, store.Store, "lost password"));
            Assert.Null(await before.AddAsync(Tenant, "acme", (TenantKey, Secret), default));
            IdentityStore own = Open(store, store.Store);
            AccountAdministration accounts = Administer(store.Store, own);
            (string, string) key = (AccountKey.Create(Tenant, "HGFEDCBA"), Secret);
            Assert.Equal(IdentityError.SecretsLocked, (await accounts.AddKeyAsync(Tenant, key, isOnly: false, default))?.Error);
            Assert.Null(await accounts.AddKeyAsync(Tenant, key, isOnly: true, default));
            Assert.NotNull((await FindAsync(new CredentialDirectory(Root, own), key.Item1)).Signer);
        },
        seeds: 1);

    private static Task<ObjectResult<BucketDescription>?> CreateBucketAsync(ObjectStore store, string bucket) =>
        AccountAdministration.CreateBucketAsync(store, Tenant, new NewBucket(bucket), default);

    private static IdentityStore Open(StoreFixture store, ObjectStore node, string password = Password, string? old = null) => new(
        node.Documents, store.Environment,
        new StoreKeyring(password, old, store.Environment) { Iterations = 1 }, Root.AccessKey);

    private static AccountAdministration Administer(ObjectStore store, IdentityStore own) => new(store, own.Accounts);

    // Every node holds what is stored in memory, and blanks take next to nothing compressed.
    [Fact]
    public void Policies_that_would_unpack_to_far_more_than_is_stored_are_refused() => StoreFixture.Run(
        async store =>
        {
            IdentityStore own = Open(store, store.Store);
            var root = new Signer(Root, new Identity(IdentityKind.Root, Root.AccessKey), null);
            string policy = """{"Statement":{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}}""" + new string(' ', 20_000);
            IdentityProblem? problem = await own.ChangeAsync(
                edit =>
                {
                    for (int index = 0; index < 1_000; index++)
                    {
                        edit.State.Policies[$"p{index}"] = new PolicyRecord(policy, default);
                    }

                    return null;
                },
                root,
                default);
            Assert.Equal(IdentityError.TooMany, problem?.Error);
        },
        seeds: 1);

    private static Task<IdentityProblem?> AddUserAsync(IdentityStore identities, Signer author, string accessKey, string name = "alice") =>
        identities.ChangeAsync(
            edit => UserChanges.Add(edit, name, [], expires: null)
                ?? KeyChanges.Add(edit, accessKey, Secret, new AccessKeyRecord { Owner = name }),
            author,
            default);

    private static async Task<(KeyLookup Lookup, Signer? Signer)> FindAsync(CredentialDirectory directory, string accessKey)
    {
        KeyLookup found = directory.Find(accessKey, loaded: null, out Signer? signer);
        if (found == KeyLookup.NotLoaded)
        {
            (IdentityDirectory? loaded, IdentityProblem? problem) = await directory.Identities!.LoadForAsync(accessKey, default);
            Assert.Null(problem);
            found = directory.Find(accessKey, loaded, out signer);
        }

        return (found, signer);
    }
}
