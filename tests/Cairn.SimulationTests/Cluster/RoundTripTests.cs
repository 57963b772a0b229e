using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;
using static Cairn.SimulationTests.Cluster.LinkedCluster;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Each kind of request has a budget of round trips between the nodes, at 2+2 and at 12+4.</summary>
/// <remarks>The drives of the simulator need far less than one of these round trips, so the counts are exact.</remarks>
[Trait("suite", "gate")]
public sealed class RoundTripTests
{
    private const int InlineBytes = SimStore.InlineShardLimit;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(400);

    private static readonly LinkQuality Distant = new() { Delay = RoundTrip / 2, ShardBytesInFlight = long.MaxValue };

    private readonly List<string> _excesses = [];

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Small_and_medium_requests_keep_their_budgets(int drivesPerNode) => Measure(drivesPerNode, async cluster =>
    {
        Content small = null!, medium = null!, large = null!;
        await CountAsync(cluster, "Small PUT", 1, async () => small = await cluster.PutAsync("small", InlineBytes));
        await CountAsync(cluster, "Small GET", 1, () => cluster.GetAsync("small", small));
        await CountAsync(cluster, "PUT 256 KiB", 2, async () => medium = await cluster.PutAsync("medium", 256 * KiB));
        await CountAsync(cluster, "GET 256 KiB", 2, () => cluster.GetAsync("medium", medium));
        await CountAsync(cluster, "PUT 1 MiB", 2, async () => large = await cluster.PutAsync("large", MiB));
        await CountAsync(cluster, "GET 1 MiB", 2, () => cluster.GetAsync("large", large));
        await CountAsync(cluster, "Range across two stripes", 2, () => cluster.GetAsync("large", large, 740 * KiB, 64 * KiB));
        await CountAsync(cluster, "Conditional PUT", 2, () => cluster.PutAsync("new", InlineBytes, new(MustNotExist: true, null)));
        await CountAsync(cluster, "Small copy", 2, () => CopyAsync(cluster, "small"));
        await CountAsync(cluster, "HEAD", 1, () => cluster.CallAsync(store => store.DescribeAsync(Bucket, "large", null, default)));
        await CountAsync(cluster, "Listing", 1, () => cluster.CallAsync(store => store.ListAsync(new() { Bucket = Bucket }, default)));
        await CountAsync(cluster, "DELETE", 1, () => DeleteAsync(cluster, ["large"]));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Large_transfers_keep_their_budgets(int drivesPerNode) => Measure(drivesPerNode, async cluster =>
    {
        Content large = null!;
        await CountAsync(cluster, "PUT 64 MiB", 7, async () => large = await cluster.PutAsync("large", 64 * MiB));
        await CountAsync(cluster, "GET 64 MiB", 6, () => cluster.GetAsync("large", large));
        await CountAsync(cluster, "Range of 1 MiB", 2, () => cluster.GetAsync("large", large, 5_000_000, MiB));
        await DeleteAsync(cluster, ["large"]);
        (string id, Content[] parts) = await cluster.UploadAsync("parts", 7, 8 * MiB);
        await CountAsync(cluster, "Part of 8 MiB", 6, async () => parts = [.. parts, await cluster.PutPartAsync("parts", id, 8, 8 * MiB)]);
        large = await cluster.CompleteAsync("parts", id, parts);
        await CountAsync(cluster, "GET 64 MiB in 8 parts", 6, () => cluster.GetAsync("parts", large));
        await CountAsync(cluster, "Range across two parts", 2, () => cluster.GetAsync("parts", large, (8 * MiB) - KiB, 64 * KiB));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Uploads_and_batches_keep_their_budgets(int drivesPerNode) => Measure(drivesPerNode, async cluster =>
    {
        (string id, Content[] parts) = await cluster.UploadAsync("completed", 100, 100);
        await CountAsync(cluster, "Complete 100 parts", 7, () => cluster.CompleteAsync("completed", id, parts));
        (id, _) = await cluster.UploadAsync("aborted", 200, 100);
        await CountAsync(cluster, "Abort", 3, async () =>
            Assert.Equal(ObjectError.None, await cluster.CallAsync(store => store.AbortUploadAsync(Bucket, "aborted", id, default))));
        await CountAsync(cluster, "Delete 1,000 keys", 5, () => DeleteAsync(cluster, [.. Enumerable.Range(0, 1000).Select(n => $"{n}")]));
    });

    [Fact]
    public void A_client_that_polls_a_lock_writes_to_the_drives_only_once() => Run(drivesPerNode: 1, seed: 1, async cluster =>
    {
        Content content = await cluster.PutAsync("lock", InlineBytes);
        PutRequest request = new() { Bucket = Bucket, Key = "lock", Condition = new(MustNotExist: true, null) };
        Assert.Equal(ObjectError.PreconditionFailed, await cluster.TryPutAsync(request, content));
        await cluster.World.DelayAsync(TimeSpan.FromMinutes(2));
        long writes = cluster.Cluster.Disks.Sum(disk => disk.WriteCount);
        Assert.Equal(ObjectError.PreconditionFailed, await cluster.TryPutAsync(request, content));
        Assert.Equal(writes, cluster.Cluster.Disks.Sum(disk => disk.WriteCount));
    });

    [Fact]
    public void The_parts_of_ended_uploads_are_dropped_even_if_many_end_at_once() => Run(drivesPerNode: 1, seed: 1, async cluster =>
    {
        (string Id, Content[])[] uploads = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => cluster.UploadAsync("key", 3, 4 * KiB)));
        Assert.Equal(12 * 3 * 4, CountShardFiles());
        await Task.WhenAll(uploads.Select(upload => cluster.CallAsync(store => store.AbortUploadAsync(Bucket, "key", upload.Id, default))));
        Assert.True(await cluster.Cluster.TryAwaitAsync(() => CountShardFiles() == 0, MaxWait));

        int CountShardFiles() => cluster.Cluster.Disks.SelectMany(disk => disk.Names.Files())
            .Count(file => file.Path.StartsWith("shards/", StringComparison.Ordinal));
    });

    [Fact]
    public void A_range_costs_the_network_no_more_than_the_record_of_its_parts() => Run(drivesPerNode: 1, seed: 1, async cluster =>
    {
        const int Parts = 300;
        (string id, Content[] parts) = await cluster.UploadAsync("key", Parts, 2 * KiB);
        Content whole = await cluster.CompleteAsync("key", id, parts);
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(30));

        // This range is too long to be read in one step, so its parts are held.
        long head = await CountBytesAsync(() => cluster.CallAsync(store => store.DescribeAsync(Bucket, "key", null, default)));
        long range = await CountBytesAsync(() => cluster.GetAsync("key", whole, 200 * KiB, 20 * KiB));
        Assert.InRange(range, 20 * KiB / 2, head + (30 * KiB));

        async Task<long> CountBytesAsync(Func<Task> request)
        {
            long before = cluster.Cluster.Network.DeliveredBytes;
            await request();
            await cluster.World.DelayAsync(TimeSpan.FromMilliseconds(10));
            return cluster.Cluster.Network.DeliveredBytes - before;
        }
    });

    private static Task<bool> DeleteAsync(LinkedCluster cluster, string[] keys) => cluster.Client.CallAsync(async store =>
    {
        await store.Batches.RunAsync(keys, async key => (await store.DeleteAsync(Bucket, key, null, null, default)).Demand(), default);
        return true;
    });

    private static Task<PutReceipt> CopyAsync(LinkedCluster cluster, string key) => cluster.Client.CallAsync(async store =>
    {
        await using ObjectReader source = (await store.OpenAsync(Bucket, key, version: null, ReadRange.Nothing, default)).Demand();
        PutRequest destination = new() { Bucket = Bucket, Key = "copy" };
        CopyRequest request = new() { SourceBucket = Bucket, SourceKey = key, FoundSource = source, Destination = destination };
        return (await store.CopyAsync(request, default)).Demand();
    });

    private void Measure(int drivesPerNode, Func<LinkedCluster, Task> requests) => Run(drivesPerNode, seed: 1, async cluster =>
    {
        cluster.HurryDisks();
        await requests(cluster);
        Assert.True(_excesses.Count == 0, string.Join('\n', _excesses));
        Assert.Empty(cluster.Quarantines);
    });

    private async Task CountAsync(LinkedCluster cluster, string name, int budget, Func<Task> request)
    {
        // The earlier requests end their background work, the links are measured, and the node learns of the bucket again.
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(5));
        cluster.Cluster.Network.Faults.Quality = Distant;
        await cluster.World.DelayAsync(TimeSpan.FromSeconds(3));
        await cluster.CallAsync(store => store.DescribeAsync(Bucket, "absent", null, default));
        double trips = await cluster.TimeAsync(request) / RoundTrip;
        if (trips >= budget + 0.1)
        {
            _excesses.Add($"{name} takes {trips:F1} round trips instead of {budget}.");
        }

        cluster.Cluster.Network.Faults.Quality = LinkQuality.Lan;
    }
}
