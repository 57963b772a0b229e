using Cairn.Objects.Store;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Keys;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Identities;

/// <summary>Method: two nodes over the same drives, in the simulator.</summary>
public sealed class IdentityStoreTests
{
    private const string RootKey = "root";

    private static readonly Signer Root = new(new Credential(RootKey, "password"), new Identity(IdentityKind.Root, RootKey), null);

    [Fact]
    public void Change_through_one_node_counts_on_the_other_at_once() => StoreFixture.RunSeed(
        async store =>
        {
            IdentityStore here = Open(store, store.Store);
            CredentialDirectory there = new(Root.Credential, Open(store, store.OtherStore));
            Assert.Equal(KeyLookup.Unknown, await FindAsync(there, "alice"));
            Assert.Null(await AddAsync(here, "alice"));
            Assert.Equal(KeyLookup.Found, await FindAsync(there, "alice"));
            Assert.Null(await here.ChangeAsync(edit => UserChanges.Switch(edit, "alice", isDisabled: true), Root, default));
            Assert.Equal(KeyLookup.Unknown, await FindAsync(there, "alice"));
        },
        seed: 1,
        arePeers: true);

    [Fact]
    public void Node_that_is_cut_off_refuses_users_after_two_seconds_and_serves_root() => StoreFixture.RunSeed(
        async store =>
        {
            IdentityStore identities = Open(store, store.OtherStore);
            CredentialDirectory directory = new(Root.Credential, identities);
            Assert.Null(await AddAsync(Open(store, store.Store), "alice"));
            Assert.Equal(KeyLookup.Found, await FindAsync(directory, "alice"));
            Array.ForEach(store.OtherDrives, drive => drive.IsOffline = true);
            await store.DelayAsync(TimeSpan.FromSeconds(2));

            Assert.Equal(KeyLookup.NotLoaded, directory.Find("alice", null, out _));
            (IdentityDirectory? loaded, IdentityProblem? problem) = await identities.LoadAsync(default);
            Assert.Null(loaded);
            Assert.Equal(IdentityError.Unavailable, problem?.Error);
            Assert.Equal(KeyLookup.Found, directory.Find(RootKey, null, out _));
        },
        seed: 1,
        arePeers: true);

    [Fact]
    public void Requests_that_wait_for_drives_without_an_answer_fail_together() => StoreFixture.RunSeed(
        async store =>
        {
            IdentityStore identities = Open(store, store.OtherStore);
            Assert.Null(await AddAsync(Open(store, store.Store), "alice"));
            Array.ForEach(store.OtherDrives, drive =>
            {
                drive.Travel = () => store.DelayAsync(TimeSpan.FromSeconds(1));
                drive.LoseAnswer = _ => true;
            });
            DateTimeOffset began = identities.Now;
            Assert.Equal(IdentityError.Unavailable, (await identities.LoadAsync(default)).Problem?.Error);
            TimeSpan alone = identities.Now - began;

            began = identities.Now;
            foreach (Task<(IdentityDirectory?, IdentityProblem? Problem)> load in Enumerable.Range(0, 20)
                .Select(_ => identities.LoadAsync(default).AsTask()).ToArray())
            {
                Assert.Equal(IdentityError.Unavailable, (await load).Problem?.Error);
            }

            Assert.InRange(identities.Now - began, alone / 2, alone * 2);
        },
        seed: 1,
        arePeers: true);

    [Fact]
    public void Changes_through_two_nodes_at_once_all_count() => StoreFixture.RunSeed(
        async store =>
        {
            IdentityStore[] nodes = [Open(store, store.Store), Open(store, store.OtherStore)];
            string[] names = [.. Enumerable.Range(0, 10).Select(number => "user" + number)];
            Task<IdentityProblem?>[] changes = [.. names.Select((name, number) => AddAsync(nodes[number % 2], name))];
            List<string> added = [];
            for (int index = 0; index < changes.Length; index++)
            {
                // Where both were at it, one may not know what became of its change; it must not claim success then.
                if (await changes[index] is null)
                {
                    added.Add(names[index]);
                }
            }

            (IdentityDirectory? directory, _) = await nodes[0].ReadAsync(default);
            Assert.NotEmpty(added);
            Assert.Empty(added.Except(directory!.State.Users.Keys));
        },
        seed: 1,
        arePeers: true);

