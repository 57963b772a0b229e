using System.Text;
using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;
using static Cairn.SystemTests.Sites.SiteProcesses;

namespace Cairn.SystemTests.Releases;

/// <summary>This release forms a federation with a real earlier one, which is then upgraded.</summary>
[Trait("suite", "release")]
public sealed class OlderSiteTests
{
    private const string Unsupported = "runs a release before 0.3.0";

    /// <summary>Release 0.3.0 cannot enforce a maximum session duration.</summary>
    private static readonly RoleRequest Role = new()
    {
        Name = "job",
        MaxSessionSeconds = 7200,
        Trust = JsonElement.Parse("""{"Statement":{"Effect":"Allow","Principal":"*","Action":"sts:AssumeRole"}}"""),
    };

    private readonly int _seed = FreePorts.Pick(2);
    private readonly List<string> _command = [];

    [Fact]
    public async Task A_member_of_an_unsupported_release_is_named_and_converges_after_its_upgrade()
    {
        List<string> first = [];
        await using ProcessNode north = await StartReleaseAsync(first, "3b1aacda", "north", _seed);
        await using ProcessNode south = await StartOlderAsync("3b1aacda");
        using AmazonS3Client newer = S3Clients.Create(TestEndpoint.Of(north), retries: 3);
        using AmazonS3Client older = S3Clients.Create(TestEndpoint.Of(south), retries: 3);
        await AwaitHealthyAsync(south, 2);
        await newer.PutBucketAsync("files");
        await newer.WriteAsync("files", "deleted", "old");
        await AwaitEqualAsync(north, south);

        await north.StopAsync();
        first[0] = CairnExecutable.FilePath;
        await north.StartAsync();
        await AwaitProblemAsync(north, Unsupported);
        await newer.DeleteObjectAsync("files", "deleted");
        await newer.WriteAsync("files", "north", "from north");
        await older.WriteAsync("files", "south", "from south");
        Assert.Contains(Unsupported, (await CallAsync(north, "status")).Output, StringComparison.Ordinal);

        await UpgradeAsync(south);
        await AwaitEqualAsync(north, south);
        Assert.Null(await older.ReadAsync("files", "deleted"));
        Assert.Equal("from north", await older.ReadAsync("files", "north"));
        Assert.Equal("from south", await newer.ReadAsync("files", "south"));
    }

    [Fact]
    public async Task A_store_of_an_unsupported_release_neither_joins_nor_is_joined_until_it_is_upgraded()
    {
        await using ProcessNode north = await StartAsync("north", _seed, _seed + 1), south = await StartOlderAsync("3b1aacda");
        using AdminClient newer = Administer(north), older = Administer(south);
        await newer.AddUserAsync(new() { Name = "ana" }, default);
        await AwaitProblemAsync(north, Unsupported);
        await AwaitProblemAsync(south, "0.3.0");
        Assert.Equal(1, (await newer.GetFederationAsync(default)).TotalNodes);
        Assert.Empty(await older.ListUsersAsync(default));

        await UpgradeAsync(south);
        Assert.Single(await older.ListUsersAsync(default));
    }

    [Theory]
    [InlineData("905bd7b0", 300_000)]
    [InlineData("efb9a809", 300_000)]
    [InlineData("efb9a809", 80_000_000)]
    public async Task Objects_travel_both_ways_with_a_supported_release(string commit, int size)
    {
        await using ProcessNode north = await StartAsync("north", _seed), south = await StartOlderAsync(commit);
        using AmazonS3Client newer = S3Clients.Create(TestEndpoint.Of(north), retries: 3);
        using AmazonS3Client older = S3Clients.Create(TestEndpoint.Of(south), retries: 3);
        string text = new('x', size);
        await newer.PutBucketAsync("files");
        await newer.WriteAsync("files", "north", text);
        await AwaitEqualAsync(north, south);
        await older.WriteAsync("files", "south", text);
        await AwaitEqualAsync(north, south);
        Assert.Equal(text, await older.ReadAsync("files", "north"));
        Assert.Equal(text, await newer.ReadAsync("files", "south"));
        await AwaitHealthyAsync(north, 2);
    }

