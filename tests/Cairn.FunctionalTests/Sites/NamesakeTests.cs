using System.Net;
using System.Text;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Sessions;
using Xunit;
using static Cairn.FunctionalTests.Sites.TestSite;

namespace Cairn.FunctionalTests.Sites;

/// <summary>Two sites use the same names for different people. In a partition, only one site runs at a time.</summary>
[Trait("suite", "slow")]
public sealed class NamesakeTests : IAsyncDisposable
{
    private const string Secret = "secret-of-a-further-key";

    private readonly TestSite _north = new("north");
    private readonly TestSite _south = new("south");

    private TestSite[] Both => [_north, _south];

    public async ValueTask DisposeAsync()
    {
        await _north.DisposeAsync();
        await _south.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_join_stops_until_root_has_chosen_for_every_name(bool isNorthASite)
    {
        await Task.WhenAll(isNorthASite ? _north.JoinAsync(_north) : _north.StartAsync(), _south.StartAsync());
        await FillAsync(_north, "ana", "ben");
        await FillAsync(_south, "ben", "ana");
        await JoinAsync();
        string[] names = ["policy/work", "user/ana", "user/ben", "group/staff", "key/ana", "key/ben", "role/job"];
        await AwaitClashesAsync(names);
        Assert.Equal(["write role", "", "read", ""], await TryAsync("north-ana", "north-ben"));
        Assert.Equal(["", "read", "", "write role"], await TryAsync("south-ana", "south-ben"));
        Assert.Equal(404, (await _south.AsRoot().GetAsync("/files/north")).Status);

        KeyReceipt key = await _north.Admin.AddUserAsync(new() { Name = "deputy", Policies = ["consoleAdmin"] }, Token);
        using AdminClient deputy = _north.Administer(key.AccessKey!, key.SecretKey!);
        await AssertRefusedAsync(HttpStatusCode.Forbidden, deputy, "user/ana");
        await AssertRefusedAsync(HttpStatusCode.BadRequest, _north.Admin, "user/ana", "user/nobody");

        Assert.Equal(["user/ana", "key/ana"], (await _north.Admin.KeepSiteNamesAsync(["user/ana"], Token)).Names);
        await _south.Admin.KeepSiteNamesAsync(["user/ben"], Token);
        await AwaitClashesAsync("policy/work", "group/staff", "role/job");
        await _north.Admin.KeepSiteNamesAsync(["policy/work", "group/staff", "role/job"], Token);
        await SettleAsync();
        Assert.Equal(["write role", "write role", "", ""], await TryAsync("north-ana", "north-ben"));
        Assert.Equal(["", "", "read", "read"], await TryAsync("south-ana", "south-ben"));
        Assert.Equal(200, (await _south.As("ana", "secret-at-north").GetAsync("/files/south")).Status);
        Assert.Equal(403, (await _south.As("ana", "secret-at-south").GetAsync("/files/south")).Status);
    }

    [Fact]
    public async Task Equal_identities_do_not_clash_and_removing_a_namesake_chooses_the_other()
    {
        foreach (TestSite site in Both)
        {
            await site.StartAsync();
            await AddAsync(site, "ana");
            await site.Admin.AddUserAsync(new() { Name = "app", SecretKey = Secret }, Token);
            await GrantAsync(site, "app", "readwrite");
        }

        await JoinAsync();
        await AwaitClashesAsync("user/ana", "key/ana");
        await _south.Admin.RemoveUserAsync("ana", Token);
        await SettleAsync();
        Assert.Equal(["read", "read", "", ""], await TryAsync("north-ana", "south-ana"));
        Assert.Equal(["write role", "write role"], await TryAsync("app"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Namesakes_from_a_partition_stay_apart_while_revocations_flow(bool isNorthFirst)
    {
        await JoinAsync();
        await AddAsync(_north, "ben");
        await GrantAsync(_north, "ben", "readwrite");
        await PartitionAsync(isNorthFirst, () => AddAsync(_north, "ana"), async () =>
        {
            await AddAsync(_south, "ana");
            await _south.Admin.SetGroupMembersAsync(new() { Name = "staff", Add = ["ana"], Remove = ["ben"] }, Token);
            await _south.PutRoleAsync("job", Trust("ana"), "readwrite");
        });
        await SettleAsync("user/ana", "key/ana");
        Assert.Equal(["read", "", "", "write role"], await TryAsync("north-ana", "south-ana"));
        Assert.Equal(["read", "read"], await TryAsync("north-ben"));

        await _south.Admin.DisableKeyAsync("ana", Token);
        await _south.ReachAsync(_north);
        Assert.Equal(403, (await _north.As("ana", "secret-at-north").GetAsync("/files/north")).Status);

        await _north.Admin.KeepSiteNamesAsync(["user/ana"], Token);
        await SettleAsync();
        Assert.Equal(["read", "read", "", ""], await TryAsync("north-ana", "south-ana"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_user_gets_nothing_that_another_site_gave_to_the_removed_one(bool isNorthFirst)
    {
        await JoinAsync();
        await AddAsync(_north, "ana");
        await PartitionAsync(
            isNorthFirst,
            async () =>
            {
                await _north.Admin.RemoveUserAsync("ana", Token);
                await AddAsync(_north, "ana");
            },
            async () =>
            {
                await _south.Admin.CreateKeyAsync(
                    new() { User = "ana", AccessKey = "south-ana", SecretKey = Secret }, Token);
                await _south.Admin.EditKeyAsync(new() { AccessKey = "ana", SecretKey = Secret }, Token);
                await _south.Admin.AttachPolicyAsync(new() { User = "ana", Policy = "readwrite" }, Token);
                await GrantAsync(_south, "ana", "readwrite");
            });
        await SettleAsync();
        Assert.Equal(["read", "read", "", "", "", ""], await TryAsync("north-ana", "south-ana", "ana"));
    }

    private static string Trust(string user) => $$$"""
        {"Statement":[{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"AWS":"arn:aws:iam:::user/{{{user}}}"}}]}
        """;

    private static async Task AssertRefusedAsync(HttpStatusCode status, AdminClient client, params string[] names) =>
        Assert.Equal(
            status, (await Assert.ThrowsAsync<AdminException>(() => client.KeepSiteNamesAsync(names, Token))).Status);

    /// <summary>Adds a reader with a key of the same name, and a further key that is named after the site.</summary>
    private static async Task AddAsync(TestSite site, string user)
    {
        await site.AsRoot().PutAsync("/files", "");
        await site.AsRoot().PutAsync($"/files/{site.Name}", "content");
        await site.Admin.AddUserAsync(
            new() { Name = user, SecretKey = $"secret-at-{site.Name}", Policies = ["readonly"] }, Token);
        await site.Admin.CreateKeyAsync(
            new() { User = user, AccessKey = $"{site.Name}-{user}", SecretKey = Secret }, Token);
    }

    private static async Task GrantAsync(TestSite site, string user, string policy)
    {
        await site.Admin.AddGroupAsync(new() { Name = "staff", Policies = [policy] }, Token);
        await site.Admin.SetGroupMembersAsync(new() { Name = "staff", Add = [user] }, Token);
        await site.PutRoleAsync("job", Trust(user), policy);
    }

    private static async Task FillAsync(TestSite site, string writer, string reader)
    {
        string policy = $$"""{"Statement":[{"Sid":"{{site.Name}}","Effect":"Allow","Action":"s3:*","Resource":"*"}]}""";
        await site.Admin.PutPolicyAsync("work", Encoding.UTF8.GetBytes(policy), Token);
        await AddAsync(site, writer);
        await AddAsync(site, reader);
        await GrantAsync(site, writer, "work");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_account_that_got_a_bucket_while_it_was_removed_elsewhere_keeps_its_users(bool isNorthFirst)
    {
        await JoinAsync();
        AccountReceipt account = await _north.Admin.AddAccountAsync("tenant", Token);
        using AdminClient owner = _north.Administer(account.AccessKey, account.SecretKey);
        KeyReceipt app = await owner.AddUserAsync(new() { Name = "app", Policies = ["readwrite"] }, Token);
        await PartitionAsync(
            isNorthFirst,
            () => _north.Admin.RemoveAccountAsync(account.Id, Token),
            async () =>
            {
                Assert.Equal(200, (await _south.As(app.AccessKey!, app.SecretKey!).PutAsync("/rented", "")).Status);
                Assert.Equal(200, (await _south.As(app.AccessKey!, app.SecretKey!).PutAsync("/rented/k", "kept")).Status);
            });
        await SettleAsync();
        foreach (TestSite site in Both)
        {
            await AwaitAsync(async () => (await site.As(app.AccessKey!, app.SecretKey!).GetAsync("/rented/k")).Status == 200);
            Assert.Equal(200, (await site.As(account.AccessKey, account.SecretKey).GetAsync("/rented/k")).Status);
        }
    }

    private async Task JoinAsync()
    {
        await _north.JoinAsync(_north);
        await _south.JoinAsync(_north);
    }

    private async Task PartitionAsync(bool isNorthFirst, Func<Task> atNorth, Func<Task> atSouth)
    {
        // Each site completes its own half of the join. Until then, a clash stops all replication to it.
        await _south.ReachAsync(_north);
        await _north.ReachAsync(_south);
        (TestSite Site, Func<Task> Change)[] turns =
            isNorthFirst ? [(_north, atNorth), (_south, atSouth)] : [(_south, atSouth), (_north, atNorth)];
        await turns[1].Site.StopAsync();
        await turns[0].Change();

        // A site stamps its changes at the latest when it starts.
        await turns[0].Site.StartAsync();
        await turns[0].Site.StopAsync();
        await turns[1].Site.StartAsync();
        await turns[1].Change();
        await turns[1].Site.StartAsync();
        await turns[0].Site.StartAsync();
    }

    private async Task AwaitClashesAsync(params string[] names)
    {
        foreach (TestSite site in Both)
        {
            await AwaitAsync(async () => (await site.Admin.GetFederationAsync(Token)).Clashes!.SequenceEqual(names));
        }
    }

    private async Task SettleAsync(params string[] clashes)
    {
        for (int round = 0; round < 2; round++)
        {
            await _south.ReachAsync(_north);
            await _north.ReachAsync(_south);
        }

        await AwaitClashesAsync(clashes);
        foreach (TestSite site in Both.Where(_ => clashes.Length == 0))
        {
            await AwaitAsync(async () => (await site.Admin.GetFederationAsync(Token)).Status == "healthy");
        }
    }

    /// <summary>Returns what each key can do, first in the north and then in the south.</summary>
    private async Task<List<string>> TryAsync(params string[] keys)
    {
        const string Form =
            "Action=AssumeRole&Version=2011-06-15&RoleSessionName=test&RoleArn=arn:aws:iam::000000000000:role/job";
        List<string> found = [];
        foreach ((string key, TestSite site) in keys.SelectMany(key => Both.Select(site => (key, site))))
        {
            await site.AsRoot().PutAsync($"/files/{site.Name}", "content");
            var client = site.As(key, Secret);
            string access = (await client.PutAsync("/files/new", "")).Status == 200 ? "write"
                : (await client.GetAsync($"/files/{site.Name}")).Status == 200 ? "read"
                : "";
            found.Add((await client.SendAsync(
                StsRequests.Form(Form, key, Secret))).Status == 200 ? $"{access} role" : access);
        }

        return found;
    }
}
