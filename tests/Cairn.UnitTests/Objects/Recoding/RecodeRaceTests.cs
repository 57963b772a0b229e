using System.Buffers;
using System.IO.Pipelines;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Objects.Multipart;
using Cairn.Objects.Swaps;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Recoding;

/// <summary>Requests of clients succeed while the data that they use is swapped.</summary>
public sealed class RecodeRaceTests
{
    private const string Bucket = StoreFixture.Bucket;

    private static readonly byte[] Content = StoreFixture.Bytes(300_000);

    [Fact]
    public void Tags_copies_and_reads_succeed_beside_a_swap() => CodeChangeRig.Run(
        "2+2",
        "4+4",
        async rig =>
        {
            await rig.PutAsync("a", Content, EncryptionKind.SseS3);
            await rig.AdvanceAsync();
            CopyRequest copy =
                new() { SourceBucket = Bucket, SourceKey = "a", Destination = StoreFixture.Request("a") };
            Task recoding = RecodeToEndAsync(rig, rig.KeyOf("a"));
            for (int turn = 0; !recoding.IsCompleted; turn++)
            {
                KeyValuePair<string, string>[] tags = [new("turn", $"{turn}")];
                Assert.Equal(
                    ObjectError.None, (await rig.Store.SetTagsAsync(Bucket, "a", null, tags, null, default)).Error);
                Assert.Equal(ObjectError.None, (await rig.Store.CopyAsync(copy, default)).Error);
                await rig.AssertContentAsync("a", Content);
                Assert.Equal(tags, (await rig.Fixture.DescribeAsync("a")).Tags);
            }

            await recoding;
            Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("a")));
        },
        seeds: 10);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Swap_keeps_concurrent_writes(bool isReplaced) => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        await rig.PutAsync("a", Content);
        await rig.AdvanceAsync();
        rig.Fixture.OtherDrives[3].Hang("Seal");
        Task<RecodeVerdict> recoding = rig.RecodeAsync("a");
        await rig.Fixture.DelayAsync(TimeSpan.FromMilliseconds(200));
        if (isReplaced)
        {
            await rig.PutAsync("a", [1]);
        }

        await rig.Store.SetTagsAsync(Bucket, "a", null, [new("k", "v")], null, default);
        rig.Fixture.OtherDrives[3].Release();

        Assert.Equal(isReplaced ? RecodeVerdict.Unavailable : RecodeVerdict.Recoded, await recoding);
        await rig.AssertContentAsync("a", isReplaced ? [1] : Content);
        Assert.Single((await rig.Fixture.DescribeAsync("a")).Tags);
        await rig.Fixture.SettleAsync();
        Assert.Equal(isReplaced ? 0 : 1, rig.Fixture.CountShardFiles());
    });

    // Three drives hold the swap and two are silent, so it may have been chosen, but four shards cannot be read.
    [Fact]
    public void Interrupted_swap_leaves_the_version_readable() => CodeChangeRig.Run("2+2", "4+4", async rig =>
    {
        await rig.PutAsync("a", Content, EncryptionKind.SseC);
        await rig.AdvanceAsync();
        FaultyDrive[] drives = rig.Fixture.OtherDrives;
        foreach ((int index, FaultyDrive drive) in drives.Index())
        {
            int accepts = drive.CallsOf("Accept");
            drive.Refuse = called => drive.CallsOf("Accept") > accepts && (called != "Accept" || index >= 3)
                ? DriveFault.Offline
                : DriveFault.None;
        }

        Assert.Equal(RecodeVerdict.Unavailable, await rig.RecodeAsync("a"));
        Array.ForEach(rig.Fixture.Drives[6..], drive => drive.IsOffline = true);

        await rig.AssertContentAsync("a", Content);
        Assert.True((await rig.Store.SetTagsAsync(Bucket, "a", null, [new("k", "v")], null, default)).IsOk);
        Array.ForEach(rig.Fixture.Drives, drive => drive.IsOffline = false);
        Array.ForEach(drives, drive => drive.Refuse = null);
        await RecodeToEndAsync(rig, rig.KeyOf("a"));
        await rig.AssertContentAsync("a", Content);
        Assert.Single((await rig.Fixture.DescribeAsync("a")).Tags);
    });

    [Fact]
    public void Swap_that_lost_on_some_drives_is_staged_again() => CodeChangeRig.Run("2+2", "4+4", async rig =>
    {
        await rig.PutAsync("a", Content);
        await rig.AdvanceAsync();
        Array.ForEach(rig.Fixture.OtherDrives[1..], drive => drive.Hang("Accept"));
        Task<RecodeVerdict> recoding = rig.RecodeAsync("a");
        await rig.Fixture.DelayAsync(TimeSpan.FromMilliseconds(200));
        Assert.True((await rig.Store.SetTagsAsync(Bucket, "a", null, [new("k", "v")], null, default)).IsOk);
        await rig.Fixture.SettleAsync();
        Array.ForEach(rig.Fixture.OtherDrives, drive => drive.Release());

        Assert.Equal(RecodeVerdict.Unavailable, await recoding);
        Assert.Equal([new ErasureCode(2, 2)], await rig.ReadCodesAsync(rig.KeyOf("a")));
        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a"));
    });

    [Fact]
    public void Read_of_the_record_from_before_the_swap_succeeds() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        await rig.PutAsync("a", Content, EncryptionKind.SseC);
        await rig.AdvanceAsync();
        rig.Fixture.Drives[0].Hang("HoldShards");
        Task reading = rig.AssertContentAsync("a", Content);
        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a"));
        await rig.Fixture.SettleAsync();
        rig.Fixture.Drives[0].Release();
        await reading;
    });

    // A node that restarts loses its holds and its open shards. Here the drives never get the holds.
    [Theory]
    [InlineData(null, true)]
    [InlineData(null, false)]
    [InlineData(EncryptionKind.SseC, false)]
    public void Running_download_survives_the_swap_with_or_without_its_holds(EncryptionKind? kind, bool isHeld) =>
        CodeChangeRig.Run("2+2", "4+4", async rig =>
        {
            byte[] content = StoreFixture.Bytes(2_000_000);
            await rig.PutAsync("a", content, kind);
            await rig.AdvanceAsync();
            RefuseHolds(rig, !isHeld);
            await using ObjectReader reader = await rig.OpenAsync("a");
            RefuseHolds(rig, false);
            Pipe pipe = new();
            ValueTask<bool> copying = reader.CopyToAsync(pipe.Writer, 7, content.Length - 7, default);
            await rig.Fixture.SettleAsync();

            Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync("a"));
            await rig.Fixture.SettleAsync();
            Array.ForEach(rig.Fixture.Drives, drive => drive.EndReaders());

            Task<byte[]> draining = DrainAsync(pipe.Reader);
            Assert.True(await copying);
            await pipe.Writer.CompleteAsync();
            byte[] read = await draining;
            Assert.True(content.AsSpan(7).SequenceEqual(read));
        });

    [Fact]
    public void Download_never_continues_with_other_bytes_of_the_same_birth() => CodeChangeRig.Run(
        "1+0",
        "2+2",
        async rig =>
        {
            await rig.AdvanceAsync();
            VersionOrigin origin = new(Guid.Empty, rig.Fixture.Environment.Time.GetUtcNow());
            PutRequest request = StoreFixture.Request("a") with { Origin = origin };
            Assert.True((await rig.Store.PutAsync(request, new TestBody(Content), default)).IsOk);
            RefuseHolds(rig, true);
            await using ObjectReader reader = await rig.OpenAsync("a");
            RefuseHolds(rig, false);

            await rig.Fixture.DeleteAsync("a");
            TestBody other = new(StoreFixture.Bytes(Content.Length, seed: 2));
            Assert.True((await rig.Store.PutAsync(request, other, default)).IsOk);
            await rig.Fixture.SettleAsync();

            await Assert.ThrowsAsync<DataUnavailableException>(() => CodeChangeRig.ReadAsync(reader, 0, 10));
        });

    [Theory]
    [InlineData("1+0", "2+2", EncryptionKind.SseC)]
    [InlineData("2+2", "4+4", null)]
    public void Completion_succeeds_while_its_parts_are_swapped_one_after_another(
        string from, string to, EncryptionKind? kind) =>
        CodeChangeRig.Run(
            from,
            to,
            async rig =>
            {
                byte[][] parts = [.. Enumerable.Range(0, 40).Select(index => StoreFixture.Bytes(200, index))];
                string upload = await rig.CreateUploadAsync("a", kind);
                CompletedPart[] named = await rig.PutPartsAsync("a", upload, parts, kind);
                await rig.AdvanceAsync();
                Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync(rig.KeyOf("a", upload, 1)));

                // The client's coordinator is slow, so that a part is swapped between any two of its steps.
                Array.ForEach(rig.Fixture.Drives, drive => drive.Travel =
                    () => rig.Fixture.DelayAsync(TimeSpan.FromMilliseconds(5)));
                Task recoding = RecodeToEndAsync(rig, [.. named.Select(part => rig.KeyOf("a", upload, part.Number))]);
                Assert.Equal(ObjectError.None, (await rig.Fixture.CompleteAsync("a", upload, named)).Error);
                await recoding;

                await rig.AssertContentAsync("a", [.. parts.SelectMany(part => part)]);
                await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));
                Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("a")));
                await rig.AssertContentAsync("a", [.. parts.SelectMany(part => part)]);
            },
            seeds: 4);

    [Fact]
    public void Completion_outlasts_a_swap_before_each_promise() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        byte[][] parts = [.. Enumerable.Range(0, 40).Select(index => StoreFixture.Bytes(200, index))];
        string upload = await rig.CreateUploadAsync("a");
        CompletedPart[] named = await rig.PutPartsAsync("a", upload, parts);
        await rig.AdvanceAsync();
        FaultyDrive drive = rig.Fixture.Drives[0];
        int prepares = drive.CallsOf("Prepare");
        int swaps = 0;
        drive.Travel = async () =>
        {
            if (swaps < drive.CallsOf("Prepare") - prepares)
            {
                await rig.RecodeAsync(rig.KeyOf("a", upload, ++swaps));
                await rig.Fixture.DelayAsync(TimeSpan.FromMilliseconds(30));
            }
        };

        Assert.Equal(ObjectError.None, (await rig.Fixture.CompleteAsync("a", upload, named)).Error);

        drive.Travel = null;
        await rig.AssertContentAsync("a", [.. parts.SelectMany(part => part)]);
    });

    [Fact]
    public void Abandoned_completion_is_withdrawn_and_can_be_repeated() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        string upload = await rig.CreateUploadAsync("a");
        CompletedPart[] named = await rig.PutPartsAsync("a", upload, [Content]);
        FaultyDrive drive = rig.Fixture.Drives[0];
        drive.Miss(("Prepare", drive.CallsOf("Prepare") + 2));
        Assert.False((await rig.Fixture.CompleteAsync("a", upload, named)).IsOk);
        await rig.AdvanceAsync();
        RegisterKey register = RegisterNames.OfUpload(rig.BucketId, "a", upload);

        Assert.Equal(RecodeVerdict.Unavailable, await rig.RecodeAsync(rig.KeyOf("a", upload, 1)));
        Assert.Equal(RecodeVerdict.Unavailable, await rig.RecodeAsync(register));
        rig.Fixture.SkipTime(TimeSpan.FromMinutes(2));
        Assert.Equal(RecodeVerdict.Unavailable, await rig.RecodeAsync(register));
        Assert.Equal(RecodeVerdict.Nothing, await rig.RecodeAsync(register));
        Assert.Equal(RecodeVerdict.Recoded, await rig.RecodeAsync(rig.KeyOf("a", upload, 1)));

        Assert.Equal(ObjectError.None, (await rig.Fixture.CompleteAsync("a", upload, named)).Error);
        await rig.AssertContentAsync("a", Content);
    });

    private static void RefuseHolds(CodeChangeRig rig, bool isRefused) => Array.ForEach(
        rig.Fixture.Drives,
        drive => drive.Refuse = called => isRefused && called == "HoldShards" ? DriveFault.Busy : DriveFault.None);

    private static async Task<byte[]> DrainAsync(PipeReader pipe)
    {
        List<byte> bytes = [];
        ReadResult read;
        do
        {
            read = await pipe.ReadAsync();
            bytes.AddRange(read.Buffer.ToArray());
            pipe.AdvanceTo(read.Buffer.End);
        }
        while (!read.IsCompleted);

        return [.. bytes];
    }

    private static async Task RecodeToEndAsync(CodeChangeRig rig, params RegisterKey[] keys)
    {
        foreach (RegisterKey key in keys)
        {
            while (await rig.RecodeAsync(key) == RecodeVerdict.Unavailable)
            {
                await rig.Fixture.DelayAsync(TimeSpan.FromMilliseconds(10));
            }
        }
    }
}
