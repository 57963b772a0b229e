using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Sessions;

/// <summary>A node whose root password does not open the store key ends nothing on the other nodes.</summary>
public sealed class WrongPasswordTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Links_and_sessions_survive_a_node_that_cannot_unlock_them(bool isReleased) => Run(async (node, wrong) =>
    {
        Credential[] root = await node.DeriveAsync("root");
        Credential[] others = [.. await node.DeriveAsync("provider"), .. await node.DeriveAsync("api key")];
        if (isReleased)
        {
            await node.RewriteAsReleasedAsync();
        }

        await wrong.StartAsync("mistyped", change: ChangeEverything);
        await wrong.ExpectAsync(works: false, root);
        await wrong.ChangeAsync(AddPolicy);

        await node.ExpectAsync(works: true, [.. root, .. others]);
        await node.StartAsync();
        await node.ExpectAsync(works: true, [.. root, .. others]);
        await wrong.StartAsync("mistyped", old: "first");
        await node.ExpectAsync(works: false, root);
    });

    [Fact]
    public void Sessions_and_secrets_survive_in_a_store_without_access_keys() => Run(async (node, wrong) =>
    {
        Credential[] sessions = [await node.IssueAsync("root"), .. await node.DeriveAsync("provider")];
        string box = (await node.Identities.SealAsync("target", "one", "secret", default))!;

        await wrong.StartAsync("mistyped", change: ChangeEverything);
        await wrong.ChangeAsync(AddPolicy);

        await node.ExpectAsync(works: true, sessions);
        Assert.Equal("secret", await node.Identities.UnsealAsync("target", "one", box, default));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_token_ends_only_when_another_password_takes_over(bool hasSession) => Run(async (node, wrong) =>
    {
        await node.Identities.EnsureStoredAsync(default);
        if (hasSession)
        {
            await node.IssueAsync("root");
        }

        CredentialOrigin token = (await node.ReadAsync()).Chain.OriginOfRoot();

        await wrong.StartAsync("second");
        Assert.Equal((true, false), (await HoldsAsync(node), await HoldsAsync(wrong)));

        await wrong.ChangeAsync(edit => ChainNode.AddUser(edit, "alice"));
        Assert.Equal((false, false), (await HoldsAsync(node), await HoldsAsync(wrong)));
        await wrong.ExpectAsync(works: true, await wrong.DeriveAsync("root"));

        async Task<bool> HoldsAsync(ChainNode judge) =>
            (await judge.ReadAsync()).Chain.Holds(token, judge.Identities.Now);
    });

    private static IdentityProblem? AddPolicy(IdentityEdit edit) =>
        PolicyChanges.Put(edit, "any", ChainNode.Allow("s3:*"));

    private static SignInSettings ChangeEverything(SignInSettings settings) => settings with
    {
        IsRootAllowed = false,
        Providers = new Dictionary<string, string>(),
        ApiKeys = new Dictionary<string, string>(),
    };

    private static void Run(Func<ChainNode, ChainNode, Task> test) => StoreFixture.RunSeed(
        async store =>
        {
            ChainNode node = new(store);
            await node.StartAsync();
            await test(node, new ChainNode(store));
        },
        seed: 1);
}
