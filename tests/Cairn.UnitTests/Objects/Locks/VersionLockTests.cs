using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Locks;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Objects.Locks;

/// <remarks>
/// Method: versions are locked in each way there is, and simulated time passes until they are free. Two coordinators try to delete
/// and to hold the same version at once, under seeds that let either of them win.
/// </remarks>
public sealed class VersionLockTests
{
    private const string Bucket = StoreFixture.Bucket;
    private const string Key = "a";

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    [Theory]
    [InlineData(RetentionMode.Governance, true)]
    [InlineData(RetentionMode.Compliance, false)]
    public void A_version_is_kept_until_its_time_has_come(RetentionMode mode, bool canBeBypassed) => StoreFixture.Run(async fixture =>
    {
        await LockAsync(fixture);
        VersionId version = await PutAsync(fixture, new Retention(mode, Now(fixture) + Period));
        VersionId other = await PutAsync(fixture, new Retention(mode, Now(fixture) + Period));
        Assert.Equal(ObjectError.VersionLocked, await DeleteAsync(fixture.Store, version));
        Assert.Equal(canBeBypassed ? ObjectError.None : ObjectError.VersionLocked, await DeleteAsync(fixture.Store, other, bypasses: true));

        Assert.True((await fixture.DeleteAsync(Key)).IsDeleteMarker);
        Assert.Equal("text", await fixture.ReadTextAsync(Key, version));
        await fixture.ReopenAsync();
        Assert.Equal(ObjectError.VersionLocked, await DeleteAsync(fixture.Store, version));
        Assert.Equal(ObjectError.BucketNotEmpty, await fixture.Store.DeleteBucketAsync(Bucket, default));

        await fixture.DelayAsync(Period);
        Assert.Equal(ObjectError.None, await DeleteAsync(fixture.Store, version));
        Assert.Equal("NoSuchVersion", await fixture.ReadTextAsync(Key, version));
    });

    [Theory]
    [InlineData(RetentionMode.Governance)]
    [InlineData(RetentionMode.Compliance)]
    public void A_clock_that_steps_forward_ends_no_retention(RetentionMode mode) => StoreFixture.Run(async fixture =>
    {
        fixture.WrapTime = time => new NodeClock(time, hasOthers: false, NullLogger.Instance);
        await fixture.ReopenAsync();
        await LockAsync(fixture);
        VersionId version = await PutAsync(fixture, new Retention(mode, Now(fixture) + Period));

        ((SimTime)fixture.Environment.Time).Skew = TimeSpan.FromDays(3);
        Assert.Equal(ObjectError.VersionLocked, await DeleteAsync(fixture.Store, version));
        Assert.Equal(ObjectError.VersionLocked, (await fixture.Store.SetRetentionAsync(Bucket, Key, version, null, false, default)).Error);

        await fixture.DelayAsync(Period);
        Assert.Equal(ObjectError.None, await DeleteAsync(fixture.Store, version));
    });

    [Fact]
    public void A_hold_keeps_a_version_until_it_is_lifted() => StoreFixture.Run(async fixture =>
    {
        await LockAsync(fixture);
        VersionId version = await PutAsync(fixture);
        Assert.Null((await fixture.DescribeAsync(Key)).LegalHold);
        Assert.True((await fixture.Store.SetLegalHoldAsync(Bucket, Key, version, isHeld: true, default)).Value!.LegalHold);
        await fixture.Store.SetTagsAsync(Bucket, Key, version, [new("t", "v")], default);
        Assert.Equal(ObjectError.VersionLocked, await DeleteAsync(fixture.Store, version, bypasses: true));
        Assert.False((await fixture.Store.SetLegalHoldAsync(Bucket, Key, version, isHeld: false, default)).Value!.LegalHold);
        Assert.Equal(ObjectError.None, await DeleteAsync(fixture.Store, version));
    });

    [Theory]
    [InlineData(RetentionMode.Governance, RetentionMode.Governance, 1, false, true)]
    [InlineData(RetentionMode.Governance, RetentionMode.Governance, -1, false, false)]
    [InlineData(RetentionMode.Governance, RetentionMode.Governance, -1, true, true)]
    [InlineData(RetentionMode.Governance, RetentionMode.Compliance, 1, false, false)]
    [InlineData(RetentionMode.Governance, RetentionMode.Compliance, 1, true, true)]
    [InlineData(RetentionMode.Governance, null, 0, false, false)]
    [InlineData(RetentionMode.Governance, null, 0, true, true)]
    [InlineData(RetentionMode.Compliance, RetentionMode.Compliance, 0, false, true)]
    [InlineData(RetentionMode.Compliance, RetentionMode.Compliance, 1, false, true)]
    [InlineData(RetentionMode.Compliance, RetentionMode.Compliance, -1, true, false)]
    [InlineData(RetentionMode.Compliance, RetentionMode.Governance, 1, true, false)]
    [InlineData(RetentionMode.Compliance, null, 0, true, false)]
    public void A_retention_can_be_lengthened_and_hardly_loosened(
        RetentionMode present, RetentionMode? next, int minutesMore, bool bypasses, bool isAllowed) => StoreFixture.Run(
        async fixture =>
        {
            await LockAsync(fixture);
            Retention first = new(present, Now(fixture) + Period);
            VersionId version = await PutAsync(fixture, first);
            Retention? second = next is { } mode ? new Retention(mode, first.Until + TimeSpan.FromMinutes(minutesMore)) : null;
            Assert.Equal(isAllowed ? ObjectError.None : ObjectError.VersionLocked, await SetAsync());
            Assert.Equal(isAllowed ? second : first, (await fixture.DescribeAsync(Key)).Retention);

            // What is over holds nobody back.
            await fixture.DelayAsync(2 * Period);
            second = null;
            Assert.Equal(ObjectError.None, await SetAsync());

            async Task<ObjectError> SetAsync() =>
                (await fixture.Store.SetRetentionAsync(Bucket, Key, version, second, bypasses, default)).Error;
        },
        seeds: 1);

