using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Locks;
using Cairn.Objects.Recoding;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Swaps;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Recoding;

/// <summary>Re-encoding keeps the bytes and everything that describes them, or changes nothing at all.</summary>
public sealed class RecoderTests
{
    private const string Bucket = StoreFixture.Bucket;

    // With 100,000 bytes, the piece is a file under one data shard and inline under two.
    [Theory]
    [InlineData("1+0", "2+2", null)]
    [InlineData("1+0", "2+2", EncryptionKind.SseC)]
    [InlineData("2+2", "4+4", EncryptionKind.SseS3)]
    [InlineData("3+1", "2+2", EncryptionKind.SseKms)]
    public void Object_of_any_size_gets_the_new_code_and_frees_its_old_shards(
        string from, string to, EncryptionKind? kind) =>
        CodeChangeRig.Run(from, to, async rig =>
        {
            int[] sizes = [0, 1, 100_000, 150_000, 1_200_001];
            foreach (int size in sizes)
            {
                await rig.PutAsync($"{size}", StoreFixture.Bytes(size), kind);
            }

            await rig.AdvanceAsync();
            foreach (int size in sizes)
            {
                ObjectDescription before = await rig.Fixture.DescribeAsync($"{size}");
                Assert.True(await IsListedAsOutdatedAsync(rig, $"{size}"));
                Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync($"{size}"));
                await rig.Fixture.SettleAsync();
                Assert.False(await IsListedAsOutdatedAsync(rig, $"{size}"));
                Assert.Equal(RecodeVerdict.Nothing, await rig.RecodeAsync($"{size}"));
                Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf($"{size}")));
                ObjectDescription after = await rig.Fixture.DescribeAsync($"{size}");
                Assert.Equal(before with { Encryption = null }, after with { Encryption = null });
            }

            Assert.Equal(sizes.Length, rig.Fixture.CountData());
            await rig.AdvanceAsync(stage: null);
            Array.ForEach(rig.Fixture.Drives[..rig.Code.ParityShards], drive => drive.IsOffline = true);
            foreach (int size in sizes)
            {
                await rig.AssertContentAsync($"{size}", StoreFixture.Bytes(size));
            }
        });

    [Theory]
    [InlineData(100)]
    [InlineData(1_200_001)]
    public void Quarantined_drive_is_used_unless_it_hangs(int size) => CodeChangeRig.Run("3+1", "2+2", async rig =>
    {
        await rig.PutAsync("a", StoreFixture.Bytes(size));
        await rig.AdvanceAsync();
        DriveTiming timing = rig.Engine.Drives[0].Timing;
        for (int look = 0; look < 100 && !timing.IsAside; look++)
        {
            timing.Ejection.NoteLate(isWrite: true);
            await rig.Fixture.DelayAsync(TimeSpan.FromMilliseconds(200));
        }

        FaultyDrive drive = rig.Fixture.OtherDrives[0];
        drive.Refuse = operation => operation is "Read" or "Prepare" ? DriveFault.None : DriveFault.Timeout;
        Assert.Equal(RecodeVerdict.Unavailable, await rig.RecodeAsync("a"));
        drive.Refuse = null;

        int accepts = drive.CallsOf("Accept");
        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a"));

        Assert.True(timing.IsAside);
        Assert.Equal(accepts + 1, drive.CallsOf("Accept"));
    });

    [Fact]
    public void Noncurrent_and_null_versions_keep_their_order_and_each_class_gets_its_own_code() =>
        CodeChangeRig.Run("1+0", "2+2", async rig =>
        {
            await rig.PutAsync("a", [1]);
            await rig.Fixture.SetVersioningAsync(BucketVersioning.Enabled);
            PutRequest request = StoreFixture.Request("a") with { StorageClass = StorageClasses.ReducedRedundancy };
            VersionId reduced = (await rig.Store.PutAsync(request, new TestBody([2]), default)).Value!.Version;
            VersionId marker = (await rig.Fixture.DeleteAsync("a")).Version;
            await rig.AdvanceAsync();

            Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a", reduced));
            Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a", VersionId.Null));
            Assert.Equal(RecodeVerdict.Nothing, await rig.RecodeAsync("a", marker));
            Assert.Equal(RecodeVerdict.Nothing, await rig.RecodeAsync("absent"));

            Assert.Equal([new ErasureCode(3, 1)], await rig.ReadCodesAsync(rig.KeyOf("a"), reduced));
            Assert.Equal(nameof(ObjectError.NoSuchKey), await rig.Fixture.ReadTextAsync("a"));
            await rig.Fixture.DeleteAsync("a", marker);
            await rig.AssertContentAsync("a", [2]);
            await rig.AssertContentAsync("a", [1], VersionId.Null);
        });

    [Theory]
    [InlineData(null)]
    [InlineData(EncryptionKind.SseC)]
    public void Multipart_object_keeps_its_parts(EncryptionKind? kind) => CodeChangeRig.Run("2+2", "4+4", async rig =>
    {
        byte[][] parts = [StoreFixture.Bytes(200), StoreFixture.Bytes(300_000), StoreFixture.Bytes(5_000), []];
        string upload = await rig.CreateUploadAsync("a", kind);
        Assert.True(
            (await rig.Fixture.CompleteAsync("a", upload, await rig.PutPartsAsync("a", upload, parts, kind))).IsOk);
        await rig.AdvanceAsync();
        await using ObjectReader before = await rig.OpenAsync("a");

        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a"));

        await using ObjectReader after = await rig.OpenAsync("a");
        Assert.Equal(before.Parts, after.Parts);
        Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("a")));
        await rig.AssertContentAsync("a", [.. parts.SelectMany(part => part)]);
    });

    [Theory]
    [InlineData("CreateShard", DriveFault.Full)]
    [InlineData("Write", DriveFault.Io)]
    [InlineData("Seal", DriveFault.Io)]
    [InlineData("HoldShards", DriveFault.Offline)]
    public void Drive_that_fails_postpones_the_work_and_nothing_is_left_behind(string operation, DriveFault fault) =>
        CodeChangeRig.Run("1+0", "2+2", async rig =>
        {
            byte[][] parts = [StoreFixture.Bytes(200_000), StoreFixture.Bytes(200_001)];
            string upload = await rig.CreateUploadAsync("a");
            await rig.Fixture.CompleteAsync("a", upload, await rig.PutPartsAsync("a", upload, parts));
            await rig.AdvanceAsync();
            FaultyDrive drive = rig.Fixture.OtherDrives[3];
            drive.Refuse = called => called == operation && drive.CallsOf("CreateShard") == 2 ? fault : DriveFault.None;

            Assert.Equal(RecodeVerdict.Unavailable, await rig.RecodeAsync("a"));

            await rig.Fixture.SettleAsync();
            Assert.Equal(parts.Length, rig.Fixture.CountShardFiles());
            Assert.Equal([new ErasureCode(1, 0)], await rig.ReadCodesAsync(rig.KeyOf("a")));
        });

    [Fact]
    public void Large_object_is_not_staged_until_it_fits() => CodeChangeRig.Run("1+0", "1+1", async rig =>
    {
        await rig.PutAsync("a", StoreFixture.Bytes(4 << 20));
        await rig.AdvanceAsync();
        FaultyDrive drive = rig.Fixture.OtherDrives[1];
        long reserve = new LocalDriveOptions().ReserveOf(1L << 40);
        drive.Usage = new DriveUsage(1L << 40, reserve + (3 << 20));

        RecodeOutcome outcome = await rig.Recoder.RecodeAsync(rig.KeyOf("a"), VersionId.Null, default);

        Assert.Equal((RecodeVerdict.Unavailable, 0), (outcome.Verdict, drive.CallsOf("CreateShard")));
        Assert.Contains($"4 MiB of available space on drive {drive.Id}", outcome.Reason, StringComparison.Ordinal);
        drive.Usage = new DriveUsage(1L << 40, reserve + (5 << 20));
        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a"));
    });

    [Fact]
    public void Small_object_waits_for_a_missing_drive() => CodeChangeRig.Run("2+2", "4+4", async rig =>
    {
        await rig.PutAsync("a", [1]);
        await rig.AdvanceAsync();
        rig.Fixture.OtherDrives[7].IsOffline = true;
        Assert.Equal(RecodeVerdict.Unavailable, await rig.RecodeAsync("a"));
        rig.Fixture.OtherDrives[7].IsOffline = false;
        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a"));
    });

    [Theory]
    [InlineData(DriveFault.Corrupt, true)]
    [InlineData(DriveFault.Busy, false)]
    public void Data_is_lost_only_if_the_drives_report_damage(DriveFault fault, bool isLost) =>
        CodeChangeRig.Run("1+0", "2+2", async rig =>
        {
            await rig.PutAsync("a", StoreFixture.Bytes(300_000));
            await rig.AdvanceAsync();
            rig.Fixture.OtherDrives[0].Refuse = called => called == "ReadShard" ? fault : DriveFault.None;
            Assert.Equal(isLost ? RecodeVerdict.Lost : RecodeVerdict.Unavailable, await rig.RecodeAsync("a"));
            await rig.AssertContentAsync("a", StoreFixture.Bytes(300_000));
        });

    [Fact]
    public void Backup_sees_the_same_version_and_restores_it() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        byte[] content = StoreFixture.Bytes(200_000);
        await rig.PutAsync("a", content, EncryptionKind.SseC);
        List<byte> stored = [];
        ExactVersion before = await SaveAsync();
        byte[] first = [.. stored];
        await rig.AdvanceAsync();
        await rig.RecodeAsync("a");

        ExactVersion after = await SaveAsync();

        Assert.Equal(before.ContentId, after.ContentId);
        Assert.True(before.HasSameRecord(after));
        Assert.Equal(first, stored);
        await rig.Fixture.DeleteAsync("a");
        await rig.Store.Exact.EnsureVersionAsync(rig.BucketId, "a", after, _ => Task.FromResult(first), default);
        await rig.AssertContentAsync("a", content);

        async Task<ExactVersion> SaveAsync()
        {
            stored.Clear();
            return (await rig.Store.Exact.ReadAsync(rig.BucketId, "a", VersionId.Null, TakeAsync, default))!;
        }

        Task TakeAsync(ReadOnlyMemory<byte> block)
        {
            stored.AddRange(block.Span);
            return Task.CompletedTask;
        }
    });

    [Fact]
    public void Encrypted_object_can_be_copied_afterward() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        byte[] content = StoreFixture.Bytes(200_000);
        await rig.PutAsync("a", content, EncryptionKind.SseS3);
        await rig.AdvanceAsync();
        await rig.RecodeAsync("a");
        foreach (string target in new[] { "a", "b" })
        {
            CopyRequest copy =
                new() { SourceBucket = Bucket, SourceKey = "a", Destination = StoreFixture.Request(target) };
            Assert.Equal(
                ObjectError.None, (await rig.Store.CopyAsync(copy with { ReplaceTags = true }, default)).Error);
            await rig.AssertContentAsync(target, content);
        }
    });

    [Fact]
    public void Locked_version_stays_locked() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        await rig.Fixture.SetVersioningAsync(BucketVersioning.Enabled);
        await rig.Store.SetLockAsync(Bucket, new BucketLock(Default: null), default);
        VersionId version = (await rig.PutAsync("a", [1])).Version;
        Assert.True((await rig.Store.SetLegalHoldAsync(Bucket, "a", version, isHeld: true, default)).IsOk);
        await rig.AdvanceAsync();

        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a", version));

        Assert.Equal(
            ObjectError.VersionLocked, (await rig.Store.DeleteAsync(Bucket, "a", version, null, default)).Error);
    });

    [Fact]
    public void Master_key_can_be_rotated_afterward() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        await rig.PutAsync("a", [1], EncryptionKind.SseS3);
        string target = (await rig.Fixture.DescribeAsync("a")).Encryption!.MasterKey == "first" ? "second" : "first";
        await rig.AdvanceAsync();
        await rig.RecodeAsync("a");

        rig.Store.Jobs.StartRotations();
        await rig.Store.Jobs.RotateAsync(
            new RotationPlan(rig.Fixture.Environment.Time.GetUtcNow(), target, null), default);
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(target, (await rig.Fixture.DescribeAsync("a")).Encryption!.MasterKey);
        await rig.AssertContentAsync("a", [1]);
    });

    [Fact]
    public void Other_sites_get_the_same_state_and_bytes() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        await rig.Store.Replicas.EnsureSiteAsync([], default);
        await rig.PutAsync("a", StoreFixture.Bytes(300_000), EncryptionKind.SseC);
        await rig.Store.SetTagsAsync(Bucket, "a", null, [new("k", "v")], null, default);
        SlotName name = new(Bucket, "a", VersionId.Null);
        SlotState before = await rig.Store.Replicas.ReadAsync(name, -1, default);
        PieceRange range = new(before.Writes[0].Id.Birth, 0, 70_000, 200_000);
        byte[] bytes = (await rig.Store.Replicas.ReadBytesAsync(name, range, default))!.Value.ToArray();
        await rig.AdvanceAsync();

        // The peer's read has found the old record, and gets its hold only after the swap.
        rig.Fixture.Drives[0].Hang("HoldShards");
        ValueTask<ReadOnlyMemory<byte>?> reading = rig.Store.Replicas.ReadBytesAsync(name, range, default);
        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a"));
        await rig.Fixture.SettleAsync();
        rig.Fixture.Drives[0].Release();

        Assert.Equal(bytes, (await reading)?.ToArray());
        SlotState after = await rig.Store.Replicas.ReadAsync(name, -1, default);
        SharedWrite write = after.Writes[0];
        write = new SharedWrite(write.Id, write.Record with { Pieces = before.Writes[0].Record.Pieces }, write.Amended);
        Assert.Equal(SlotCodec.Encode(before), SlotCodec.Encode(after with { Writes = [write] }));
    });

    private static async Task<bool> IsListedAsOutdatedAsync(CodeChangeRig rig, string key)
    {
        DriveResult<RegisterView> view = await rig.Fixture.Drives[0].ReadAsync(rig.KeyOf(key), null, false, default);
        return rig.Recoder.IsOutdated(rig.KeyOf(key), Assert.Single(view.Value.Entries));
    }
}
