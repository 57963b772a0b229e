using System.Text;
using System.Xml.Linq;
using Cairn.Client.Admin;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Features;
using Cairn.FunctionalTests.Hosting;
using Cairn.Migration;
using Cairn.Migration.Runs;
using Cairn.Migration.Servers;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.FunctionalTests.Migration;

/// <summary>
/// Runs that follow changes in the target, and items of the target that only share a name with the source's.
/// </summary>
public sealed partial class MigrationTests
{
    private const string ReadPolicy = """
        {"Version":"2012-10-17",
        "Statement":[{"Effect":"Allow","Action":"s3:PutObjectTagging","Resource":"arn:aws:s3:::BUCKET/*"}]}
        """;

    private static readonly MigrationOptions AfterSwitch = new() { AllowsRunAfterSwitch = true };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The name of the exported user, of its group and of its policy.</summary>
    private string Name => _bucket[^16..];

    private string KeyName => $"{Name}-key";

    private IEnumerable<string> Changes =>
        _findings.Where(finding => finding.Kind == FindingKind.Change).Select(finding => finding.Item);

    [Fact]
    public async Task Objects_that_a_client_has_encrypted_in_the_target_are_kept_and_stop_no_other()
    {
        RawS3 client = new(await server.StartAsync(new S3Options { AcceptsPlainCustomerKeys = true }), server.Signer);
        (string, string)[] key = [.. CustomerKeysFeature.Headers.Select(header => (header.Key, header.Value))];
        await FillAsync("both", "source");
        await PutAsync(Target, "", "");
        Assert.Equal(200, (await client.PutAsync($"/{_bucket}/both", "client", key)).Status);
        Assert.Equal(200, (await client.PutAsync($"/{_bucket}/client", "client", key)).Status);

        Assert.Equal(1, (await MigrateAsync(AfterSwitch)).CopiedVersions);
        Assert.Equal(["both"], Problems);
        Assert.Contains(_findings, finding => finding.Message.StartsWith("Cairn has different data", StringComparison.Ordinal));
        Assert.Equal("client", (await client.SendAsync(new RawRequest("GET", $"/{_bucket}/both") { Headers = key })).Text);
    }

    [Theory]
    [InlineData("write", "cleaned")]
    [InlineData("overwrite", "cleaned")]
    [InlineData("erase", "/kept")]
    [InlineData("setting", "tagging of")]
    [InlineData("remove key", "access key")]
    [InlineData("disable key", "cleaned")]
    [InlineData("remove user", "user ")]
    [InlineData("remove group", "group ")]
    [InlineData("remove member", "in group")]
    [InlineData("detach", "policy ")]
    [InlineData("enable", "is disabled")]
    public async Task After_any_change_in_the_target_a_run_needs_the_option_and_names_its_changes(
        string change, string named)
    {
        using var admin = new AdminClient(Connect(server.Address));
        await FillAsync("kept", "cleaned");
        await PutAsync(Source, "", Tags, "tagging");
        ExportIdentities(groupStatus: "disabled");
        await ExpectAsync(copied: 2);
        Assert.Contains($"access key {KeyName} of {Name}", Changes);
        await ExpectAsync();
        Assert.Empty(Changes);

        await (change switch
        {
            "write" => PutAsync(Target, "new", "client"),
            "overwrite" => PutAsync(Target, "kept", "client"),
            "erase" => DeleteAsync(Target, "kept"),
            "setting" => DeleteAsync(Target, "", "tagging"),
            "remove key" => admin.RemoveKeyAsync(KeyName, Token),
            "disable key" => admin.DisableKeyAsync(KeyName, Token),
            "remove user" => admin.RemoveUserAsync(Name, Token),
            "remove group" => admin.RemoveGroupAsync(Name, Token),
            "remove member" => admin.SetGroupMembersAsync(new GroupRequest { Name = Name, Remove = [Name] }, Token),
            "detach" => admin.DetachPolicyAsync(new PolicyAttachment { Policy = Name, User = Name }, Token),
            _ => admin.EnableGroupAsync(Name, Token),
        });
        await DeleteAsync(Source, "cleaned");
        await FillAsync("late");
        string before = await DescribeTargetAsync();
        for (int round = 0; round < 2; round++)
        {
            Assert.False((await MigrateAsync()).IsComplete);
            Assert.Equal(before, await DescribeTargetAsync());
        }

        string[] withheld =
        [
            .. _findings.Where(finding => finding.Message.Contains("With --after-switch", StringComparison.Ordinal))
                .Select(finding => finding.Item),
        ];
        MigrationReport forced = await MigrateAsync(AfterSwitch);
        Assert.Equal(withheld.Order(), Changes.Order());
        Assert.Contains(Changes, item => item.Contains(named, StringComparison.Ordinal));
        Assert.Equal((1, "late"), (forced.DeletedVersions, await ReadAsync("late")));
    }

