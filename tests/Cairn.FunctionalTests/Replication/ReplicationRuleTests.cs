using System.Text;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Replication;

/// <summary>Who may name targets, and which rules are refused. The store is this class's own, and its own target.</summary>
public sealed class ReplicationRuleTests(S3Server server) : IClassFixture<S3Server>
{
    private const string Start = "<Status>Enabled</Status><Destination><Bucket>arn:aws:s3:::elsewhere</Bucket></Destination>";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("drives", "files")]
    public async Task Only_an_administrator_names_a_target_for_one_bucket_and_its_secret_is_not_stored_in_clear()
    {
        (string bucket, string other) = (await server.NewBucketAsync(), await server.NewBucketAsync());
        using TestUser root = TestUser.Root(server);
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        using TestTenant tenant = await TestTenant.AddAsync(server);
        RemoteTargetRequest target = new() { Address = server.Address + other, AccessKey = user.AccessKey, SecretKey = user.SecretKey };
        Assert.Equal("AccessDenied", await RefusalAsync(user, bucket, target));
        Assert.Equal("AccessDenied", await RefusalAsync(tenant.Root, await tenant.AddBucketAsync(), target));
        Assert.Equal("InvalidArgument", await RefusalAsync(root, bucket, target with { SecretKey = "wrong" }));
        Assert.Equal("InvalidArgument", await RefusalAsync(root, bucket, target with { Address = server.Address + "missing" }));
        Assert.Equal("InvalidArgument", await RefusalAsync(root, bucket, target with { Address = $"{server.Address}{other}?a" }));

        string arn = (await root.Admin.SetRemoteTargetAsync(bucket, target, Token)).Arn;
        Assert.NotEqual(0, server.CountFilesWith(Encoding.UTF8.GetBytes(server.Address.Authority)));
        Assert.Equal(0, server.CountFilesWith(Encoding.UTF8.GetBytes(user.SecretKey)));
        string rule = $"<Status>Enabled</Status><Destination><Bucket>{arn}</Bucket></Destination>";
        Assert.Equal("InvalidArgument", (await server.Raw.SendAsync(Put(other, rule))).Code);
        Assert.Equal("ReplicationConfigurationNotFoundError", (await server.Raw.GetAsync($"/{bucket}", "replication")).Code);
        Assert.Equal(200, (await server.Raw.SendAsync(Put(bucket, rule))).Status);
        Assert.Contains(rule, (await server.Raw.GetAsync($"/{bucket}", "replication")).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Start, "not a target of this bucket")]
    [InlineData("<Status>Enabled</Status>", "needs a Destination")]
    [InlineData(Start + "<Priority>high</Priority>", "must be an integer")]
    [InlineData(Start + "<DeleteReplication><Status>On</Status></DeleteReplication>", "Enabled or Disabled")]
    [InlineData(Start + "<Transformation><RenamePrefix><From>a</From></RenamePrefix></Transformation>", "must begin with")]
    [InlineData(Start + "<Transformation><SetMetadata><Key>x-amz-acl</Key></SetMetadata></Transformation>", "A metadata name must be")]
    [InlineData(
        Start + "<Transformation><SetMetadata><Key>expires</Key><Value>a&#10;b</Value></SetMetadata></Transformation>", "control")]
    public async Task A_rule_that_cannot_be_followed_is_refused(string rule, string reason)
    {
        RawResponse refused = await server.Raw.SendAsync(Put(await server.NewBucketAsync(), rule));
        Assert.Equal("InvalidArgument", refused.Code);
        Assert.Contains(reason, refused.Text, StringComparison.Ordinal);
    }

    private static async Task<string> RefusalAsync(TestUser user, string bucket, RemoteTargetRequest target) =>
        (await Assert.ThrowsAsync<AdminException>(() => user.Admin.SetRemoteTargetAsync(bucket, target, Token))).Code;

    private static RawRequest Put(string bucket, string rule) => new RawRequest("PUT", $"/{bucket}") { Query = "replication" }
        .WithText($"<ReplicationConfiguration><Rule>{rule}</Rule></ReplicationConfiguration>");
}
