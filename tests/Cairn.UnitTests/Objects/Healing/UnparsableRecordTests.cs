using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Healing;
using Cairn.Objects.Multipart;
using Cairn.Objects.Store;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

/// <summary>An unparsable record of a bucket, an upload or a part costs only itself.</summary>
public sealed class UnparsableRecordTests
{
    private const string Bucket = StoreFixture.Bucket;

    private static readonly RegisterKey BucketKey = RegisterNames.OfBucket(Bucket);

    [Fact]
    public void Bucket_is_listed_and_named_but_not_given_up() => Run(async (store, _) =>
    {
        (await store.Store.CreateBucketAsync("other", default)).Demand();
        await store.SettleAsync();
        await RecordDamage.SetFormatAsync(store.Drives, BucketKey);

        BucketPage page = (await store.Store.ListBucketsAsync("", "", 10, default)).Demand();

        Assert.Equal([Bucket, "other"], page.Buckets.Select(bucket => bucket.Name));
        await store.SettleAsync();
        Assert.NotNull(await GiveUpAsync(store.Store));
    });

    [Fact]
    public void Objects_of_the_bucket_are_moved_and_reencoded() => ChangingStore.Run(3, 5, async store =>
    {
        await store.PutAsync("key", 20_000);
        await store.Disks.SettleAsync();
        await RecordDamage.SetFormatAsync(store.Drives[..3], BucketKey);

        await store.DrainAsync(0);
        await store.FinishAsync();
        await store.WidenAsync(4);
        await store.FinishAsync();

        await RecordDamage.SetFormatAsync(store.Drives[1..], BucketKey, 1);
        await store.AssertReadableAsync(0, 1, 2);
    });

    [Fact]
    public void Move_waits_for_a_bucket_without_an_ID_until_it_is_given_up() => ChangingStore.Run(3, 4, async store =>
    {
        await store.Disks.SettleAsync();
        await RecordDamage.CopyAsync(store.Drives[..3], BucketKey, BucketKey, _ => [1]);
        await store.DrainAsync(0);
        await store.Disks.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.True(store.Layout.IsChanging);

        Assert.Null(await GiveUpAsync(store.Store));

        await store.FinishAsync();
    });

    [Fact]
    public void Upload_is_listed_and_can_be_given_up() => Run(async (store, bucket) =>
    {
        string id = await store.CreateUploadAsync("bad");
        await store.CreateUploadAsync("good");
        await store.SettleAsync();
        await RecordDamage.SetFormatAsync(store.Drives, RegisterNames.OfUpload(bucket, "bad", id));

        Assert.Equal(["bad", "good"], await ListAsync());
        await store.SettleAsync();
        Assert.Null(await GiveUpAsync(store.Store));
        Assert.Equal(["good"], await ListAsync());

        async Task<IEnumerable<string>> ListAsync() =>
            (await store.Store.ListUploadsAsync(new UploadQuery { Bucket = Bucket }, default)).Demand()
            .Uploads.Select(upload => upload.Key);
    });

    [Fact]
    public void Part_is_listed_but_must_be_uploaded_again() => Run(async (store, bucket) =>
    {
        string id = await store.CreateUploadAsync("key");
        byte[] bytes = StoreFixture.Bytes(1000);
        await store.PutPartAsync("key", id, 1, bytes);
        await store.PutPartAsync("key", id, 2, bytes);
        await store.SettleAsync();
        await RecordDamage.SetFormatAsync(store.Drives, RegisterNames.OfPart(bucket, "key", id, 1));

        PartPage page = (await store.Store.ListPartsAsync(Bucket, "key", id, 0, 10, default)).Demand();

        Assert.Equal([0L, 1000L], page.Parts.Select(part => part.Size));
        CompletedPart listed = new(1, page.Parts[0].ETag, null);
        Assert.Equal(ObjectError.InvalidPart, (await store.CompleteAsync("key", id, listed)).Error);
        (await store.CompleteAsync("key", id, await store.PutPartAsync("key", id, 1, bytes))).Demand();
        Assert.Equal(bytes, await store.ReadAsync("key"));
    });

    private static async Task<string?> GiveUpAsync(ObjectStore store)
    {
        LostVersion lost = Assert.Single((await store.Lost.ListAsync(null, 10, default)).Versions);
        Assert.Equal((LossKind.Unparsable, null), (lost.Kind, lost.Remedy));
        return await store.Lost.GiveUpAsync(lost.Id, isForced: true, default);
    }

    private static void Run(Func<StoreFixture, BucketId, Task> test) => StoreFixture.Run(
        async store => await test(store, (await store.Store.GetBucketAsync(Bucket, default)).Demand().Id), seeds: 1);
}
