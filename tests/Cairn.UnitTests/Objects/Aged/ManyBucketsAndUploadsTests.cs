using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Multipart;
using Cairn.Objects.Usage;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Aged;

/// <remarks>The tests count the calls to the drives and the rows that those calls ask for.</remarks>
public sealed class ManyBucketsAndUploadsTests
{
    private const int Count = 100;

    [Fact]
    public void A_start_does_not_ask_the_drives_about_each_abandoned_upload() => Run(async store =>
    {
        for (int index = 0; index < Count; index++)
        {
            await store.PutPartAsync($"{index}", await store.CreateUploadAsync($"{index}"), 1, [1]);
        }

        // A listing reads each register whose commit is still on its way.
        await store.SettleAsync();
        await store.ReopenAsync();
        await store.DelayAsync(TimeSpan.FromSeconds(20));

        Assert.InRange(store.Drives.Sum(drive => drive.CallsOf("List") + drive.CallsOf("Read")), 1, Count);
        Assert.Equal(Count, store.CountRegisters(RegisterSpace.Parts));
    });

    [Fact]
    public void A_listing_of_uploads_does_not_read_a_page_for_each_common_prefix() => Run(async store =>
    {
        for (int index = 0; index < Count; index++)
        {
            await store.CreateUploadAsync($"{index % 4}/{index}");
        }

        List<int> limits = WatchListings(store, RegisterSpace.Uploads);
        UploadQuery query = new() { Bucket = StoreFixture.Bucket, Delimiter = "/", Limit = 20 };
        UploadPage page = (await store.Store.ListUploadsAsync(query, default)).Demand();

        Assert.Equal(["0/", "1/", "2/", "3/"], page.CommonPrefixes);
        Assert.True(limits[^1] < query.Limit);
    });

    [Fact]
    public void The_sizes_of_some_buckets_do_not_cost_the_summaries_of_all() => Run(async store =>
    {
        List<BucketDescription> buckets = [];
        for (int index = 0; index < Count; index++)
        {
            buckets.Add((await store.Store.CreateBucketAsync($"bucket{index}", default)).Demand());
            await store.Store.PutAsync(new() { Bucket = $"bucket{index}", Key = "key" }, new TestBody(new byte[index]), default);
        }

        Assert.Null(await store.Store.Usage.KeepAsync(default));
        await store.DelayAsync(TimeSpan.FromMinutes(3));
        foreach (int wanted in (int[])[1, 2, 3, 5, Count])
        {
            BucketUsage[] usages = (await store.Store.Usage.ReadAsync(buckets[^wanted..], default)).Demand();

            // Only a summary has a history of sizes.
            Assert.All(usages, usage => Assert.NotEmpty(usage.Sizes));
            Assert.Equal(Enumerable.Range(Count - wanted, wanted), usages.Select(usage => (int)usage.Totals!.Value.Bytes));
        }

        List<int> limits = WatchListings(store, RegisterSpace.Documents);
        await store.Store.Usage.ReadAsync(buckets[..2], default);
        Assert.InRange(limits.Max(), 1, Count / 2);
    });

    private static void Run(Func<StoreFixture, Task> scenario) => StoreFixture.RunSeed(scenario, seed: 1, arePeers: true);

    private static List<int> WatchListings(StoreFixture store, RegisterSpace space)
    {
        List<int> limits = [];
        foreach (FaultyDrive drive in store.Drives)
        {
            drive.RefuseList = request =>
            {
                if (request.Space == space)
                {
                    limits.Add(request.Limit);
                }

                return DriveFault.None;
            };
        }

        return limits;
    }
}
