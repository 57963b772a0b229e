using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Locks;
using Cairn.Objects.Multipart;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Recoding;

/// <summary>Versions that got extra parity in an outage get the code of their storage class afterward.</summary>
public sealed class OutageParityTests
{
    private const string Bucket = StoreFixture.Bucket;
    private const string Follower = "me";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly byte[] Small = StoreFixture.Bytes(500);
    private static readonly byte[] Large = StoreFixture.Bytes(150_000);

    // After a crash, nothing tells these versions from those that an older release has written.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Every_kind_of_version_is_re_encoded_and_no_client_can_tell(bool crashes) => CodeChangeRig.Run("2+2", "2+2", async rig =>
    {
        await rig.Fixture.SetVersioningAsync(BucketVersioning.Enabled);
        Assert.True((await rig.Store.SetLockAsync(Bucket, new BucketLock(null), default)).IsOk);
        SetOffline(rig, true);
        List<(string Key, VersionId Version, byte[] Content)> versions = [];
        foreach (EncryptionKind? kind in (EncryptionKind?[])[null, EncryptionKind.SseS3, EncryptionKind.SseC])
        {
            string upload = await rig.CreateUploadAsync("parts", kind);
            CompletedPart[] parts = await rig.PutPartsAsync("parts", upload, [Large, Small], kind);
            Assert.True((await rig.Fixture.CompleteAsync("parts", upload, parts)).IsOk);
            await KeepAsync("parts", [.. Large, .. Small]);
            foreach (byte[] content in (byte[][])[[], Small, Large])
            {
                await rig.PutAsync("plain", content, kind);
                await KeepAsync("plain", content);
            }
        }

        Assert.True((await rig.Store.SetLegalHoldAsync(Bucket, "plain", null, true, default)).IsOk);
        await rig.Fixture.DelayAsync(Patience);
        await rig.Store.Changes.FollowAsync(Follower, default);
        List<object> before = await CheckAsync(new ErasureCode(1, 3));

        if (crashes)
        {
            await rig.Fixture.CrashAsync();
        }
        else
        {
            SetOffline(rig, false);
        }

        await rig.Fixture.DelayAsync(Patience);
        Assert.Equal(before, await rig.Fixture.CallAsync(async _ => await CheckAsync(rig.Code)));
        Assert.Empty((await rig.Fixture.CallAsync(store => store.Changes.ReadAsync(Follower, null, default))).Value!.Changes);
        Assert.Equal(15, rig.Fixture.CountData());
        Assert.False(rig.Store.Healing.HasQueuedWork);

        async Task KeepAsync(string key, byte[] content) =>
            versions.Add((key, (await rig.Fixture.DescribeAsync(key)).Version, content));

        async Task<List<object>> CheckAsync(ErasureCode code)
        {
            List<object> shown = [];
            foreach ((string key, VersionId version, byte[] content) in versions)
            {
                Assert.Equal([code], await rig.ReadCodesAsync(rig.KeyOf(key), version));
                await rig.AssertContentAsync(key, content, version);
                ObjectDescription description = await rig.Fixture.DescribeAsync(key, version);
                shown.Add((description.ETag, description.LastModified, description.LegalHold));
            }

            return shown;
        }
    });

    // No drive comes or goes here, and none misses the write.
    [Theory]
    [InlineData(StorageClasses.Standard)]
    [InlineData(StorageClasses.ReducedRedundancy)]
    public void Version_that_was_written_beside_a_full_drive_waits_for_space(string storageClass) =>
        CodeChangeRig.Run("6+2", "6+2", async rig =>
        {
            await rig.Fixture.DelayAsync(Patience);
            rig.Fixture.Drives[0].Usage = new DriveUsage(1 << 30, 0) { IsFull = true };
            await rig.Store.ReadQuorumStatusAsync(withoutOwnDrives: false, default);
            PutRequest request = StoreFixture.Request("key") with { StorageClass = storageClass };
            Assert.True((await rig.Store.PutAsync(request, new TestBody(Small), default)).IsOk);
            await rig.Fixture.DelayAsync(Patience);
            Assert.Equal([new ErasureCode(5, 3)], await rig.ReadCodesAsync(rig.KeyOf("key")));

            rig.Fixture.Drives[0].Usage = null;
            await rig.Fixture.DelayAsync(Patience);

            Assert.Equal([rig.Store.Layout.FindWriteCode(storageClass)!.Value], await rig.ReadCodesAsync(rig.KeyOf("key")));
        });

    [Fact]
    public void Upload_that_is_completed_long_after_the_outage_is_re_encoded() => CodeChangeRig.Run("2+2", "2+2", async rig =>
    {
        SetOffline(rig, true);
        string upload = await rig.CreateUploadAsync("key");
        CompletedPart[] parts = await rig.PutPartsAsync("key", upload, [Small, Small]);
        SetOffline(rig, false);
        await rig.Fixture.DelayAsync(Patience);

        Assert.True((await rig.Fixture.CompleteAsync("key", upload, parts)).IsOk);
        await rig.Fixture.DelayAsync(Patience);

        Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("key")));
    });

    [Fact]
    public void Version_that_keeps_failing_is_retried_without_listings() => CodeChangeRig.Run("2+2", "2+2", async rig =>
    {
        SetOffline(rig, true);
        await rig.PutAsync("key", Large);
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(20));
        SetOffline(rig, false);
        FaultyDrive[] refusing = [rig.Fixture.Drives[1], rig.Fixture.OtherDrives[1]];
        Array.ForEach(refusing, drive => drive.Refuse = call => call == "CreateShard" ? DriveFault.Io : DriveFault.None);
        await rig.Fixture.DelayAsync(Patience);
        int listings = 0;
        foreach (FaultyDrive drive in rig.Fixture.Drives.Concat(rig.Fixture.OtherDrives))
        {
            drive.RefuseList = Count;
        }

        await rig.Fixture.DelayAsync(5 * Patience);
        Assert.Equal([new ErasureCode(1, 3)], await rig.ReadCodesAsync(rig.KeyOf("key")));
        Array.ForEach(refusing, drive => drive.Refuse = null);
        await rig.Fixture.DelayAsync(8 * Patience);

        Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("key")));
        Assert.Equal(0, listings);
        Assert.False(rig.Store.Healing.HasQueuedWork);

        DriveFault Count(ListRequest request)
        {
            listings += request is { Space: RegisterSpace.Objects, Partitions: not null } ? 1 : 0;
            return DriveFault.None;
        }
    });

    [Fact]
    public void Failed_versions_that_do_not_fit_are_listed_again_only_after_a_success()
    {
        RepairTicket kept = new(QuorumFixture.Key("kept"), VersionId.Null);
        RepairTicket dropped = new(QuorumFixture.Key("dropped"), VersionId.Null);
        ExtraParityRetries retries = new(maxVersions: 1);
        Array.ForEach([kept, kept, dropped], retries.Add);

        Assert.Equal([kept], retries.Find(_ => true));
        Assert.Empty(retries.Remove([]));
        Assert.Equal([StoreLayout.PartitionOf(dropped.Key)], retries.Remove([kept]));
    }

    [Fact]
    public void Malformed_announcements_are_ignored() => CodeChangeRig.Run("2+2", "2+2", async rig =>
    {
        Random random = new(1);
        for (int length = 0; length < 300; length++)
        {
            rig.Store.Forget(ExtraParityWatch.NewsPrefix + random.GetString(length % 2 == 0 ? "Az/" : "Az/= !", length));
        }

        await rig.Fixture.DelayAsync(Patience);
        Assert.False(rig.Store.Healing.HasQueuedWork);
    });

    private static void SetOffline(CodeChangeRig rig, bool isOffline)
    {
        rig.Fixture.Drives[0].IsOffline = isOffline;
        rig.Fixture.OtherDrives[0].IsOffline = isOffline;
        rig.Store.Healing.OnDriveChanged();
    }
}