    [Fact]
    public async Task A_bucket_that_was_removed_from_the_target_stays_removed()
    {
        await ExpectAsync();
        await DeleteAsync(Target, "");
        Assert.False((await MigrateAsync()).IsComplete);
        Assert.Equal("NoSuchBucket", await ReadAsync("k"));
        Assert.True((await MigrateAsync(AfterSwitch)).IsComplete);
        Assert.Equal([$"bucket {_bucket}"], Changes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_switch_is_noticed_after_an_interrupted_run(bool erases)
    {
        await FillAsync("a", "cleaned");
        await ExpectAsync(copied: 2);
        await FillAsync("b");
        bool isGone = false;
        old.Handler = context => (isGone |= IsDownload(context, "b")) ? Task.Run(context.Abort) : old.ForwardAsync(context);
        await Assert.ThrowsAsync<IOException>(() => MigrateAsync());
        old.Handler = null;

        // A client's version is listed to the second, and counts only if it is later than the first run.
        using var admin = new AdminClient(Connect(server.Address));
        DateTimeOffset first = (await admin.GetMigrationRecordAsync(_bucket, Token)).Created!.Value;
        while (!erases && DateTimeOffset.UtcNow < first.AddSeconds(1))
        {
            await Task.Delay(50, Token);
        }

        await (erases ? DeleteAsync(Target, "a") : PutAsync(Target, "new", "client"));
        await DeleteAsync(Source, "cleaned");
        string before = await DescribeTargetAsync();
        Assert.False((await MigrateAsync()).IsComplete);
        Assert.Equal(before, await DescribeTargetAsync());
    }

    [Fact]
    public async Task An_empty_source_empties_the_target_only_on_request()
    {
        await FillAsync("k");
        await ExpectAsync(copied: 1);
        await DeleteAsync(Source, "k");
        Assert.Equal(1, (await MigrateAsync(new() { IsDryRun = true })).ObjectProblems);
        Assert.Equal(1, (await MigrateAsync(new() { Guard = new DeletionGuard(true) })).DeletedVersions);
        Assert.Equal([$"{_bucket}/k"], Changes);

        old.Handler = context => context.Request.Path == "/"
            ? context.Response.WriteAsync("<ListAllMyBucketsResult><Buckets/></ListAllMyBucketsResult>")
            : old.ForwardAsync(context);
        using var source = new S3Source(Connect(old.Proxy), new());
        Assert.False((await Migrator.RunAsync(source, Connect(server.Address), new(), this, Token)).IsComplete);
    }

    [Theory]
    [InlineData("user")]
    [InlineData("disabled user")]
    [InlineData("owner")]
    [InlineData("group")]
    [InlineData("key")]
    [InlineData("policy")]
    public async Task A_namesake_is_left_unchanged_and_reported(string kind)
    {
        using var admin = new AdminClient(Connect(server.Address));
        byte[] policy = Encoding.UTF8.GetBytes(ReadPolicy.Replace("BUCKET", "other", StringComparison.Ordinal));
        await (kind switch
        {
            "group" => admin.AddGroupAsync(new GroupRequest { Name = Name }, Token),
            "key" => admin.CreateKeyAsync(new KeyRequest { AccessKey = KeyName, User = "" }, Token),
            "policy" => admin.PutPolicyAsync(Name, policy, Token),
            _ => admin.AddUserAsync(new UserRequest { Name = Name }, Token),
        });
        if (kind == "disabled user")
        {
            await admin.DisableUserAsync(Name, Token);
        }

        ExportIdentities("disabled", userStatus: kind == "owner" ? null : "disabled", keyStatus: "off");
        string before = await DescribeAsync();
        foreach (MigrationOptions options in (MigrationOptions[])[new(), AfterSwitch])
        {
            Assert.NotEqual(0, (await MigrateAsync(options)).SettingProblems);
            Assert.Equal(before, await DescribeAsync());
        }

        async Task<string> DescribeAsync() =>
            (await DescribeIdentitiesAsync())[kind switch { "group" => 1, "key" => 2, "policy" => 3, _ => 0 }];
    }

    [Fact]
    public async Task A_bucket_with_objects_of_its_own_is_left_unchanged_and_no_policy_opens_it()
    {
        await FillAsync("k");
        await PutAsync(Source, "", Tags, "tagging");
        await PutAsync(Target, "", "");
        await PutAsync(Target, "own", "client");
        ExportIdentities();
        await MigrateAsync();
        Assert.Equal(["bucket"], Problems);
        Assert.Equal(("NoSuchKey", "NoSuchTagSet"), (await ReadAsync("k"), await ReadAsync("", "tagging")));
        using var admin = new AdminClient(Connect(server.Address));
        Assert.Empty((await admin.GetPolicyAsync(Name, Token)).Users);

        Assert.True((await MigrateAsync(AfterSwitch)).IsComplete);
        await FillAsync("later");
        await ExpectAsync(copied: 1);
    }

    [Fact]
    public async Task A_deleted_key_of_MinIO_is_named_because_it_may_hide_others()
    {
        await PutAsync(Source, "", Versioning, "versioning");
        await FillAsync("was-a-file", "was-a-file/hidden");
        old.ServeIdentities(etag: null, ("policies.json", "{}"));
        await ExpectAsync(copied: 2);

        // The proxy hides the nested key as MinIO does. Its copy must survive, although HEAD finds only a delete
        // marker.
        await DeleteAsync(Source, "was-a-file");
        await DeleteAsync(Source, "was-a-file/hidden");
        RequestDelegate minio = old.Handler!;
        old.Handler = async context =>
        {
            if (!context.Request.Query.ContainsKey("versions"))
            {
                await minio(context);
                return;
            }

            string prefix = Uri.EscapeDataString(context.Request.Query["prefix"].ToString());
            XElement page = (await Source.GetAsync($"/{_bucket}", $"prefix={prefix}&versions")).Xml;
            page.Elements().Where(entry => S3Xml.Text(entry, "Key") == "was-a-file/hidden").Remove();
            await context.Response.WriteAsync(page.ToString());
        };
        Assert.Equal(0, (await MigrateAsync()).DeletedVersions);
        Assert.Equal(["was-a-file/hidden"], Problems.Distinct());
        Assert.Contains(
            _findings, finding => finding.Message.Contains("such as was-a-file.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_conversion_names_no_option_of_the_command()
    {
        const string Rule = "<Rule><Filter/><Status>Enabled</Status><Expiration><Days>9000</Days></Expiration></Rule>";
        await PutAsync(Source, "", $"<LifecycleConfiguration>{Rule}</LifecycleConfiguration>", "lifecycle");
        await FillAsync("bad");
        old.Handler = context =>
            old.ForwardAsync(context, body => IsDownload(context, "bad") ? [7, .. body[1..]] : body);
        await MigrateAsync(new() { IsConversion = true, ConversionRemedy = "Do this." });
        Assert.Equal(2, _findings.Count(finding => finding.Message.EndsWith(". Do this.", StringComparison.Ordinal)));
        Assert.DoesNotContain(_findings, finding => finding.Message.Contains("--", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("")]
    [InlineData("list-type=2")]
    [InlineData("versions")]
    public async Task Only_a_version_from_another_store_is_listed_with_milliseconds(string query)
    {
        await PutAsync(Target, "", "");
        await Target.SendAsync(new RawRequest("PUT", $"/{_bucket}/a")
        {
            Query = "versionId=null",
            Headers =
            [
                ("x-minio-source-replication-request", "true"),
                ("x-minio-source-mtime", "2024-05-06T07:08:09.123456Z"),
            ],
        });
        await PutAsync(Target, "b", "client");
        string[] dates =
        [
            .. (await Target.GetAsync($"/{_bucket}", query)).Xml.Descendants()
                .Where(element => element.Name.LocalName == "LastModified").Select(element => element.Value),
        ];
        Assert.Equal("2024-05-06T07:08:09.123Z", dates[0]);
        Assert.EndsWith(".000Z", dates[1], StringComparison.Ordinal);
    }

    /// <summary>
    /// Exports a user with a policy, a group and a service account. Without a status, the user itself is left out.
    /// </summary>
    private void ExportIdentities(
        string groupStatus = "enabled", string? userStatus = "enabled", string keyStatus = "on") =>
        old.ServeIdentities(
            etag: null,
            ("policies.json", $$"""{"{{Name}}":{{ReadPolicy.Replace("BUCKET", _bucket, StringComparison.Ordinal)}}}"""),
            ("users.json", userStatus is null ? "{}" : $$$"""
                {"{{{Name}}}":{"secretKey":"user-secret","status":"{{{userStatus}}}"}}
                """),
            ("user_mappings.json", $$$"""{"{{{Name}}}":{"policy":"{{{Name}}}"}}"""),
            ("groups.json", $$$"""{"{{{Name}}}":{"status":"{{{groupStatus}}}","members":["{{{Name}}}"]}}"""),
            ("svcaccts.json", $$$"""
                {"{{{KeyName}}}":{"parent":"{{{Name}}}","secretKey":"key-secret","status":"{{{keyStatus}}}"}}
                """));

    /// <summary>Describes the exported user, group, key and policy as the target has them.</summary>
    private async Task<string[]> DescribeIdentitiesAsync()
    {
        using var admin = new AdminClient(Connect(server.Address));
        return
        [
            string.Concat(
                from user in await admin.ListUsersAsync(Token)
                where user.Name == Name
                let names = user.Policies.Append("|").Concat(user.Groups).Append("|").Concat(user.AccessKeys)
                select $"{user.IsEnabled} {string.Join(',', names)}"),
            string.Concat(
                from found in await admin.ListGroupsAsync(Token)
                where found.Name == Name
                select $"{found.IsEnabled} {string.Join(',', [.. found.Policies, "|", .. found.Members])}"),
            string.Concat(
                (await admin.ListKeysAsync(Token)).Where(key => key.AccessKey == KeyName).Select(key => key.IsEnabled)),
            string.Concat(
                (await admin.ListPoliciesAsync(Token)).Where(policy => policy.Name == Name)
                    .Select(policy => policy.Users.Count)),
        ];
    }

    private async Task<string> DescribeTargetAsync() => await ReadAsync("", "versions") + await ReadAsync("", "tagging")
        + await ReadAsync("", "versioning") + string.Join('\n', await DescribeIdentitiesAsync());
}