    [Fact]
    public void New_versions_get_the_default_of_their_bucket() => StoreFixture.Run(async fixture =>
    {
        await LockAsync(fixture, new DefaultRetention(RetentionMode.Compliance, Days: 3, Years: 0));
        await PutAsync(fixture);
        await CheckAsync(Key);

        CopyRequest copy = new() { SourceBucket = Bucket, SourceKey = Key, Destination = StoreFixture.Request("copy") };
        Assert.True((await fixture.Store.CopyAsync(copy, default)).IsOk);
        await CheckAsync("copy");

        string upload = await fixture.CreateUploadAsync("parts");
        CompletedPart part = await fixture.PutPartAsync("parts", upload, 1, StoreFixture.Bytes(10));
        await fixture.DelayAsync(TimeSpan.FromHours(5));
        Assert.True((await fixture.CompleteAsync("parts", upload, part)).IsOk);
        await CheckAsync("parts");

        Retention own = new(RetentionMode.Governance, Now(fixture) + Period);
        await PutAsync(fixture, own);
        Assert.Equal(own, (await fixture.DescribeAsync(Key)).Retention);

        async Task CheckAsync(string key)
        {
            ObjectDescription found = await fixture.DescribeAsync(key);
            Assert.Equal(RetentionMode.Compliance, found.Retention!.Mode);
            Assert.Equal(3, (found.Retention.Until - found.LastModified).TotalDays, 0.001);
        }
    });

    [Fact]
    public void An_upload_hands_its_lock_on_to_the_version() => StoreFixture.Run(async fixture =>
    {
        await LockAsync(fixture);
        Retention retention = new(RetentionMode.Compliance, Now(fixture) + Period);
        PutRequest request = StoreFixture.Request(Key) with { Retention = retention, LegalHold = true };
        string upload = (await fixture.Store.CreateUploadAsync(request, null, null, default)).Value!.UploadId;
        CompletedPart part = await fixture.PutPartAsync(Key, upload, 1, StoreFixture.Bytes(10));
        PutReceipt made = (await fixture.CompleteAsync(Key, upload, part)).Value!;
        ObjectDescription found = await fixture.DescribeAsync(Key);
        Assert.Equal((retention, true), (found.Retention, found.LegalHold));
        Assert.Equal(ObjectError.VersionLocked, await DeleteAsync(fixture.Store, made.Version));
    });

    [Fact]
    public void A_bucket_with_lock_keeps_its_versioning() => StoreFixture.Run(async fixture =>
    {
        PutRequest held = StoreFixture.Request(Key) with { LegalHold = true };
        Assert.Equal(ObjectError.NoObjectLock, (await fixture.Store.PutAsync(held, new TestBody([]), default)).Error);
        Assert.Equal(ObjectError.NoObjectLock, (await fixture.Store.CreateUploadAsync(held, null, null, default)).Error);
        await fixture.PutAsync(Key);
        Assert.Equal(ObjectError.NoObjectLock, (await fixture.Store.SetLegalHoldAsync(Bucket, Key, null, true, default)).Error);
        Assert.Equal(ObjectError.VersioningRequired, (await fixture.Store.SetLockAsync(Bucket, new BucketLock(null), default)).Error);

        await LockAsync(fixture);
        Assert.Equal(ObjectError.NullVersion, (await fixture.Store.SetLegalHoldAsync(Bucket, Key, null, true, default)).Error);
        foreach (BucketVersioning versioning in (BucketVersioning[])[BucketVersioning.Suspended, BucketVersioning.Off])
        {
            Assert.Equal(ObjectError.VersioningRequired, (await fixture.Store.UpdateBucketAsync(
                Bucket, bucket => bucket with { Versioning = versioning, Lock = null }, default)).Error);
        }

        ObjectResult<BucketDescription> left = await fixture.Store.UpdateBucketAsync(
            Bucket, bucket => bucket with { Lock = null }, default);
        Assert.NotNull(left.Value!.Lock);
    });

