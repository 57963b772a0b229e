using System.Text;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Locks;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Commit;
using Microsoft.Extensions.Logging.Abstractions;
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
        AssertIsNow(
            store, (await store.Store.GetUploadAsync(StoreFixture.Bucket, "parts", upload, default)).Demand().Description.Initiated);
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

    [Theory]
    [InlineData(BucketVersioning.Off, false)]
    [InlineData(BucketVersioning.Off, true)]
    [InlineData(BucketVersioning.Enabled, false)]
    [InlineData(BucketVersioning.Enabled, true)]
    public void The_latest_date_wins_between_local_versions_and_those_of_another_store(BucketVersioning versioning, bool hasParts) =>
        StoreFixture.Run(async store =>
        {
            await store.SetVersioningAsync(versioning);
            await WriteAheadAsync(store);
            SimRandom random = SimRandom.Named(store.World.Seed, "steps");
            string expected = "local";
            DateTimeOffset latest = (await store.PutAsync("key", expected)).LastModified;
            for (int step = 1; step <= 12; step++)
            {
                store.SkipTime(TimeSpan.FromHours(1));
                if (random.Chance(0.25))
                {
                    expected = $"local {step}";
                    latest = (await store.PutAsync("key", expected)).LastModified;
                    continue;
                }

                bool isNewer = random.Chance(0.7);
                Guid id = versioning == BucketVersioning.Off ? Guid.Empty : new Guid(0, 0, 0, BitConverter.GetBytes((long)step));
                VersionOrigin origin = new(id, latest.AddMinutes(isNewer ? 10 : -step));
                bool isStored = isNewer || versioning == BucketVersioning.Enabled;
                ObjectError first = await SendAsync(store, origin, $"sent {step}", hasParts);
                Assert.Equal(isStored ? ObjectError.None : ObjectError.PreconditionFailed, first);
                Assert.Equal(ObjectError.PreconditionFailed, await SendAsync(store, origin, "repeated", hasParts));
                (expected, latest) = isNewer ? ($"sent {step}", origin.Modified) : (expected, latest);
                ObjectDescription current = await store.DescribeAsync("key");
                Assert.Equal((expected, latest), (await store.ReadTextAsync("key"), current.LastModified));
                Assert.Equal(isNewer, origin.DescribesRaised(current));
            }
        });

    [Fact]
    public void A_delete_marker_of_another_store_hides_an_older_local_version() => StoreFixture.Run(async store =>
    {
        await store.SetVersioningAsync(BucketVersioning.Enabled);
        await WriteAheadAsync(store);
        PutReceipt local = await store.PutAsync("key");
        store.SkipTime(TimeSpan.FromHours(1));
        VersionOrigin origin = new(new Guid(1, 0, 0, BitConverter.GetBytes(1L)), local.LastModified.AddMinutes(1));
        DeleteReceipt marker = (await store.Store.PutMarkerAsync(StoreFixture.Bucket, "key", origin, default)).Demand();

        Assert.Equal(ObjectError.NoSuchKey, (await store.Store.DescribeAsync(StoreFixture.Bucket, "key", null, default)).Error);
        ObjectDescription found = (await store.Store.DescribeAsync(StoreFixture.Bucket, "key", marker.Version, default)).Value!;
        Assert.True(origin.DescribesRaised(found));
        Assert.False((origin with { Modified = origin.Modified.AddSeconds(1) }).DescribesRaised(found));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_version_of_another_store_is_not_dropped_silently_for_one_dated_in_the_future(bool hasParts) =>
        StoreFixture.Run(async store =>
        {
            await WriteAheadAsync(store);
            VersionOrigin origin = new(Guid.Empty, store.Environment.Time.GetUtcNow());
            Assert.Equal(ObjectError.DateAhead, await SendAsync(store, origin, "sent", hasParts));
        });

    [Theory]
    [InlineData(BucketVersioning.Off, false)]
    [InlineData(BucketVersioning.Off, true)]
    [InlineData(BucketVersioning.Enabled, false)]
    [InlineData(BucketVersioning.Enabled, true)]
    public void Only_a_version_from_after_the_correction_replaces_one_dated_in_the_future(BucketVersioning versioning, bool hasParts) =>
        StoreFixture.Run(async store =>
        {
            await store.SetVersioningAsync(versioning);
            await WriteAheadAsync(store);
            await RestartAsync(store, TimeSpan.Zero);
            await store.DelayAsync(TimeSpan.FromSeconds(2));
            DateTimeOffset now = store.Environment.Time.GetUtcNow();
            bool hasIds = versioning == BucketVersioning.Enabled;
            Assert.Equal(hasIds ? ObjectError.None : ObjectError.DateAhead, await SendAsync(store, At(-3600), "unknown", hasParts));
            Assert.Equal("ahead", await store.ReadTextAsync("key"));

            Assert.Equal(ObjectError.None, await SendAsync(store, At(0), "newer", hasParts));
            Assert.Equal(ObjectError.PreconditionFailed, await SendAsync(store, At(0), "repeated", hasParts));
            Assert.Equal(hasIds ? ObjectError.None : ObjectError.PreconditionFailed, await SendAsync(store, At(-1), "late", hasParts));
            Assert.Equal("newer", await store.ReadTextAsync("key"));
            AssertIsNow(store, (await store.DescribeAsync("key")).LastModified);
            await store.PutAsync("key", "local");
            Assert.Equal("local", await store.ReadTextAsync("key"));

            VersionOrigin At(long seconds) =>
                new(hasIds ? new Guid(1, 0, 0, BitConverter.GetBytes(seconds)) : Guid.Empty, now.AddSeconds(seconds));
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_clock_that_is_behind_shortens_no_default_retention_until_it_is_confirmed(bool restarts) => StoreFixture.Run(
        async store =>
        {
            await store.SetVersioningAsync(BucketVersioning.Enabled);
            BucketLock daily = new(new DefaultRetention(RetentionMode.Compliance, 1, 0));
            Assert.True((await store.Store.SetLockAsync(StoreFixture.Bucket, daily, default)).IsOk);
            await RestartAsync(store, TimeSpan.Zero);
            if (restarts)
            {
                await RestartAsync(store, -Year);
            }
            else
            {
                store.SkipTime(-Year);
                await store.DelayAsync(NodeClock.StepDelay * 1.1);
            }

            await store.PutAsync("key");
            AssertIsNow(store, (await store.DescribeAsync("key")).Retention!.Until.AddDays(-1) - Year);

            Assert.Equal(ObjectError.None, await store.CallAsync(own => own.Clock.ConfirmAsync(default)));
            await store.DelayAsync(TimeSpan.FromSeconds(10));
            await store.PutAsync("key");
            AssertIsNow(store, (await store.DescribeAsync("key")).Retention!.Until.AddDays(-1));
        },
        seeds: 1);

    [Fact]
    public void Encoding_a_version_again_keeps_the_date_of_its_last_write()
    {
        RecordFields dated = RecordFields.None.WithDate(RecordFields.ChangedNumber, SimTime.Epoch);
        byte[] body = VersionRecordCodec.Encode(VersionRecord.DeleteMarker with { Fields = dated });
        VersionRecord record = RecordPieces.DecodeForRecoding(QuorumFixture.Key("key"), body, [], written: null);
        Assert.Equal(SimTime.Epoch, RecordFields.FindDate(record.Fields.Encoded, RecordFields.ChangedNumber));
    }

    [Fact]
    public void A_creation_that_another_coordinator_settles_first_succeeds() => StoreFixture.Run(async store =>
    {
        await WriteAheadAsync(store);

        // Half of the drives accept the bucket, and the other coordinator completes it under a higher ballot.
        Task? settling = null;
        store.OtherDrives[3].IsOffline = true;
        foreach (FaultyDrive drive in store.Drives[2..])
        {
            drive.Device = async operation =>
            {
                if (operation == "Accept")
                {
                    await (settling ??= SettleAsync());
                }
            };
        }

        Assert.Equal(ObjectError.None, (await store.Store.CreateBucketAsync("other", default)).Error);
        Assert.NotNull(settling);

        async Task SettleAsync()
        {
            await store.DelayAsync(TimeSpan.FromMilliseconds(100));
            await store.OtherStore.CreateBucketAsync("other", default);
        }
    });

    [Fact]
    public void A_node_whose_clock_no_majority_has_checked_cannot_confirm_the_time() => StoreFixture.Run(async store =>
    {
        Assert.Null(store.Store.Clock.FindObstacle());
        store.WrapTime = time => new NodeClock(time, hasOthers: true, NullLogger.Instance);
        await store.ReopenAsync();
        Assert.Contains("not agreed", store.Store.Clock.FindObstacle(), StringComparison.Ordinal);
    });

    private static async Task<ObjectError> SendAsync(StoreFixture store, VersionOrigin origin, string text, bool hasParts)
    {
        PutRequest request = StoreFixture.Request("key") with { Origin = origin };
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        if (!hasParts)
        {
            return (await store.Store.PutAsync(request, new TestBody(bytes), default)).Error;
        }

        ObjectResult<UploadDescription> upload = await store.Store.CreateUploadAsync(request, null, null, default);
        if (!upload.IsOk)
        {
            return upload.Error;
        }

        string id = upload.Value.UploadId;
        CompletedPart part = await store.PutPartAsync("key", id, 1, bytes);
        CompleteRequest complete = new() { Bucket = StoreFixture.Bucket, Key = "key", UploadId = id, Parts = [part], Origin = origin };
        return (await store.Store.CompleteUploadAsync(complete, default)).Error;
    }

    /// <summary>Starts the store with a node's clock, and lets it record the time.</summary>
    private static async Task RestartAsync(StoreFixture store, TimeSpan skew)
    {
        store.WrapTime = time =>
        {
            ((SimTime)time).Skew = skew;
            return new NodeClock(time, hasOthers: false, NullLogger.Instance) { NeedsRecord = true };
        };
        await store.ReopenAsync();
        await store.CallAsync(async own =>
        {
            await own.Clock.StartAsync(default);
            return true;
        });
        await store.DelayAsync(TimeSpan.FromSeconds(1));
    }

    private static async Task WriteAheadAsync(StoreFixture store)
    {
        store.SkipTime(Year);
        await store.PutAsync("key", "ahead");
        store.SkipTime(-Year);
    }

    private static void AssertIsNow(StoreFixture store, DateTimeOffset date) =>
        Assert.InRange(store.Environment.Time.GetUtcNow() - date, TimeSpan.Zero, TimeSpan.FromSeconds(5));
}
