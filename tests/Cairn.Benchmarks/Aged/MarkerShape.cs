using Cairn.Client.S3;

namespace Cairn.Benchmarks.Aged;

/// <summary>Delete markers in front of ten live keys.</summary>
/// <remarks>
/// The keys are deleted/NUMBER-data. With the delimiter "/" all markers share one common prefix, and with "-" each
/// has its own.
/// </remarks>
internal static class MarkerShape
{
    private const string Bucket = AgedNode.Bucket;
    private const int LiveKeys = 10;
    private const int BatchKeys = 1000;

    public static async Task MeasureAsync(AgedStore store)
    {
        await store.RestoreAsync("markers", FillAsync);
        await using AgedNode node = await store.StartAsync();
        (string Name, string? Delimiter)[] listings =
            [("first listing", null), ("no delimiter", null), ("one prefix", "/"), ("a prefix for each marker", "-")];
        foreach ((string name, string? delimiter) in listings)
        {
            await node.MeasureAsync(name, () => ListAsync(node, delimiter));
        }
    }

    private static async Task ListAsync(AgedNode node, string? delimiter)
    {
        S3ListQuery query = new() { Delimiter = delimiter };
        int entries = 0;
        do
        {
            S3ObjectPage page = await node.S3.ListObjectsAsync(Bucket, query, default);
            entries += page.Objects.Count + page.CommonPrefixes.Count;
            query = query with { ContinuationToken = page.ContinuationToken };
        }
        while (query.ContinuationToken is not null);

        AgedNode.Expect("keys and prefixes", LiveKeys, entries);
    }

    private static async Task FillAsync(AgedStore store)
    {
        await using AgedNode node = await store.StartAsync();
        await node.CreateVersionedBucketAsync();
        await node.MeasureAsync("fill", async () =>
        {
            foreach (int[] batch in Enumerable.Range(0, store.Size).Chunk(BatchKeys))
            {
                string[] keys = [.. batch.Select(index => $"deleted/{index:D7}-data")];
                AgedNode.Expect("failed deletes", 0, (await node.S3.DeleteObjectsAsync(Bucket, keys, default)).Count);
            }
        });
        await AgedNode.RepeatAsync(
            LiveKeys, index => node.S3.PutObjectAsync(Bucket, $"live{index}", AgedNode.Content, default));
        await node.StopAsync();
    }
}
