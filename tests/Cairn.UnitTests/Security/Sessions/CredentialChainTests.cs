using Cairn.Cluster.Transport;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Policies;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Sessions;

/// <summary>Method: derives credentials, ends their source, and undoes that, in the simulator.</summary>
public sealed class CredentialChainTests
{
    private static readonly Dictionary<string, string> None = [];
    private static readonly Dictionary<string, string> Replaced = new() { ["one"] = "second" };

    private static readonly Dictionary<string, (string Source, Func<ChainNode, bool, Task> Switch)> Ways = new()
    {
        ["user disabled"] = ("alice", (node, off) => node.ChangeAsync(edit => UserChanges.Switch(edit, "alice", off))),
        ["key disabled"] = ("alice", (node, off) => EditKeyAsync(node, key => key with { IsDisabled = off })),
        ["key expired"] = ("alice", ExpireAsync),
        ["new secret"] = ("alice", (node, off) => EditKeyAsync(node, key => key, off ? "a new one" : ChainNode.Secret)),
        ["user removed"] = ("alice", (node, off) => node.ChangeAsync(
            edit => off ? UserChanges.Remove(edit, "alice") : ChainNode.AddUser(edit, "alice"))),
        ["key removed"] = ("alice", (node, off) => node.ChangeAsync(edit => off
            ? KeyChanges.Remove(edit, "alice")
            : KeyChanges.Add(edit, "alice", ChainNode.Secret, new AccessKeyRecord { Owner = "alice" }))),
        ["user revoked"] = ("alice", (node, _) => node.ChangeAsync(edit => SessionChanges.Revoke(edit, "alice"))),
        ["root revoked"] = ("root", (node, _) => node.ChangeAsync(edit => SessionChanges.Revoke(edit, "root"))),
        ["new password"] = ("root", (node, off) => node.StartAsync(off ? "second" : "first", off ? "first" : "second")),
        ["root off"] = ("root", Restart(settings => settings with { IsRootAllowed = false })),
        ["provider removed"] = ("provider", Restart(settings => settings with { Providers = None })),
        ["API key removed"] = ("api key", Restart(settings => settings with { ApiKeys = None })),
    };

    public static MatrixTheoryData<string, bool> Cases => new(Ways.Keys, [false, true]);

    [Theory]
    [MemberData(nameof(Cases))]
    public void Ended_credentials_stay_ended_and_others_keep_working(string way, bool isReleased) => Run(async node =>
    {
        (string source, Func<ChainNode, bool, Task> change) = Ways[way];
        Credential[] derived = await node.DeriveAsync(source), others = await node.DeriveAsync("bob");
        if (isReleased)
        {
            derived = await Task.WhenAll(derived.Select(node.ToReleasedAsync));
            await node.RewriteAsReleasedAsync();
        }

        await node.ExpectAsync(works: true, derived);
        await change(node, true);
        await node.ExpectAsync(works: false, derived);
        await change(node, false);
        await node.ExpectAsync(works: false, derived);

        Credential[] later = await node.DeriveAsync(source);
        await node.StartAsync();
        await node.ExpectAsync(works: true, [.. others, .. later]);
        await node.RewriteAsReleasedAsync();
        await node.StartAsync();
        await node.ExpectAsync(works: false, derived);
        await node.ExpectAsync(works: true, [.. others, .. later]);
    });

    [Fact]
    public void Another_provider_with_the_same_name_inherits_no_session() => Run(async node =>
    {
        Credential[] derived = await node.DeriveAsync("provider");
        Credential released = await node.ToReleasedAsync(derived[0]);
        await node.StartAsync(change: settings => settings with { Providers = Replaced });
        await node.ExpectAsync(works: false, [released, .. derived]);
    });

