using System.Xml.Linq;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Aged;

/// <summary>Abandoned multipart uploads with one part each.</summary>
internal static class UploadShape
{
    private const string Bucket = AgedNode.Bucket;
    private const int NewUploads = 200;

    public static async Task MeasureAsync(AgedStore store)
    {
        await store.RestoreAsync("uploads", FillAsync);
        await using (AgedNode node = await store.StartAsync())
        {
            await node.MeasureStartAndIdleAsync();
            await node.MeasureAsync(
                "list all uploads", async () => AgedNode.Expect("uploads", store.Size, await CountAsync(node)));
            await node.MeasureAsync($"{NewUploads} new uploads", () => AbandonAsync(node, "new", NewUploads));
            await node.MeasureAsync("DeleteBucket", () => node.S3.DeleteBucketAsync(Bucket, default));
        }

        await store.RestoreAsync("uploads", FillAsync);
        await using AgedNode expiring = await store.StartAsync(AgedNode.ShortDays);
        await expiring.PutLifecycleAsync(
            "<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation>"
            + "</AbortIncompleteMultipartUpload>");
        await expiring.MeasureAsync("lifecycle", () => AgedNode.WaitUntilAsync(async () =>
        {
            string page = await expiring.ReadAsync(ListRequest().With("max-uploads", "1"));
            return !page.Contains("<Upload>", StringComparison.Ordinal);
        }));
    }

    private static S3Request ListRequest() => new S3Request(HttpMethod.Get, Bucket).With("uploads", "");

    private static async Task<int> CountAsync(AgedNode node)
    {
        int count = 0;
        string? after = null;
        do
        {
            XElement page = XElement.Parse(await node.ReadAsync(ListRequest().With("key-marker", after)));
            XNamespace names = page.Name.Namespace;
            count += page.Elements(names + "Upload").Count();
            after = (bool)page.Element(names + "IsTruncated")! ? (string?)page.Element(names + "NextKeyMarker") : null;
        }
        while (after is not null);

        return count;
    }

    private static async Task FillAsync(AgedStore store)
    {
        await using AgedNode node = await store.StartAsync();
        await node.S3.CreateBucketAsync(Bucket, default);
        await node.MeasureAsync("fill", () => AbandonAsync(node, "old", store.Size));
        await node.StopAsync();
    }

    private static Task AbandonAsync(AgedNode node, string prefix, int count) =>
        AgedNode.RepeatAsync(count, async index =>
        {
            S3Upload upload = await node.S3.CreateUploadAsync(Bucket, $"{prefix}/{index:D6}", default);
            await node.S3.UploadPartAsync(upload, 1, AgedNode.Content, default);
        });
}
