using Cairn.Client.Admin;

namespace Cairn.Benchmarks.Aged;

/// <summary>Many buckets with one object each.</summary>
internal static class BucketShape
{
    private const int Requests = 10;

    public static async Task MeasureAsync(AgedStore store)
    {
        await store.RestoreAsync("buckets", FillAsync);
        await using AgedNode node = await store.StartAsync();
        await node.MeasureStartAndIdleAsync();
        await MeasureRequestsAsync(node, "ListBuckets", async () =>
            AgedNode.Expect("buckets", store.Size, (await node.S3.ListBucketsAsync(default)).Count));

        using HttpClient scraper = new();
        await MeasureRequestsAsync(node, "scrapes of bucket metrics", () =>
            scraper.GetByteArrayAsync(new Uri($"{node.Endpoint}/minio/v2/metrics/bucket")));
        await MeasureRequestsAsync(node, "console: status", async () =>
        {
            await node.Admin.GetClusterWithJobsAsync(default);
            await node.Admin.GetVerdictAsync(default);
            await node.Admin.GetCapacityAsync(default);
        });
        await MeasureRequestsAsync(node, "console: sizes of all buckets", () => node.Admin.ListBucketsAsync("", default));
        await MeasureRequestsAsync(node, "console: sizes of ten buckets", () =>
            node.Admin.ListBucketsAsync(NameOf(0)[..^1], default));
    }

    private static string NameOf(int index) => $"bucket-{index:D6}";

    private static async Task MeasureRequestsAsync(AgedNode node, string name, Func<Task> request)
    {
        await node.MeasureAsync($"first {name}", request);
        await node.MeasureAsync($"{Requests} x {name}", async () =>
        {
            for (int done = 0; done < Requests; done++)
            {
                await request();
            }
        });
    }

    private static async Task FillAsync(AgedStore store)
    {
        await using AgedNode node = await store.StartAsync();
        await node.MeasureAsync("fill", () => AgedNode.RepeatAsync(store.Size, async index =>
        {
            await node.S3.CreateBucketAsync(NameOf(index), default);
            await node.S3.PutObjectAsync(NameOf(index), "object", AgedNode.Content, default);
        }));

        // The idle node must have nothing left to count. Only a bucket that was counted has a history of sizes.
        await node.MeasureAsync("first count", () => AgedNode.WaitUntilAsync(async () =>
        {
            await Task.Delay(TimeSpan.FromSeconds(10));
            BucketsReport report = await node.Admin.ListBucketsAsync("", default);
            return report.Buckets.All(bucket => bucket.Sizes.Count > 0);
        }));
        await node.StopAsync();
    }
}