    [Fact]
    public void A_session_depends_only_on_its_own_client_of_the_provider() => Run(async node =>
    {
        await RestartAsync("web");
        Dictionary<string, IReadOnlyList<string>> claims = new() { ["jwt:aud"] = ["web"] };
        FederatedUser user = new("one", "carol") { Policies = ["readonly"], Claims = claims };
        Credential session = (await node.Identities.Sessions.IssueAsync(user, new("job"), default)).Keys!.Credential;
        Credential[] both = [session, await node.ToReleasedAsync(session)];
        await RestartAsync("web", "jobs");
        await node.ExpectAsync(works: true, both);
        await RestartAsync("jobs");
        await node.ExpectAsync(works: false, both);
        await RestartAsync("web", "jobs");
        await node.ExpectAsync(works: false, both);

        Task RestartAsync(params string[] clients) =>
            node.StartAsync(change: settings => settings with { Clients = [.. clients.Select(id => ("one", id))] });
    });

    [Fact]
    public void A_stream_ends_even_if_the_change_was_undone_between_two_checks() => Run(async node =>
    {
        foreach ((_, Func<ChainNode, bool, Task> change) in Ways.Values.Where(way => way.Source == "alice"))
        {
            Signer stream = (await node.FindAsync("alice"))!;
            await EditKeyAsync(node, key => key with { Description = "The secret is the same." }, ChainNode.Secret);
            Assert.NotNull((await node.Identities.FindPresentAsync(stream, default)).Signer);
            await change(node, true);
            await change(node, false);
            Assert.Null((await node.Identities.FindPresentAsync(stream, default)).Signer);
        }

        Signer root = (await node.FindAsync("root"))!;
        node.Identities.ChangeRootPassword("second");
        node.Identities.ChangeRootPassword("first");
        Assert.Null((await node.Identities.FindPresentAsync(root, default)).Signer);
    });

    [Fact]
    public void A_rolling_password_change_keeps_only_what_stems_from_the_new_password() => Run(async old =>
    {
        ChainNode renewed = new(old.Store);
        await renewed.StartAsync("second", "first");
        Credential[] kept = await renewed.DeriveAsync("root"), late = await old.DeriveAsync("root");
        await renewed.ExpectAsync(works: false, late);
        await old.StartAsync("second", "first");
        await old.ExpectAsync(works: true, kept);
        await old.StartAsync("first", "second");
        await old.ExpectAsync(works: false, [.. kept, .. late]);
    });

    [Fact]
    public void A_restored_trust_policy_revives_no_session_and_ends_no_other() => Run(async node =>
    {
        await TrustAsync("alice", "bob");
        SessionRequest request = new("job") { Role = new("ci", (await node.ReadAsync()).State.Roles["ci"].Id) };
        Credential alice = await node.IssueAsync("alice", request), bob = await node.IssueAsync("bob", request);
        await TrustAsync("bob");
        await TrustAsync("alice", "bob");
        await node.ExpectAsync(works: true, bob, await node.IssueAsync("alice", request));
        for (int round = 0; round < 20; round++)
        {
            await node.ExpectAsync(works: false, alice);
            await TrustAsync(round % 2 == 0 ? ["alice"] : ["alice", "bob"]);
        }

        Task TrustAsync(params string[] users)
        {
            string names = string.Join(',', users.Select(user => $"\"arn:aws:iam::000000000000:user/{user}\""));
            string trust = $$"""
                {"Statement":[{"Effect":"Allow","Principal":{"AWS":[{{names}}]},"Action":"sts:AssumeRole"}]}
                """;
            return node.ChangeAsync(edit => RoleChanges.Put(edit, "ci", new RoleRecord { Trust = trust }));
        }
    });