    [Fact]
    public async Task A_locked_version_that_an_older_site_deletes_stays_in_the_conflict_log_under_its_locks()
    {
        await using ProcessNode north = await StartAsync("north", _seed), south = await StartOlderAsync("efb9a809");
        using AmazonS3Client here = S3Clients.Create(TestEndpoint.Of(north), retries: 2);
        using AmazonS3Client there = S3Clients.Create(TestEndpoint.Of(south), retries: 2);
        await here.PutBucketAsync(new PutBucketRequest { BucketName = "vault", ObjectLockEnabledForBucket = true });
        string version = (await here.WriteAsync("vault", "key", "kept")).VersionId;
        await AwaitEqualAsync(north, south);
        await south.KillAsync();
        await here.PutObjectLegalHoldAsync(new() { BucketName = "vault", Key = "key", LegalHold = new() { Status = "ON" } });
        await here.PutObjectRetentionAsync(new()
        {
            BucketName = "vault", Key = "key", Retention = new() { Mode = "GOVERNANCE", RetainUntilDate = DateTime.UtcNow.AddDays(1) },
        });
        await north.KillAsync();
        await south.StartAsync();
        await there.DeleteObjectAsync("vault", "key", version);
        await north.StartAsync();
        await AwaitEqualAsync(north, south);

        using AdminClient root = Administer(north);
        string id = Assert.Single((await root.ListConflictsAsync("", "", default)).Conflicts).Kept.Id;
        foreach (string lacking in (string[])["PutObjectLegalHold", "BypassGovernanceRetention"])
        {
            string policy = $$"""
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "admin:SiteReplicationOperation"},
                    {"Effect": "Allow", "Action": "s3:*", "Resource": "*"},
                    {"Effect": "Deny", "Action": "s3:{{lacking}}", "Resource": "*"}]}
                """;
            await root.PutPolicyAsync(lacking, Encoding.UTF8.GetBytes(policy), default);
            KeyReceipt key = await root.AddUserAsync(new UserRequest { Name = lacking, Policies = [lacking] }, default);
            using AdminClient user = new(new TestEndpoint(north.Endpoint, key.AccessKey!, key.SecretKey!).ToOptions());
            AdminException denied = await Assert.ThrowsAsync<AdminException>(() => user.DropConflictAsync("vault", "key", id, default));
            Assert.Equal("AccessDenied", denied.Code);
        }

        await root.DropConflictAsync("vault", "key", id, default);
        Assert.Empty((await root.ListConflictsAsync("", "", default)).Conflicts);
    }

    [Fact]
    public async Task A_feature_waits_for_an_older_site_but_a_revocation_does_not()
    {
        await using ProcessNode north = await StartAsync("north", _seed), south = await StartOlderAsync("905bd7b0");
        using AdminClient newer = Administer(north), older = Administer(south);
        await AwaitHealthyAsync(north, 2);
        AdminException refusal = await Assert.ThrowsAsync<AdminException>(() => newer.PutRoleAsync(Role, default));
        Assert.Contains("Site south runs an older version", refusal.Message, StringComparison.Ordinal);

        await older.AddUserAsync(new() { Name = "ana" }, default);
        await Eventually.HoldsAsync(async () => await newer.ListUsersAsync(default) is [_]);
        await newer.DisableUserAsync("ana", default);
        await newer.RevokeSessionsAsync(null, default);
        await Eventually.HoldsAsync(async () => await older.ListUsersAsync(default) is [{ IsEnabled: false }]);
        await AwaitHealthyAsync(south, 2);

        await UpgradeAsync(south);
        await newer.PutRoleAsync(Role, default);
        await Eventually.HoldsAsync(async () => await older.ListRolesAsync(default) is [_]);
    }

