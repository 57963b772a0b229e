using System.Security.Cryptography;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Xunit;
using static Cairn.FunctionalTests.Sites.TestSite;

namespace Cairn.FunctionalTests.Sites;

/// <summary>A forced delete meets versions that are still on their way from another site.</summary>
[Trait("suite", "slow")]
public sealed class ForcedDeleteTests
{
    [Fact]
    public async Task A_marker_stays_while_the_version_that_it_hides_is_queued()
    {
        await using TestSite north = new("north"), south = new("south");
        await north.JoinAsync(north);
        await south.JoinAsync(north);
        using S3Client writer = new(new S3ClientOptions
        {
            Endpoint = north.At(Port.S3), AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey,
        });
        await writer.CreateBucketAsync("files", Token);
        await writer.PutBucketSettingAsync(
            "files", "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8.ToArray(), Token);

        // At this rate, the object needs longer than any wait of this test.
        await north.Admin.SetSiteRulesAsync("files", """{"bytesPerSecond": 65536}""", Token);
        await north.ReachAsync(south);
        await writer.PutObjectAsync("files", "k", RandomNumberGenerator.GetBytes(32 << 20), Token);
        await AwaitAsync(async () => (await north.Admin.GetReplicationAsync(Token)).Destinations[0].QueuedBytes > 0);
        await writer.DeleteObjectAsync("files", "k", Token);
        await AwaitAsync(async () =>
            (await south.AsRoot().GetAsync("/files", "versions")).Text.Contains("<DeleteMarker>", StringComparison.Ordinal));

        RawRequest forced = new("DELETE", "/files/k") { Headers = [("x-minio-force-delete", "true")] };
        Assert.Equal(503, (await south.AsRoot().SendAsync(forced)).Status);
        await south.ReachAsync(north);
        Assert.Equal(404, (await north.AsRoot().GetAsync("/files/k")).Status);
    }
}