    [Fact]
    public void A_bucket_can_be_made_with_lock() => StoreFixture.Run(async fixture =>
    {
        await fixture.Store.CreateBucketAsync(new NewBucket("locked") { HasLock = true }, default);
        await fixture.ReopenAsync();
        BucketDescription found = (await fixture.Store.GetBucketAsync("locked", default)).Value!;
        Assert.Equal((BucketVersioning.Enabled, new BucketLock(null)), (found.Versioning, found.Lock));
    });

    [Fact]
    public void A_delete_and_a_hold_at_once_never_both_succeed()
    {
        HashSet<ObjectError> deletes = [];
        for (ulong seed = 1; seed <= 40; seed++)
        {
            StoreFixture.RunSeed(
                async fixture =>
                {
                    await LockAsync(fixture);
                    VersionId version = await PutAsync(fixture);
                    Task<ObjectError> deleting = DeleteAsync(fixture.Store, version);
                    ObjectError held = (await fixture.OtherStore.SetLegalHoldAsync(Bucket, Key, version, isHeld: true, default)).Error;
                    ObjectError deleted = await deleting;
                    deletes.Add(deleted);
                    Assert.False(deleted == ObjectError.None && held == ObjectError.None);
                    Assert.Equal(held == ObjectError.None ? "text" : "NoSuchVersion", await fixture.ReadTextAsync(Key, version));
                },
                seed,
                arePeers: true);
        }

        Assert.Contains(ObjectError.None, deletes);
        Assert.Contains(ObjectError.VersionLocked, deletes);
    }

    [Fact]
    public void A_drive_that_missed_a_hold_gets_it() => StoreFixture.Run(async fixture =>
    {
        await LockAsync(fixture);
        VersionId version = await PutAsync(fixture, new Retention(RetentionMode.Compliance, Now(fixture) + Period));
        await fixture.SettleAsync();
        FaultyDrive away = fixture.Drives[1];
        away.IsOffline = true;
        Assert.True((await fixture.Store.SetLegalHoldAsync(Bucket, Key, version, isHeld: true, default)).IsOk);
        await fixture.SettleAsync();
        Assert.Null((await FieldsOnAsync()).LegalHold);
        away.IsOffline = false;
        fixture.Store.Healing.OnDriveChanged();
        await fixture.DelayAsync(TimeSpan.FromMinutes(3));
        RecordFields healed = await FieldsOnAsync();
        Assert.Equal((RetentionMode.Compliance, true), (healed.Retention!.Mode, healed.LegalHold));

        async Task<RecordFields> FieldsOnAsync()
        {
            BucketDescription bucket = (await fixture.Store.GetBucketAsync(Bucket, default)).Value!;
            DriveResult<RegisterView> view = await away.Inner.ReadAsync(
                RegisterNames.OfObject(bucket.Id, Key), version, withInline: false, default);
            return VersionRecordCodec.DecodeFields(view.Value!.Entries.Single(entry => entry.Slot == version).Body.Span);
        }
    });

    [Fact]
    public void No_bucket_gets_it_before_every_node_knows_locks()
    {
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(
            async fixture =>
            {
                nodes!.Versions = node => node == "node2" ? ProtocolRange.WithFields : ProtocolRange.WithLocks;
                await fixture.SetVersioningAsync(BucketVersioning.Enabled);
                NewBucket locked = new("locked") { HasLock = true };
                Assert.Equal(ObjectError.NodesOutdated, (await fixture.Store.CreateBucketAsync(locked, default)).Error);
                Assert.Equal(ObjectError.NodesOutdated, (await fixture.Store.SetLockAsync(Bucket, new BucketLock(null), default)).Error);
                Assert.Equal(
                    "node2 runs an older version: update it first.", await fixture.Store.RequireAsync(StoreFeature.Locks, default));

                nodes.Versions = _ => ProtocolRange.WithLocks;
                Assert.True((await fixture.Store.CreateBucketAsync(locked, default)).IsOk);
                Assert.Equal(ProtocolRange.WithLocks, nodes.Layout.LeastVersion);
            },
            seed: 1,
            register: layout => nodes = new LayoutOfOne(layout));
    }

    private static DateTimeOffset Now(StoreFixture fixture) =>
        DateTimeOffset.FromUnixTimeMilliseconds(fixture.Environment.Time.GetUtcNow().ToUnixTimeMilliseconds());

    private static async Task LockAsync(StoreFixture fixture, DefaultRetention? rule = null)
    {
        await fixture.SetVersioningAsync(BucketVersioning.Enabled);
        Assert.Equal(rule, (await fixture.Store.SetLockAsync(Bucket, new BucketLock(rule), default)).Value!.Lock!.Default);
    }

    private static async Task<VersionId> PutAsync(StoreFixture fixture, Retention? retention = null)
    {
        ObjectResult<PutReceipt> put = await fixture.Store.PutAsync(
            StoreFixture.Request(Key) with { Retention = retention }, new TestBody("text"u8.ToArray()), default);
        Assert.Equal(ObjectError.None, put.Error);
        return put.Value!.Version;
    }

    private static async Task<ObjectError> DeleteAsync(ObjectStore store, VersionId version, bool bypasses = false) =>
        (await store.DeleteAsync(Bucket, Key, version, null, bypasses, default)).Error;
}