    [Fact]
    public async Task An_older_site_gets_nothing_from_a_store_with_roles_until_it_is_upgraded()
    {
        await using ProcessNode north = await StartAsync("north", _seed);
        using AdminClient newer = Administer(north);
        await newer.AddUserAsync(new() { Name = "ana" }, default);
        await newer.PutRoleAsync(Role, default);
        await using ProcessNode south = await StartOlderAsync("905bd7b0");
        using AdminClient older = Administer(south);
        await AwaitProblemAsync(south, "cannot enforce role/job");
        Assert.Empty(await older.ListUsersAsync(default));

        await UpgradeAsync(south);
        Assert.Single(await older.ListRolesAsync(default));
    }

    [Fact]
    public async Task Namesakes_stop_the_join_of_an_older_site_too()
    {
        await using ProcessNode north = await StartAsync("north", _seed);
        using AdminClient newer = Administer(north);
        await newer.AddUserAsync(new() { Name = "ana", Policies = ["readwrite"] }, default);
        await north.StopAsync();
        await using ProcessNode south = await StartOlderAsync("905bd7b0");
        using AdminClient older = Administer(south);
        await older.AddUserAsync(new() { Name = "ana", Policies = ["readonly"] }, default);
        await north.StartAsync();
        await Eventually.HoldsAsync(
            async () => (await CallAsync(south, "status")).Output.Contains("user/ana", StringComparison.Ordinal));
        await Eventually.HoldsAsync(async () => (await newer.GetFederationAsync(default)).Clashes is [_, _]);
        await Assert.ThrowsAsync<AdminException>(() => newer.KeepSiteNamesAsync(["user/ana"], default));
        Assert.Equal(["readonly"], Assert.Single(await older.ListUsersAsync(default)).Policies);

        Task upgraded = UpgradeAsync(south);
        await Eventually.HoldsAsync(
            async () => await Record.ExceptionAsync(() => CallAsync(north, "keep", "--all")) is null);
        await upgraded;
        Assert.Equal(["readwrite"], Assert.Single(await older.ListUsersAsync(default)).Policies);
    }

    [Fact]
    public async Task An_older_member_gets_a_group_without_the_user_whose_namesake_it_has()
    {
        await using ProcessNode north = await StartAsync("north", _seed), south = await StartOlderAsync("905bd7b0");
        using AdminClient newer = Administer(north), older = Administer(south);
        await AwaitHealthyAsync(north, 2);
        await south.StopAsync();
        await newer.AddUserAsync(new() { Name = "ana" }, default);
        await newer.AddGroupAsync(new() { Name = "staff" }, default);
        await newer.SetGroupMembersAsync(new() { Name = "staff", Add = ["ana"] }, default);
        await north.StopAsync();
        await south.StartAsync();
        await older.AddUserAsync(new() { Name = "ana" }, default);
        await north.StartAsync();
        await Eventually.HoldsAsync(async () => await older.ListGroupsAsync(default) is [_]);
        Assert.Empty((await older.ListGroupsAsync(default))[0].Members);
    }

    private static async Task AwaitProblemAsync(ProcessNode node, string text)
    {
        using AdminClient admin = Administer(node);
        await Eventually.HoldsAsync(async () => (await admin.GetFederationAsync(default)).Problems
            .Any(problem => problem.Contains(text, StringComparison.Ordinal)));
    }

    private Task<ProcessNode> StartOlderAsync(string commit) => StartReleaseAsync(_command, commit, "south", _seed + 1);

    private Task<ProcessNode> StartReleaseAsync(List<string> command, string commit, string name, int sitePort)
    {
        int port = FreePorts.Pick();
        command.Add(RepositoryFolder.FindRelease(commit));
        command.AddRange(
            "server", "--address", $"127.0.0.1:{port}", "--console-address", "off", "--tables", "off", "data");
        return ProcessNode.StartNewAsync(
            new() { Port = port, Command = command, Environment = EnvironmentOf(name, [sitePort], sitePort, _seed) });
    }

    private async Task UpgradeAsync(ProcessNode node)
    {
        await node.StopAsync();
        _command[0] = CairnExecutable.FilePath;
        await node.StartAsync();
        await AwaitHealthyAsync(node, 2);
    }
}
