using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Changes;
using Cairn.Objects.Encryption;
using Cairn.Objects.Layout;
using Cairn.Objects.Multipart;
using Cairn.Objects.Swaps;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Recoding;

/// <summary>The drives keep a value until its successor has its spare shards. Drive 2 of 2+1 misses the successor.</summary>
public sealed class PredecessorTests
{
    private const string Key = "key";
    private const string Follower = "me";

    private static readonly byte[] Old = StoreFixture.Bytes(150_000, seed: 1);
    private static readonly byte[] New = StoreFixture.Bytes(200_000, seed: 2);

    [Fact]
    public void Second_encoding_of_an_upload_leaves_the_key_as_it_is() => Run(async rig =>
    {
        Refuse(rig, (drive, operation) => drive == 2 && operation == "CreateShard");
        FaultyDrive slow = rig.Fixture.Drives[0];
        int created = slow.CallsOf("CreateShard");
        slow.Device = operation => operation == "CreateShard" && slow.CallsOf(operation) > created + 1
            ? rig.Fixture.DelayAsync(TimeSpan.FromSeconds(20))
            : Task.CompletedTask;
        Task put = rig.Store.PutAsync(StoreFixture.Request(Key), new TestBody(New), default).AsTask();
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));

        Assert.False(put.IsCompleted);
        Refuse(rig, (_, _) => false);
        SetOffline(rig, 0);
        await rig.AssertContentAsync(Key, Old);
        await put;
    });

    [Theory]
    [InlineData(null)]
    [InlineData(EncryptionKind.SseS3)]
    [InlineData(EncryptionKind.SseC)]
    public void Upload_that_loses_a_drive_is_proposed_once_with_more_parity(EncryptionKind? kind) => Run(async rig =>
    {
        string upload = await rig.CreateUploadAsync("parts", kind);
        await rig.Fixture.SettleAsync();
        Refuse(rig, (drive, operation) => drive == 2 && operation == "CreateShard");
        int accepts = rig.Fixture.Drives[0].CallsOf("Accept");

        await rig.PutAsync(Key, New, kind);

        Assert.Equal(accepts + 1, rig.Fixture.Drives[0].CallsOf("Accept"));
        CompletedPart[] parts = await rig.PutPartsAsync("parts", upload, [New], kind);
        Assert.True((await rig.Fixture.CompleteAsync("parts", upload, parts)).IsOk);
        await rig.Fixture.SettleAsync();
        Assert.Equal(2, rig.Fixture.CountShardFiles());
        SetOffline(rig, 0);
        await rig.AssertContentAsync(Key, New);
        await rig.AssertContentAsync("parts", New);
    });

    [Theory]
    [InlineData(null)]
    [InlineData(EncryptionKind.SseS3)]
    public void Nobody_commits_a_write_without_spare_shards_until_it_has_more_parity(EncryptionKind? kind) => Run(async rig =>
    {
        await rig.Store.Changes.FollowAsync(Follower, default);
        await rig.Fixture.SettleAsync();
        IReadOnlyList<RegisterEntry> before = await ReadEntriesAsync(rig);
        PutRequest request = StoreFixture.Request(Key) with { Encryption = CodeChangeRig.EncryptionOf(kind) };
        Refuse(rig, (drive, operation) => drive == 2 ? operation == "Accept" : operation == "CreateShard" && IsPending(rig));

        Assert.Equal(ObjectError.OutcomeUnknown, (await rig.Store.PutAsync(request, new TestBody(New), default)).Error);
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));
        await rig.AssertContentAsync(Key, New);
        Assert.True((await rig.Store.SetTagsAsync(StoreFixture.Bucket, Key, null, [new("k", "v")], null, default)).IsOk);
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.Contains(await ReadEntriesAsync(rig), entry => entry.Data.SequenceEqual(before[0].Data));

        Refuse(rig, (drive, operation) => drive == 2 && operation == "Accept");
        await rig.Fixture.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.True(Assert.Single(await ReadEntriesAsync(rig)).IsCommitted);
        IReadOnlyList<ObjectChange> changes = (await rig.Store.Changes.ReadAsync(Follower, null, default)).Value!.Changes;
        Assert.Contains(changes, change => change is { Key: Key, IsAmendment: false });
        SetOffline(rig, 0);
        await rig.AssertContentAsync(Key, New);
    });

    [Fact]
    public void Swap_that_loses_a_drive_keeps_the_extra_parity_and_notes_nothing() => Run(async rig =>
    {
        Refuse(rig, (drive, operation) => drive == 2 && operation == "CreateShard");
        string upload = await rig.CreateUploadAsync("parts");
        CompletedPart[] parts = await rig.PutPartsAsync("parts", upload, [New, Old]);
        Assert.True((await rig.Fixture.CompleteAsync("parts", upload, parts)).IsOk);
        await rig.Fixture.SettleAsync();
        await rig.Store.Changes.FollowAsync(Follower, default);
        Refuse(rig, (drive, operation) => drive == 2 && operation == "Accept");

        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("parts"));
        Refuse(rig, (drive, _) => drive == 2);
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));

        Assert.Equal([new ErasureCode(1, 2)], await rig.ReadCodesAsync(rig.KeyOf("parts")));
        Assert.Empty((await rig.Store.Changes.ReadAsync(Follower, null, default)).Value!.Changes);
        await rig.AssertContentAsync("parts", [.. New, .. Old]);
    });

    [Fact]
    public void Copied_version_is_acknowledged_only_with_its_spare_shards() => Run(async rig =>
    {
        ExactVersion version = (await rig.Store.Exact.ReadAsync(rig.BucketId, Key, VersionId.Null, _ => Task.CompletedTask, default))!;
        Refuse(rig, (drive, operation) => drive == 2 && operation == "Accept");

        await rig.Store.Exact.EnsureVersionAsync(rig.BucketId, "copy", version, _ => Task.FromResult(Old), default);

        SetOffline(rig, 0);
        await rig.AssertContentAsync("copy", Old);
    });

    [Fact]
    public void Abandoned_writes_are_settled_while_a_held_value_is_re_encoded() => Run(async rig =>
    {
        Refuse(rig, (drive, operation) => drive == 2 ? operation == "Accept" : operation == "CreateShard" && IsPending(rig));
        Assert.Equal(ObjectError.OutcomeUnknown, (await rig.Store.PutAsync(StoreFixture.Request(Key), new TestBody(New), default)).Error);
        Refuse(rig, (drive, operation) => drive == 2 && operation == "Accept");
        long slow = 0;
        foreach (FaultyDrive drive in rig.Fixture.Drives.Concat(rig.Fixture.OtherDrives))
        {
            drive.Device = operation => operation == "CreateShard" ? DelayAsync() : Task.CompletedTask;
        }

        while (slow == 0)
        {
            await rig.Fixture.SettleAsync();
        }

        RegisterEntry orphan = DriveFixture.NullEntry(rig.Engine.Clock.Next(), "orphan");
        await rig.Fixture.Drives[0].Inner.AcceptAsync(new AcceptRequest(rig.KeyOf("orphan"), orphan), default);
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(6));

        Assert.Equal([rig.KeyOf(Key)], rig.Fixture.Drives[0].FindPending(TimeSpan.Zero).Select(pending => pending.Key));

        Task DelayAsync()
        {
            slow++;
            return rig.Fixture.DelayAsync(TimeSpan.FromSeconds(20));
        }
    });

    private static void Run(Func<CodeChangeRig, Task> scenario) => CodeChangeRig.Run("2+1", "2+1", async rig =>
    {
        await rig.PutAsync(Key, Old);
        await rig.Fixture.SettleAsync();
        await scenario(rig);
    });

    private static bool IsPending(CodeChangeRig rig) =>
        rig.Fixture.Drives[0].FindPending(TimeSpan.Zero).Any(pending => pending.Key == rig.KeyOf(Key));

    private static async Task<IReadOnlyList<RegisterEntry>> ReadEntriesAsync(CodeChangeRig rig) =>
        (await rig.Fixture.Drives[1].Inner.ReadAsync(rig.KeyOf(Key), null, withInline: false, default)).Value!.Entries;

    private static void SetOffline(CodeChangeRig rig, int drive)
    {
        rig.Fixture.Drives[drive].IsOffline = true;
        rig.Fixture.OtherDrives[drive].IsOffline = true;
    }

    private static void Refuse(CodeChangeRig rig, Func<int, string, bool> isRefused)
    {
        foreach (int drive in Enumerable.Range(0, 3))
        {
            Func<string, DriveFault> refuse = operation => isRefused(drive, operation) ? DriveFault.Io : DriveFault.None;
            rig.Fixture.Drives[drive].Refuse = refuse;
            rig.Fixture.OtherDrives[drive].Refuse = refuse;
        }
    }
}
