using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Aged;

/// <summary>One key with many versions.</summary>
internal static class VersionShape
{
    private const string Bucket = AgedNode.Bucket;
    private const string Key = "busy";
    private const string Drive = "drive4";
    private const int Requests = 500;

    public static async Task MeasureRequestsAsync(AgedStore store)
    {
        await store.RestoreAsync("versions", FillAsync);
        await using AgedNode node = await store.StartAsync();
        List<S3ListedVersion> versions = [];
        await node.MeasureAsync("list all versions", async () =>
            versions = await node.S3.ListVersionsAsync(Bucket, "", 1000, default).ToListAsync());
        AgedNode.Expect("versions", store.Size, versions.Count);
        await node.MeasureAsync($"{Requests} GETs", () => AgedNode.RepeatAsync(Requests, async index =>
        {
            string? id = index % 2 == 0 ? null : versions[^index].Id;
            await node.ReadAsync(new S3Request(HttpMethod.Get, Bucket, Key).With("versionId", id));
        }));
        await node.MeasureAsync($"{Requests} object listings", () =>
            AgedNode.RepeatAsync(Requests, _ => node.S3.ListObjectsAsync(Bucket, new S3ListQuery(), default)));
        await node.MeasureAsync("delete a fifth, newest first", async () =>
        {
            foreach (S3ListedVersion version in versions.Take(store.Size / 5))
            {
                await node.ReadAsync(new S3Request(HttpMethod.Delete, Bucket, Key).With("versionId", version.Id));
            }
        });
        await node.MeasureAsync($"{Requests} PUTs", () => PutAsync(node, Requests));
    }

    public static async Task MeasureExpiryAsync(AgedStore store)
    {
        await store.RestoreAsync("versions", FillAsync);
        await using AgedNode node = await store.StartAsync(AgedNode.ShortDays);
        await node.PutLifecycleAsync(
            "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>");
        await node.MeasureAsync("lifecycle", () => AgedNode.WaitUntilAsync(async () =>
            await node.S3.ListVersionsAsync(Bucket, "", 2, default).Take(2).CountAsync() == 1));
    }

    public static async Task MeasureRebuildAsync(AgedStore store)
    {
        await store.RestoreAsync("versions", FillAsync);
        Directory.Delete(store.PathOf(Drive), recursive: true);
        Directory.CreateDirectory(store.PathOf(Drive));
        await using AgedNode node = await store.StartAsync();
        await node.MeasureFromStartAsync("start and rebuild a drive", () => WaitForHealingAsync(node));
    }

    public static async Task MeasureCatchUpAsync(AgedStore store)
    {
        await store.RestoreAsync("missed", FillWithoutDriveAsync);
        await using AgedNode node = await store.StartAsync();
        await node.MeasureFromStartAsync("start and heal a drive that was offline", () => WaitForHealingAsync(node));
    }

    // A rebuilt drive waits for a fixed time before it votes. That wait is not work, so it is not measured.
    private static Task WaitForHealingAsync(AgedNode node) => AgedNode.WaitUntilAsync(async () =>
    {
        ClusterStatus status = await node.Admin.GetClusterAsync(default);
        return status.IsWhole || status.Nodes[0].Drives.Any(
            drive => drive.HealWaitsFor?.StartsWith("operations", StringComparison.Ordinal) == true);
    });

    private static async Task FillAsync(AgedStore store)
    {
        await using AgedNode node = await store.StartAsync();
        await node.CreateVersionedBucketAsync();
        await node.MeasureAsync("fill", () => PutAsync(node, store.Size));
        await node.StopAsync();
    }

    private static async Task FillWithoutDriveAsync(AgedStore store)
    {
        await using (AgedNode first = await store.StartAsync())
        {
            await first.StopAsync();
        }

        // The node can neither open nor format a drive whose path is a file.
        string drive = store.PathOf(Drive);
        Directory.Move(drive, store.PathOf("offline"));
        await File.WriteAllTextAsync(drive, "");
        await FillAsync(store);
        File.Delete(drive);
        Directory.Move(store.PathOf("offline"), drive);
    }

    private static Task PutAsync(AgedNode node, int count) =>
        AgedNode.RepeatAsync(count, _ => node.S3.PutObjectAsync(Bucket, Key, AgedNode.Content, default));
}
