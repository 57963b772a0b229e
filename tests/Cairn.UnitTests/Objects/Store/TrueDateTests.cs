using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Locks;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Xunit;

namespace Cairn.UnitTests.Objects.Store;

/// <summary>The clock was a year ahead and is right again. Ballots stay ahead, but dates do not.</summary>
public sealed class TrueDateTests
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    [Theory]
    [InlineData(BucketVersioning.Off)]
    [InlineData(BucketVersioning.Enabled)]
    public void Every_kind_of_write_gets_the_true_date(BucketVersioning versioning) => StoreFixture.Run(async store =>
    {
        await store.SetVersioningAsync(versioning);
        await WriteAheadAsync(store);
        PutReceipt put = await store.PutAsync("key", "new");
        AssertIsNow(store, put.LastModified);
        Assert.Equal("new", await store.ReadTextAsync("key"));

        store.SkipTime(TimeSpan.FromHours(1));
        Assert.True((await store.Store.SetTagsAsync(StoreFixture.Bucket, "key", null, [new("a", "b")], null, default)).IsOk);
        ObjectDescription tagged = await store.DescribeAsync("key");
        Assert.Equal(put.LastModified, tagged.LastModified);
        AssertIsNow(store, tagged.Written);
        WriteCondition unchanged = new(false, null) { IfLastModified = put.LastModified };
        AssertIsNow(store, (await store.PutAsync("key", "conditional", unchanged)).LastModified);

        string upload = await store.CreateUploadAsync("parts");
        AssertIsNow(store, (await store.Store.GetUploadAsync(StoreFixture.Bucket, "parts", upload, default)).Demand().Initiated);
        CompletedPart part = await store.PutPartAsync("parts", upload, 1, StoreFixture.Bytes(200));
        store.SkipTime(TimeSpan.FromHours(1));
        AssertIsNow(store, (await store.CompleteAsync("parts", upload, part)).Demand().LastModified);
        AssertIsNow(store, (await store.Store.CreateBucketAsync("other", default)).Demand().Created);
        Document note = (await store.Store.Documents.CreateAsync("note", new byte[1], default)).Document!;
        AssertIsNow(store, note.Created);
        AssertIsNow(store, note.Changed);
    });

    [Fact]
    public void A_default_retention_counts_from_the_true_date() => StoreFixture.Run(async store =>
    {
        await store.SetVersioningAsync(BucketVersioning.Enabled);
        BucketLock daily = new(new DefaultRetention(RetentionMode.Compliance, 1, 0));
        Assert.True((await store.Store.SetLockAsync(StoreFixture.Bucket, daily, default)).IsOk);
        await WriteAheadAsync(store);
        await store.PutAsync("key");
        AssertIsNow(store, (await store.DescribeAsync("key")).Retention!.Until.AddDays(-1));
    });

    private static async Task WriteAheadAsync(StoreFixture store)
    {
        store.SkipTime(Year);
        await store.PutAsync("key", "ahead");
        store.SkipTime(-Year);
    }

    private static void AssertIsNow(StoreFixture store, DateTimeOffset date) =>
        Assert.InRange(store.Environment.Time.GetUtcNow() - date, TimeSpan.Zero, TimeSpan.FromSeconds(5));
}
