using System.Text;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Listing;
using Cairn.Objects.Records;
using Cairn.Objects.Usage;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Usage;

/// <summary>Method: figures are compared with the sum of a listing, with ranges of a few entries.</summary>
public sealed class UsageTests
{
    private static readonly TimeSpan CountTime = TimeSpan.FromSeconds(90);

    [Fact]
    public void Every_prefix_has_what_a_listing_adds_up_to() => Run(async store =>
    {
        store.Store.Usage.SmallestRange = store.OtherStore.Usage.SmallestRange = 3;
        Random random = new(7);
        string[] folders = ["a/", "a/b/", "é/", "\uFF5E/", "\U0001F600/"];
        BucketDescription bucket = (await store.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!;
        foreach (BucketVersioning versioning in (BucketVersioning[])[BucketVersioning.Enabled, BucketVersioning.Suspended, default])
        {
            for (int step = 0; step < 80; step++)
            {
                string key = folders[random.Next(folders.Length)] + random.Next(12);
                await (random.Next(4) == 0 ? store.DeleteAsync(key) : (Task)store.PutAsync(key, new string('x', random.Next(50))));
            }

            Assert.Null(await store.Store.Usage.KeepAsync(default));
            await store.DelayAsync(CountTime);
            foreach (string prefix in (string[])["", "a", "a/1", "none", .. folders])
            {
                PrefixUsage usage = (await store.Store.Usage.MeasureAsync(bucket.Id, prefix, default)).Value!;
                Assert.Equal((await ListAsync(store, prefix), true), (usage.Totals, usage.IsComplete));
                Assert.Equal(usage.Totals.Bytes, usage.RecentBytes);
                Assert.All(usage.Outline, place => Assert.StartsWith(prefix, place.Key, StringComparison.Ordinal));
            }

            Assert.Equal(await ListAsync(store, ""), Assert.Single((await store.Store.Usage.FindAllAsync(default))!).Totals);
            await (versioning == default ? Task.CompletedTask : store.SetVersioningAsync(versioning));
        }
    });

    [Fact]
    public void A_change_has_only_its_range_counted_and_an_idle_store_none() => Run(async store =>
    {
        store.Store.Usage.SmallestRange = store.OtherStore.Usage.SmallestRange = 4;
        BucketId bucket = (await store.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!.Id;
        for (int number = 10; number < 50; number++)
        {
            await store.PutAsync($"key{number}");
        }

        await store.SettleAsync();
        await store.Store.Usage.KeepAsync(default);
        await store.DelayAsync(CountTime);
        RangeTable before = (await store.Store.Usage.FindTableAsync(bucket, default)).Value!;
        await store.PutAsync("key30", "longer than before");
        await store.DelayAsync(CountTime);
        RangeTable after = (await store.Store.Usage.FindTableAsync(bucket, default)).Value!;
        await store.DelayAsync(CountTime);
        Assert.Equal(10, after.Ranges.Count);
        Assert.Equal(after.Generation, (await store.Store.Usage.FindTableAsync(bucket, default)).Value!.Generation);
        Assert.Single(after.Ranges.Zip(before.Ranges), pair => pair.First.Counted != pair.Second.Counted);
    });

    [Fact]
    public void Reading_counts_a_key_with_pages_of_versions_and_writes_nothing() => Run(async store =>
    {
        await store.SetVersioningAsync(BucketVersioning.Enabled);
        for (int number = 0; number < 520; number++)
        {
            await store.PutAsync("key", "ab");
        }

        BucketDescription bucket = (await store.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!;
        Assert.Equal(new UsageTotals(1040, 2, 1, 520, 0), (await store.Store.Usage.ReadAsync([bucket], default)).Value![0].Totals);
        Assert.Null(await store.Store.Usage.FindAllAsync(default));
        Assert.Empty((await store.Store.Documents.ListAsync("", "", 10, default)).Value!.Documents);
    });

    [Fact]
    public void Changes_while_the_counting_was_ended_are_found() => Run(async store =>
    {
        await store.Store.CreateBucketAsync("gone", default);
        await store.Store.Usage.KeepAsync(default);
        await store.DelayAsync(CountTime);
        await store.Store.Changes.EndAsync(UsageCatalog.Follower, default);
        await store.PutAsync("unseen");
        await store.Store.DeleteBucketAsync("gone", default);
        await store.SettleAsync();
        await store.Store.Usage.KeepAsync(default);
        await store.DelayAsync(CountTime);
        Assert.Equal(4, Assert.Single((await store.Store.Usage.FindAllAsync(default))!).Totals?.Bytes);
        Assert.Equal(2, (await store.Store.Documents.ListAsync("usage/", "", 10, default)).Value!.Documents.Count);
    });

    [Fact]
    public void A_quota_counts_each_write_once_and_a_delete_makes_room() => Run(async store =>
    {
        await store.PutAsync("old", new string('x', 20));
        await store.Store.Usage.KeepAsync(default);
        await store.DelayAsync(CountTime);
        ObjectError[] racing = await Task.WhenAll(Enumerable.Range(0, 6).Select(number => PutAsync($"key{number}", 30)));
        Assert.Equal([0, 0, .. Enumerable.Repeat(ObjectError.QuotaExceeded, 4)], racing.Order().ToArray());
        Assert.Equal(ObjectError.QuotaExceeded, await PutAsync("more", 21));
        await store.DelayAsync(CountTime);
        Assert.Equal(ObjectError.None, await PutAsync("last", 20));
        await store.DeleteAsync("old");
        await store.DelayAsync(CountTime);
        Assert.Equal((ObjectError.QuotaExceeded, ObjectError.None), (await PutAsync("new", 21), await PutAsync("new", 20)));

        async Task<ObjectError> PutAsync(string key, int size) =>
            (await store.Store.PutAsync(StoreFixture.Request(key) with { Quota = new(100, 0, 0) }, new TestBody(new byte[size]), default))
                .Error;
    });

    [Fact]
    public void History_carries_a_size_over_quiet_days_and_forgets_old_ones()
    {
        UsageSummary summary = UsageSummary.Of(TableOf(9), UsageSummary.Of(TableOf(5), null, today: 100), today: 103);
        Assert.Equal([5, 5, 5, 5, 9, 9], summary.ComputeSizes(today: 104, createdDay: 1));
        Assert.Equal([0, 5, 5, 5, 9], summary.ComputeSizes(today: 103, createdDay: 100));
        summary = Enumerable.Range(104, 97).Aggregate(summary, (former, day) => UsageSummary.Of(TableOf(day), former, day));
        Assert.Equal(Enumerable.Range(170, 31).Select(day => (long)day), summary.ComputeSizes(today: 200, createdDay: 1));
    }

    [Fact]
    public void A_table_with_the_longest_keys_fits_its_document()
    {
        KeyRange range = TableOf(7).Ranges[0];
        RangeTable table = new(
            1, 1, [], [range, .. Enumerable.Range(0, 2000).Select(n => range with { From = Encoding.UTF8.GetBytes($"{n:D1024}") })]);
        RangeTable compact = table.Compact(1);
        Assert.InRange(UsageCodec.Encode(compact).Length, RangeTable.MostBytes / 4, RangeTable.MostBytes);
        Assert.Equal(table.Totals, compact.Totals);
    }

    [Fact]
    public void A_damaged_table_is_refused_as_malformed()
    {
        byte[] whole = UsageCodec.Encode(TableOf(300));
        Assert.Equal("010102000100AC02000001000103040000000000000005000000000000000600", Convert.ToHexString(whole));
        Random random = new(1);
        for (int round = 0; round < 2000; round++)
        {
            byte[] damaged = whole[..random.Next(1, whole.Length + 1)];
            damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            Assert.True(Record.Exception(() => UsageCodec.DecodeTable(damaged)) is null or RecordFormatException);
            Assert.True(Record.Exception(() => UsageCodec.DecodeSummary(damaged)) is null or RecordFormatException);
        }
    }

    // Both coordinators of the fixture take themselves for the first node, so two workers count at once.
    private static void Run(Func<StoreFixture, Task> scenario) => StoreFixture.RunSeed(scenario, seed: 1, arePeers: true);

    private static RangeTable TableOf(long bytes) =>
        new(1, 2, [], [new KeyRange([], new UsageTotals { Bytes = bytes, Versions = 1 }, [new(3, 4)], new Ballot(5, 6), IsStale: false)]);

    private static async Task<UsageTotals> ListAsync(StoreFixture store, string prefix)
    {
        IReadOnlyList<ObjectDescription> all = (await store.Store.ListVersionsAsync(
            new VersionQuery { Bucket = StoreFixture.Bucket, Prefix = prefix }, default)).Value!.Versions;
        ObjectDescription[] current = [.. all.Where(version => version is { IsLatest: true, IsDeleteMarker: false })];
        int markers = all.Count(version => version.IsDeleteMarker);
        return new UsageTotals(all.Sum(one => one.Size), current.Sum(one => one.Size), current.Length, all.Count - markers, markers);
    }
}