    [Fact]
    public void New_root_password_opens_the_secrets_once_it_was_given_beside_the_old_one() => StoreFixture.Run(
        async store =>
        {
            Assert.Null(await AddAsync(Open(store, store.Store, "old password"), "alice"));
            IdentityStore locked = Open(store, store.Store, "new password");
            Assert.Equal(IdentityError.SecretsLocked, (await locked.RenewStoreKeyAsync(default)).Problem?.Error);
            Assert.Equal(IdentityError.SecretsLocked, (await locked.LoadAsync(default)).Problem?.Error);
            Assert.Equal(IdentityError.SecretsLocked, (await AddAsync(locked, "bob"))?.Error);

            IdentityStore told = Open(store, store.Store, "new password", "old password");
            Assert.Contains("old password also decrypts", (await told.RenewStoreKeyAsync(default)).Done, StringComparison.Ordinal);
            Assert.Equal((null, null), await told.RenewStoreKeyAsync(default));
            IdentityStore other = Open(store, store.Store, "old password");
            Assert.Equal((null, null), await other.RenewStoreKeyAsync(default)); // A node that was not told yet is restarted.

            IdentityStore renewed = Open(store, store.Store, "new password");
            Assert.Contains("no longer decrypts", (await renewed.RenewStoreKeyAsync(default)).Done, StringComparison.Ordinal);
            Assert.Equal(KeyLookup.Found, await FindAsync(new CredentialDirectory(Root.Credential, renewed), "alice"));
            IdentityStore late = Open(store, store.Store, "old password");
            Assert.Equal(IdentityError.SecretsLocked, (await late.RenewStoreKeyAsync(default)).Problem?.Error);
        },
        seeds: 1);

    [Fact]
    public void New_root_password_that_was_given_up_halfway_opens_nothing_any_more() => StoreFixture.Run(
        async store =>
        {
            Assert.Null(await AddAsync(Open(store, store.Store, "first"), "alice"));
            Assert.NotNull((await Open(store, store.Store, "second", "first").RenewStoreKeyAsync(default)).Done);
            Assert.NotNull((await Open(store, store.Store, "first", "second").RenewStoreKeyAsync(default)).Done);
            Assert.Equal((null, null), await Open(store, store.Store, "second").RenewStoreKeyAsync(default)); // A node not yet restarted.
            Assert.Contains(
                "no longer decrypts", (await Open(store, store.Store, "first").RenewStoreKeyAsync(default)).Done, StringComparison.Ordinal);
            Assert.Equal(IdentityError.SecretsLocked, (await Open(store, store.Store, "second").LoadAsync(default)).Problem?.Error);
            Assert.Null((await Open(store, store.Store, "first").LoadAsync(default)).Problem);
        },
        seeds: 1);

    [Fact]
    public void Locked_identities_are_read_once_and_refused_each_time() => StoreFixture.Run(
        async store =>
        {
            Assert.Null(await AddAsync(Open(store, store.Store, "old password"), "alice"));
            IdentityStore locked = Open(store, store.Store, "new password");
            Assert.Same((await locked.ReadAsync(default)).Directory, (await locked.ReadAsync(default)).Directory);
            Assert.Equal(IdentityError.SecretsLocked, (await locked.LoadAsync(default)).Problem?.Error);
            Assert.False(locked.TryGet(out _));
        },
        seeds: 1);

    [Fact]
    public void Change_by_somebody_whose_key_has_ended_is_refused() => StoreFixture.Run(
        async store =>
        {
            IdentityStore identities = Open(store, store.Store);
            Assert.Null(await AddAsync(identities, "alice"));
            (IdentityDirectory? directory, _) = await identities.LoadAsync(default);
            new CredentialDirectory(Root.Credential, identities).Find("alice", directory, out Signer? alice);
            Assert.Null(await identities.ChangeAsync(edit => UserChanges.Add(edit, "bob", [], expires: null), alice!, default));
            Assert.Null(await identities.ChangeAsync(edit => KeyChanges.Remove(edit, "alice"), Root, default));
            IdentityProblem? problem = await identities.ChangeAsync(
                edit => UserChanges.Add(edit, "carol", [], expires: null), alice!, default);
            Assert.Equal(IdentityError.InvalidAccessKeyId, problem?.Error);
        },
        seeds: 1);

