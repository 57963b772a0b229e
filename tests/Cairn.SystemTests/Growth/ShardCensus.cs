using System.Text.Json.Nodes;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Growth;

/// <summary>Checks the drives themselves for where the shards are and how much space they take.</summary>
internal static class ShardCensus
{
    // The store keeps a few documents of its own, and encryption and padding add to each piece.
    private const long SlackBytes = 512 << 10;

    /// <summary>Lists the data IDs that have a shard file, each with the nodes of its files.</summary>
    public static ILookup<string, int> ListFiles(IEnumerable<ProcessNode> nodes) => nodes
        .SelectMany((node, index) => node.DriveFolders
            .Select(drive => Path.Combine(drive, "shards"))
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
            .Select(file => (Id: Path.GetFileName(file), Node: index)))
        .ToLookup(file => file.Id, file => file.Node);

    /// <summary>Checks that every piece that is stored in files has exactly one shard on each stopped node.</summary>
    public static void AssertOneShardOnEach(IReadOnlyList<ProcessNode> nodes)
    {
        ILookup<string, int> files = ListFiles(nodes);
        Assert.NotEmpty(files);
        Assert.Empty(files
            .Where(holders => !holders.SequenceEqual(Enumerable.Range(0, nodes.Count)))
            .Select(holders => $"{holders.Key} is on the nodes {string.Join(", ", holders)}"));
    }

    /// <summary>Waits until none of the given data IDs has a file.</summary>
    public static Task ExpectGoneAsync(IReadOnlyList<ProcessNode> nodes, ILookup<string, int> old)
    {
        Assert.NotEmpty(old);
        return Eventually.HoldsAsync(
            () => !ListFiles(nodes).Any(file => old.Contains(file.Key)), "the shards of the old code are deleted");
    }

    /// <summary>Returns the total size of all versions in all buckets.</summary>
    public static async Task<long> MeasureObjectsAsync(ProcessNode node)
    {
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        long sizeBytes = 0;
        foreach (S3Bucket bucket in (await client.ListBucketsAsync()).Buckets)
        {
            ListVersionsRequest request = new() { BucketName = bucket.BucketName };
            await foreach (S3ObjectVersion version in client.Paginators.ListVersions(request).Versions)
            {
                sizeBytes += version.Size ?? 0;
            }
        }

        return sizeBytes;
    }

    /// <summary>Inspects a stopped node. Its drives must be intact, and hold the given bytes of shards.</summary>
    public static async Task AssertHoldsAsync(ProcessNode node, long shareBytes)
    {
        ProgramResult result = (await node.InspectAsync("--json")).EnsureSuccess();
        long heldBytes = JsonNode.Parse(result.Output)!.AsArray()
            .Select(drive => drive!["report"]!)
            .Sum(report => (long)report["shardBytes"]! + (long)report["inlineBytes"]!);
        Assert.InRange(heldBytes, shareBytes - SlackBytes, shareBytes + SlackBytes);
    }
}
