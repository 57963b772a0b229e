using System.Diagnostics;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.BadInput;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Lifecycle;

/// <summary>A node starts and stops within seconds.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class StartAndStopTimeTests
{
    private const string Bucket = "shutdown";
    private static readonly TimeSpan QuickLimit = TimeSpan.FromSeconds(5);

    [Fact]
    public async Task Idle_connections_do_not_delay_the_end()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await client.PutBucketAsync(Bucket);
        using RawConnection silent = await RawConnection.OpenAsync(node);
        var clock = Stopwatch.StartNew();
        Assert.Equal(0, await node.StopAsync());
        Assert.True(clock.Elapsed < QuickLimit, $"The stop took {clock.Elapsed}.");
    }

    [Fact]
    public async Task Start_with_data_takes_seconds_after_a_clean_stop_and_after_a_kill()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await client.PutBucketAsync(Bucket);
        await Parallel.ForAsync(0, 3_000, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (i, cancellationToken) =>
            await client.PutObjectAsync(
                new PutObjectRequest { BucketName = Bucket, Key = $"k{i}", ContentBody = $"{i}" }, cancellationToken));

        Assert.Equal(0, await node.StopAsync());
        await node.StartAsync();
        TimeSpan clean = node.StartDuration;
        await node.KillAsync();
        await node.StartAsync();
        TestContext.Current.TestOutputHelper?.WriteLine($"clean {clean}, after a kill {node.StartDuration}");
        Assert.True(clean < QuickLimit, $"The start after a clean stop took {clean}.");
        Assert.True(node.StartDuration < QuickLimit, $"The start after a kill took {node.StartDuration}.");
        Assert.Equal("k2999", (await client.ListObjectsV2Async(new ListObjectsV2Request { BucketName = Bucket, Prefix = "k2999" }))
            .S3Objects.Single().Key);
    }
}