    [Fact]
    public void Without_the_old_password_root_begins_anew_once_all_keys_are_removed() => StoreFixture.Run(
        async store =>
        {
            Assert.Null(await AddAsync(Open(store, store.Store, "old password"), "alice"));
            IdentityStore identities = Open(store, store.Store, "new password");
            Assert.Null(await identities.ChangeAsync(edit => KeyChanges.Remove(edit, "alice"), Root, default));
            Assert.Null(await identities.ChangeAsync(
                edit => KeyChanges.Add(edit, "alice", "another secret", new AccessKeyRecord { Owner = "alice" }), Root, default));
            CredentialDirectory directory = new(Root.Credential, identities);
            Assert.Equal(KeyLookup.Found, await FindAsync(directory, "alice"));
        },
        seeds: 1);

    [Fact]
    public void Keys_end_with_their_own_time_and_with_their_owner_s() => StoreFixture.Run(
        async store =>
        {
            IdentityStore identities = Open(store, store.Store);
            DateTimeOffset now = identities.Now;
            Assert.Null(await AddAsync(identities, "alice"));
            Assert.Null(await identities.ChangeAsync(
                edit => UserChanges.Add(edit, "guest", [], now.AddMinutes(2))
                    ?? KeyChanges.Add(edit, "guest", "secret of guest", new AccessKeyRecord { Owner = "guest" })
                    ?? KeyChanges.Add(
                        edit, "short", "secret of alice", new AccessKeyRecord { Owner = "alice", Expires = now.AddMinutes(1) }),
                Root,
                default));
            CredentialDirectory directory = new(Root.Credential, identities);
            Assert.Equal(KeyLookup.Found, await FindAsync(directory, "short"));
            await store.DelayAsync(TimeSpan.FromMinutes(1));
            Assert.Equal(KeyLookup.Unknown, await FindAsync(directory, "short"));
            Assert.Equal(KeyLookup.Found, await FindAsync(directory, "guest"));
            await store.DelayAsync(TimeSpan.FromMinutes(1));
            Assert.Equal(KeyLookup.Unknown, await FindAsync(directory, "guest"));
            Assert.Equal(KeyLookup.Found, await FindAsync(directory, "alice"));
        },
        seeds: 1);

    [Fact]
    public void Stored_secrets_are_not_readable() => StoreFixture.Run(
        async store =>
        {
            Assert.Null(await AddAsync(Open(store, store.Store), "alice"));
            ReadOnlyMemory<byte> content = (await store.Store.Documents.ReadAsync("identities", default)).Document!.Content;
            AccessKeyRecord key = IdentityCodec.Decode(content).AccessKeys["alice"];
            Assert.Equal(12 + "secret of alice".Length + 16, key.Secret.Length);
            Assert.True(key.Secret.AsSpan().IndexOf("secret"u8) < 0);
        },
        seeds: 1);

    private static IdentityStore Open(StoreFixture store, ObjectStore node, string password = "password", string? old = null) =>
        new(node.Documents, store.Environment,
            new StoreKeyring(password, old, store.Environment) { Iterations = 1 }, RootKey);

    private static Task<IdentityProblem?> AddAsync(IdentityStore identities, string name) => identities.ChangeAsync(
        edit => UserChanges.Add(edit, name, ["readwrite"], expires: null)
            ?? KeyChanges.Add(edit, name, $"secret of {name}", new AccessKeyRecord { Owner = name }),
        Root,
        default);

    private static async Task<KeyLookup> FindAsync(CredentialDirectory directory, string accessKey)
    {
        KeyLookup lookup = directory.Find(accessKey, loaded: null, out _);
        if (lookup != KeyLookup.NotLoaded)
        {
            return lookup;
        }

        (IdentityDirectory? loaded, _) = await directory.Identities!.LoadAsync(default);
        return directory.Find(accessKey, loaded, out _);
    }
}
