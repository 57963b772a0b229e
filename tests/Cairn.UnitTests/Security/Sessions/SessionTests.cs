using Cairn.Objects.Store;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Keys;
using Cairn.Security.Policies;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Sessions;

/// <summary>Method: keys are issued by one node and presented to another, in the simulator.</summary>
public sealed class SessionTests
{
    private const string ReadOnly = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}]}""";

    private static readonly SessionRequest Usual = new("job-1");

    private static readonly FederatedUser Carol = new("keycloak", "carol")
    {
        Policies = ["readonly", "unheard-of"],
        Claims = new Dictionary<string, IReadOnlyList<string>> { ["jwt:sub"] = ["carol"] },
    };

    [Fact]
    public void Keys_of_one_node_count_on_the_other_with_the_rights_of_their_parent() => Run(async (here, there) =>
    {
        SessionKeys keys = await IssueAsync(here, await FindAsync(here, "alice"), Usual);
        Assert.StartsWith("ASIA", keys.Credential.AccessKey, StringComparison.Ordinal);
        Assert.Equal(here.Now.AddHours(1), keys.Expires, TimeSpan.FromSeconds(1));

        (KeyLookup lookup, Signer? signer) = await FindAsync(there, keys.Credential);
        Assert.Equal(KeyLookup.Found, lookup);
        Assert.Equal(keys.Credential, signer!.Credential);
        Assert.Equal("alice", signer.Identity.Name);
        Assert.Equal("arn:aws:sts::000000000000:assumed-role/alice/job-1", signer.Identity.CallerArn);
        Assert.True(MayDo(signer, "s3:PutObject"));

        Assert.Null(await here.ChangeAsync(edit => UserChanges.SetPolicies(edit, "alice", ["readonly"]), here.Root!, default));
        (_, signer) = await FindAsync(there, keys.Credential);
        Assert.False(MayDo(signer!, "s3:PutObject"));
        Assert.True(MayDo(signer!, "s3:GetObject"));
    });

    [Fact]
    public void Policy_of_a_session_limits_and_never_widens() => Run(async (here, there) =>
    {
        SessionRequest limited = Usual with { Policy = ReadOnly };
        (_, Signer? signer) = await FindAsync(there, (await IssueAsync(here, await FindAsync(here, "alice"), limited)).Credential);
        Assert.True(MayDo(signer!, "s3:GetObject"));
        Assert.False(MayDo(signer!, "s3:PutObject"));

        (_, signer) = await FindAsync(there, (await IssueAsync(here, here.Root!, limited)).Credential);
        Assert.Equal(IdentityKind.Root!, signer!.Identity.Kind);
        Assert.False(signer.IsUnlimited);
        Assert.False(MayDo(signer, "s3:PutObject"));

        Assert.Null(await here.ChangeAsync(edit => UserChanges.SetPolicies(edit, "alice", ["writeonly"]), here.Root!, default));
        (_, signer) = await FindAsync(there, (await IssueAsync(here, await FindAsync(here, "alice"), limited)).Credential);
        Assert.False(MayDo(signer!, "s3:GetObject"));
    });

    [Fact]
    public void Token_opens_for_its_own_access_key_alone_and_not_when_changed() => Run(async (here, there) =>
    {
        Signer alice = await FindAsync(here, "alice");
        Credential one = (await IssueAsync(here, alice, Usual)).Credential;
        Credential other = (await IssueAsync(here, alice, Usual)).Credential;
        Assert.NotEqual(one.SecretKey, other.SecretKey);
        Assert.Equal(KeyLookup.Found, (await FindAsync(there, one)).Lookup);
        string token = one.SessionToken!;
        foreach (string forged in (string[])[other.SessionToken!, token[..^1], token + "A", "", "*", "AQ", "A" + token, Flip(token)])
        {
            Assert.Equal(KeyLookup.Unknown, (await FindAsync(there, one with { SessionToken = forged })).Lookup);
        }
    });

    [Theory]
    [InlineData("key removed")]
    [InlineData("key disabled")]
    [InlineData("secret changed")]
    [InlineData("user disabled")]
    [InlineData("user removed and made again")]
    [InlineData("user revoked")]
    [InlineData("all revoked")]
    public void Session_ends_with_its_parent(string end) => Run(async (here, there) =>
    {
        SessionKeys keys = await IssueAsync(here, await FindAsync(here, "alice"), Usual);
        Assert.Equal(KeyLookup.Found, (await FindAsync(there, keys.Credential)).Lookup);
        Assert.Null(await here.ChangeAsync(
            edit => end switch
            {
                "key removed" => KeyChanges.Remove(edit, "alice"),
                "key disabled" => KeyChanges.Update(edit, "alice", null, key => key with { IsDisabled = true }),
                "secret changed" => KeyChanges.Update(edit, "alice", "another secret", key => key),
                "user disabled" => UserChanges.Switch(edit, "alice", isDisabled: true),
                "user revoked" => SessionChanges.Revoke(edit, "alice"),
                "all revoked" => SessionChanges.Revoke(edit, name: null),
                _ => UserChanges.Remove(edit, "alice") ?? Add(edit, "alice", "a new secret"),
            },
            here.Root!,
            default));
        Assert.Equal(KeyLookup.Unknown, (await FindAsync(there, keys.Credential)).Lookup);
        (Signer? present, IdentityProblem? problem) = await there.FindPresentAsync(
            new Signer(keys.Credential, keys.Identity, Policies: null), default);
        Assert.Null(present);
        Assert.Equal(IdentityError.InvalidAccessKeyId, problem?.Error);
    });

    [Fact]
    public void Revocation_ends_what_had_begun_and_nothing_else() => Run(async (here, there) =>
    {
        Credential alice = (await IssueAsync(here, await FindAsync(here, "alice"), Usual)).Credential;
        Credential root = (await IssueAsync(here, here.Root!, Usual)).Credential;
        Assert.Null(await here.ChangeAsync(
            edit => KeyChanges.Add(edit, "backup", "secret of backup", new AccessKeyRecord()), here.Root!, default));
        Credential backup = (await IssueAsync(here, await FindAsync(here, "backup"), Usual)).Credential;
        Credential carol = (await IssueAsync(here, Carol, Usual)).Credential;
        Assert.Null(await here.ChangeAsync(edit => SessionChanges.Revoke(edit, "keycloak/"), here.Root!, default));
        Assert.Equal(KeyLookup.Unknown, (await FindAsync(there, carol)).Lookup);
        Assert.Equal(KeyLookup.Found, (await FindAsync(there, alice)).Lookup);
        Assert.Null(await here.ChangeAsync(edit => SessionChanges.Revoke(edit, "root"), here.Root!, default));
        Assert.Equal(KeyLookup.Unknown, (await FindAsync(there, root)).Lookup);
        Assert.Equal(KeyLookup.Unknown, (await FindAsync(there, backup)).Lookup);
        Assert.Equal(KeyLookup.Found, (await FindAsync(there, alice)).Lookup);
        Assert.Equal(KeyLookup.Found, (await FindAsync(there, (await IssueAsync(here, Carol, Usual)).Credential)).Lookup);
        Assert.Equal(
            IdentityError.NoSuchUser,
            (await here.ChangeAsync(edit => SessionChanges.Revoke(edit, "nobody"), here.Root!, default))?.Error);
    });

    [Theory]
    [InlineData("ldap/UID=Bob, ou=People, dc=example,dc=org")]
    [InlineData("ldap/uid=bob,ou=people,dc=example,dc=org")]
    [InlineData("ldap/")]
    public void Revocation_finds_users_of_a_directory_however_their_names_are_written(string name) => Run(async (here, there) =>
    {
        var bob = new FederatedUser("ldap", "uid=bob,ou=people,dc=example,dc=org") { Policies = ["readonly"] };
        Credential keys = (await IssueAsync(here, bob, Usual)).Credential;
        Assert.Equal(KeyLookup.Found, (await FindAsync(there, keys)).Lookup);
        Assert.Equal(
            IdentityError.InvalidName,
            (await here.ChangeAsync(edit => SessionChanges.Revoke(edit, "ldap/bob"), here.Root!, default))?.Error);
        Assert.Null(await here.ChangeAsync(edit => SessionChanges.Revoke(edit, name), here.Root!, default));
        Assert.Equal(KeyLookup.Unknown, (await FindAsync(there, keys)).Lookup);
    });

    [Fact]
    public void Session_of_root_ends_with_his_password() => Run(async (here, there) =>
    {
        Credential keys = (await IssueAsync(here, here.Root!, Usual)).Credential;
        Assert.Equal(KeyLookup.Found, (await FindAsync(there, keys)).Lookup);
        there.ChangeRootPassword("another password");
        Assert.Equal(KeyLookup.Unknown, (await FindAsync(there, keys)).Lookup);
    });

    [Fact]
    public void Keys_end_in_time() => StoreFixture.Run(
        async store =>
        {
            IdentityStore identities = Open(store, store.Store);
            SessionKeys keys = await IssueAsync(identities, identities.Root!, Usual with { Duration = TimeSpan.FromMinutes(15) });
            await store.DelayAsync(TimeSpan.FromMinutes(14));
            Assert.Equal(KeyLookup.Found, (await FindAsync(identities, keys.Credential)).Lookup);
            await store.DelayAsync(TimeSpan.FromMinutes(1));
            Assert.Equal(KeyLookup.Expired, (await FindAsync(identities, keys.Credential)).Lookup);
        },
        seeds: 1);

    [Fact]
    public void User_of_a_provider_has_the_policies_that_exist_and_those_of_his_groups() => Run(async (here, there) =>
    {
        (_, Signer? carol) = await FindAsync(there, (await IssueAsync(here, Carol, Usual)).Credential);
        Assert.Equal("arn:aws:sts::000000000000:federated-user/keycloak/carol", carol!.Identity.CallerArn);
        Assert.Equal(["carol"], carol.Identity.Claims!["jwt:sub"]);
        Assert.True(MayDo(carol, "s3:GetObject"));
        Assert.False(MayDo(carol, "s3:PutObject"));

        FederatedUser member = Carol with { Policies = [], Groups = ["writers", "elsewhere"] };
        Assert.Equal(IdentityError.NoSuchPolicy, (await here.Sessions.IssueAsync(member, Usual, default)).Problem?.Error);
        Assert.Null(await here.ChangeAsync(
            edit => GroupChanges.Add(edit, "writers", ["writeonly"]), here.Root!, default));
        Credential keys = (await IssueAsync(here, member, Usual)).Credential;
        Assert.True(MayDo((await FindAsync(there, keys)).Signer!, "s3:PutObject"));
        Assert.Null(await here.ChangeAsync(edit => GroupChanges.Switch(edit, "writers", isDisabled: true), here.Root!, default));
        Assert.False(MayDo((await FindAsync(there, keys)).Signer!, "s3:PutObject"));
    });

    [Fact]
    public void User_of_a_provider_has_no_user_name_that_a_user_of_the_store_could_have() => Run(async (here, there) =>
    {
        const string ownFolder = """
            {"Version":"2012-10-17","Statement":[
              {"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::bucket/${aws:username}/*"}]}
            """;
        Assert.Null(await here.ChangeAsync(
            edit => PolicyChanges.Put(edit, "own-folder", ownFolder) ?? UserChanges.SetPolicies(edit, "alice", ["own-folder"]),
            here.Root!,
            default));
        (_, Signer? carol) = await FindAsync(there, (await IssueAsync(here, Carol with { Policies = ["own-folder"] }, Usual)).Credential);
        Assert.False(MayDo(carol!, "s3:GetObject", "keycloak/carol/key"));
        Assert.True(MayDo(await FindAsync(there, "alice"), "s3:GetObject", "alice/key"));
    });

    [Fact]
    public void Requests_that_cannot_be_met_are_refused_with_their_reason() => Run(async (here, _) =>
    {
        Signer alice = await FindAsync(here, "alice");
        await RefuseAsync(IdentityError.InvalidName, Usual with { Name = "with space" });
        await RefuseAsync(IdentityError.InvalidExpiry, Usual with { Duration = TimeSpan.FromSeconds(899) });
        await RefuseAsync(IdentityError.InvalidExpiry, Usual with { Duration = TimeSpan.FromSeconds(604_801) });
        await RefuseAsync(IdentityError.InvalidPolicy, Usual with { Policy = "{}" });
        await RefuseAsync(IdentityError.TooMany, Usual with { Policy = ReadOnly + new string(' ', SessionIssuer.MostPolicyLength) });

        alice = new Signer(
            (await IssueAsync(here, alice, Usual)).Credential,
            alice.Identity with { Session = new SessionOrigin("job", here.Now) },
            alice.Policies);
        await RefuseAsync(IdentityError.ExceedsOwnRights, Usual);
        string[] groups = [.. Enumerable.Range(0, 6_000).Select(number => $"group {number * 7_919 % 10_007}")];
        Assert.Equal(
            IdentityError.TooMany, (await here.Sessions.IssueAsync(Carol with { Groups = groups }, Usual, default)).Problem?.Error);

        async Task RefuseAsync(IdentityError error, SessionRequest request) =>
            Assert.Equal(error, (await here.Sessions.IssueAsync(alice, request, default)).Problem?.Error);
    });

    /// <summary>Flips a bit of the tag, without making the text another one that means the same.</summary>
    private static string Flip(string token) => token[..^4] + (token[^4] == 'A' ? 'B' : 'A') + token[^3..];

    private static bool MayDo(Signer signer, string action, string key = "key") =>
        AccessRules.Evaluate(new AccessRequest(signer.Identity, action, "bucket", key) { Policies = signer.Policies })
            == AccessVerdict.Allowed;

    private static void Run(Func<IdentityStore, IdentityStore, Task> test) => StoreFixture.RunSeed(
        async store =>
        {
            IdentityStore here = Open(store, store.Store);
            Assert.Null(await here.ChangeAsync(edit => Add(edit, "alice", "secret of alice"), here.Root!, default));
            await test(here, Open(store, store.OtherStore));
        },
        seed: 1,
        arePeers: true);

    private static IdentityStore Open(StoreFixture store, ObjectStore node) =>
        new(node.Documents, store.Environment,
            new StoreKeyring("password", null, store.Environment) { Iterations = 1 }, "root");

    private static IdentityProblem? Add(IdentityEdit edit, string name, string secret) =>
        UserChanges.Add(edit, name, ["readwrite"], expires: null)
        ?? KeyChanges.Add(edit, name, secret, new AccessKeyRecord { Owner = name });

    private static async Task<SessionKeys> IssueAsync(IdentityStore identities, Signer caller, SessionRequest request) =>
        Take(await identities.Sessions.IssueAsync(caller, request, default));

    private static async Task<SessionKeys> IssueAsync(IdentityStore identities, FederatedUser user, SessionRequest request) =>
        Take(await identities.Sessions.IssueAsync(user, request, default));

    private static SessionKeys Take((SessionKeys? Keys, IdentityProblem? Problem) answer)
    {
        Assert.Null(answer.Problem);
        return answer.Keys!;
    }

    private static async Task<Signer> FindAsync(IdentityStore identities, string accessKey)
    {
        (IdentityDirectory? directory, _) = await identities.LoadAsync(default);
        new CredentialDirectory(identities.Root!.Credential, identities).Find(accessKey, directory, out Signer? signer);
        return signer!;
    }

    private static async Task<(KeyLookup Lookup, Signer? Signer)> FindAsync(IdentityStore identities, Credential keys)
    {
        (IdentityDirectory? directory, _) = await identities.LoadAsync(default);
        KeyLookup lookup = new CredentialDirectory(identities.Root!.Credential, identities)
            .FindSession(keys.AccessKey, keys.SessionToken!, directory, out Signer? signer);
        return (lookup, signer);
    }
}