    [Fact]
    public void A_key_expires_with_the_session_that_created_it_unless_that_is_the_console() => Run(async node =>
    {
        SessionRequest brief = new("job", SessionIssuer.ShortestDuration);
        Credential cookie = await node.IssueAsync("alice", brief with { IsOfConsole = true });
        Credential derived = await node.AddKeyAsync(await node.IssueAsync("alice", brief), isLink: false);
        Credential next = await node.AddKeyAsync(derived, isLink: false);
        Credential independent = await node.AddKeyAsync(cookie, isLink: false);
        Credential session = await node.IssueAsync(next.AccessKey);
        await node.Store.DelayAsync(SessionIssuer.ShortestDuration);
        await node.ExpectAsync(works: false, derived, next, session);
        await node.ChangeAsync(edit => KeyChanges.Remove(edit, "alice"));
        await node.ExpectAsync(works: true, independent);
        Assert.Contains("/key/alice", (await node.ReadAsync()).State.AccessKeys[independent.AccessKey].CreatedBy!);
    });

    [Fact]
    public void A_link_permits_only_what_the_policy_of_its_creator_permits_now() => Run(async node =>
    {
        await EditKeyAsync(node, key => key with { Policy = ChainNode.Allow("s3:*", "files/*") });
        Credential link = await node.AddKeyAsync(new Credential("alice", ChainNode.Secret), isLink: true);
        Assert.Equal((true, false), (await MayReadAsync("a"), await MayReadAsync("b")));
        await EditKeyAsync(node, key => key with { Policy = ChainNode.Allow("s3:*", "files/b") });
        Assert.Equal((false, false), (await MayReadAsync("a"), await MayReadAsync("b")));

        SessionRequest limited = new("job", Policy: ChainNode.Allow("s3:*", "files/b"));
        link = await node.AddKeyAsync(await node.IssueAsync("bob", limited), isLink: true);
        Assert.False(await MayReadAsync("a"));

        async Task<bool> MayReadAsync(string key)
        {
            Signer signer = (await node.FindAsync(link))!;
            AccessRequest request = new(signer.Identity, "s3:GetObject", "files", key) { Policies = signer.Policies };
            return AccessRules.Evaluate(request) == AccessVerdict.Allowed;
        }
    });

    [Fact]
    public void Only_the_link_of_a_limited_key_waits_for_older_nodes()
    {
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(
            async store =>
            {
                nodes!.Versions = _ => ProtocolRange.WithRoles;
                ChainNode node = await StartAsync(store);
                await node.DeriveAsync("alice");
                await node.ChangeAsync(edit => SessionChanges.Revoke(edit, name: null));
                await EditKeyAsync(node, key => key with { Policy = ChainNode.Allow("s3:*", "files/*") });
                Signer alice = (await node.FindAsync("alice"))!;
                IdentityProblem? problem = await node.Identities.ChangeAsync(Share, alice, default);
                Assert.Contains("runs an older version", problem?.Message, StringComparison.Ordinal);
            },
            seed: 1,
            register: layout => nodes = new LayoutOfOne(layout));

        static IdentityProblem? Share(IdentityEdit edit)
        {
            edit.IsNewLink = true;
            return KeyChanges.Add(edit, "link", ChainNode.Secret, new() { Owner = "alice", MadeWith = "alice" });
        }
    }

    private static Func<ChainNode, bool, Task> Restart(Func<SignInSettings, SignInSettings> change) =>
        (node, off) => node.StartAsync(change: off ? change : null);

    private static Task EditKeyAsync(
        ChainNode node, Func<AccessKeyRecord, AccessKeyRecord> change, string? secret = null) =>
        node.ChangeAsync(edit => KeyChanges.Update(edit, "alice", secret, change));

    private static async Task ExpireAsync(ChainNode node, bool off)
    {
        await EditKeyAsync(node, key => key with { Expires = off ? node.Identities.Now.AddSeconds(2) : null });
        await node.Store.DelayAsync(TimeSpan.FromSeconds(2));
    }

    private static void Run(Func<ChainNode, Task> test) =>
        StoreFixture.RunSeed(async store => await test(await StartAsync(store)), seed: 1);

    private static async Task<ChainNode> StartAsync(StoreFixture store)
    {
        ChainNode node = new(store);
        await node.StartAsync();
        await node.ChangeAsync(edit => ChainNode.AddUser(edit, "alice") ?? ChainNode.AddUser(edit, "bob"));
        return node;
    }
}
