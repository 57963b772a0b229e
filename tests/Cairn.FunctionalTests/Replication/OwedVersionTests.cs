using Cairn.Client.Admin;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Replication;

/// <summary>Method: an expired object waits for a target that denies access. The store is this class's own, and its own target.</summary>
public sealed class OwedVersionTests(S3Server server) : IClassFixture<S3Server>
{
    private const string Expiry = "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>"
        + "<Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_object_expires_only_after_it_was_sent_or_its_rule_was_disabled(bool isSent)
    {
        (string bucket, string copy) = (await server.NewBucketAsync(), await server.NewBucketAsync());
        using TestUser root = TestUser.Root(server);
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        RemoteTargetRequest target = new() { Address = server.Address + copy, AccessKey = user.AccessKey, SecretKey = user.SecretKey };
        await root.Admin.SetRemoteTargetAsync(bucket, target, Token);
        await SetAsync(copy, "policy", $$"""
            {"Statement":[{"Effect":"Deny","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::{{copy}}/*"}]}
            """);
        await SetAsync(bucket, "replication", Rule("Enabled", copy, priority: 1));
        await SetAsync(bucket, "lifecycle", Expiry);
        await Waiting.UntilAsync(async () =>
        {
            // The worker must know the rule, or the object would count as an existing one.
            await server.Raw.PutAsync($"/{bucket}/scan", "content");
            return (await root.Admin.GetVerdictAsync(Token)).Advice.Any(advice => advice.Code == "replicationFailing") ? null : "ok";
        });

        Assert.Equal(200, await ExpireAsync(bucket));
        await SetAsync(bucket, "replication", Rule("Enabled", copy, priority: 2));
        await Waiting.UntilAsync(async () => await ReadStatusAsync(bucket) is null ? null : "The worker has the former rule.");
        Assert.Equal(200, await ExpireAsync(bucket));
        await Waiting.UntilAsync(async () => (await root.Admin.GetVerdictAsync(Token)).Advice.Any(
            advice => advice.Code == "expiryWaits" && advice.Message.Contains("kept 7 bytes", StringComparison.Ordinal)) ? null : "none");

        await (isSent
            ? server.Raw.SendAsync(new RawRequest("DELETE", $"/{copy}") { Query = "policy" })
            : SetAsync(bucket, "replication", Rule("Disabled", copy, priority: 2)));
        await Waiting.UntilAsync(async () => await ExpireAsync(bucket) == 404 ? null : "The object is still there.");
        Assert.Equal(isSent ? 200 : 404, (await server.Raw.GetAsync($"/{copy}/scan")).Status);
    }

    private static string Rule(string status, string copy, int priority) =>
        $"<ReplicationConfiguration><Rule><Status>{status}</Status><Priority>{priority}</Priority>"
        + $"<Destination><Bucket>arn:aws:s3:::{copy}</Bucket></Destination></Rule></ReplicationConfiguration>";

    private async Task SetAsync(string bucket, string setting, string document) => Assert.InRange(
        (await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = setting }.WithText(document))).Status, 200, 204);

    private async Task<string?> ReadStatusAsync(string bucket) =>
        (await server.Raw.GetAsync($"/{bucket}/scan")).Header("x-amz-replication-status");

    private async Task<int> ExpireAsync(string bucket)
    {
        await server.Store.Jobs.ApplyLifecycleAsync(DateTimeOffset.UtcNow, Token);
        return (await server.Raw.GetAsync($"/{bucket}/scan")).Status;
    }
}
