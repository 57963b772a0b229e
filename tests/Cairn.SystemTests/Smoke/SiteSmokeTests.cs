using Amazon.S3;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Sites;

namespace Cairn.SystemTests.Smoke;

/// <summary>Two real sites replicate with each other.</summary>
[Trait("suite", "gate")]
public sealed class SiteSmokeTests
{
    [Fact]
    public async Task What_is_written_at_either_site_is_read_at_the_other()
    {
        int northPort = FreePorts.Pick();
        await using ProcessNode north = await SiteProcesses.StartAsync("north", northPort);
        await using ProcessNode south = await SiteProcesses.StartAsync("south", FreePorts.Pick(), northPort);
        StoredObjects objects = new(TestEndpoint.Of(north), "shared");
        await objects.CreateBucketAsync();
        await objects.WriteAsync("north", 1);

        await SiteProcesses.AwaitEqualAsync(north, south);
        objects.Via = south;
        await objects.VerifyAsync();

        using AmazonS3Client atNorth = S3Clients.Create(TestEndpoint.Of(north)), atSouth = S3Clients.Create(TestEndpoint.Of(south));
        await atSouth.WriteAsync("shared", "reply", "from the south");
        await Eventually.HoldsAsync(async () => await atNorth.ReadAsync("shared", "reply") == "from the south");
    }
}
