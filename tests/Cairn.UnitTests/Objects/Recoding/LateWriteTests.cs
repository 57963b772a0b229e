using Cairn.Drives;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Multipart;
using Cairn.Objects.Versions;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Recoding;

/// <summary>A write that began under the old code succeeds in any later stage, and is then re-encoded.</summary>
public sealed class LateWriteTests
{
    private static readonly WriteCondition Absent = new(MustNotExist: true, IfMatch: null);

    public static TheoryData<string, string, int, CodeChangeStage?> Cases { get; } = ListCases();

    [Theory]
    [MemberData(nameof(Cases))]
    public void Write_that_outlasts_a_stage_succeeds_and_is_recoded(
        string from, string to, int size, CodeChangeStage? stage) =>
        CodeChangeRig.Run(from, to, async rig =>
        {
            byte[] content = StoreFixture.Bytes(size);
            TaskCompletionSource end = new();
            string upload = await rig.CreateUploadAsync("parts", EncryptionKind.SseC);
            PutRequest conditional = StoreFixture.Request("conditional") with { Condition = Absent };
            Task<CompletedPart> part = rig.PutPartAsync("parts", upload, 1, BodyOf(), EncryptionKind.SseC);
            Task<ObjectResult<PutReceipt>>[] puts =
            [
                rig.Store.PutAsync(StoreFixture.Request("blind"), BodyOf(), default).AsTask(),
                rig.Store.PutAsync(conditional, BodyOf(), default).AsTask(),
            ];
            await rig.Fixture.SettleAsync();
            await rig.AdvanceAsync(stage);

            end.SetResult();

            CompletedPart named = await part;
            Assert.Equal(ObjectError.None, (await puts[0]).Error);
            Assert.Equal(ObjectError.None, (await puts[1]).Error);
            await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));
            Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("parts", upload, 1)));
            Assert.Equal(ObjectError.None, (await rig.Fixture.CompleteAsync("parts", upload, named)).Error);
            foreach (string key in new[] { "blind", "conditional", "parts" })
            {
                Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf(key)));
                await rig.AssertContentAsync(key, content);
            }

            TestBody BodyOf() => new(content) { WaitsFor = end.Task };
        });

    [Fact]
    public void Late_write_is_recoded_although_its_node_crashes_first() => CodeChangeRig.Run("3+1", "2+2", async rig =>
    {
        byte[] content = StoreFixture.Bytes(1_500_000);
        TaskCompletionSource end = new();
        ValueTask<ObjectResult<PutReceipt>> put =
            rig.Store.PutAsync(StoreFixture.Request("a"), new TestBody(content) { WaitsFor = end.Task }, default);
        await rig.Fixture.SettleAsync();
        await rig.AdvanceAsync(stage: null);
        rig.Fixture.Drives[0].Refuse = operation => operation == "CreateShard" ? DriveFault.Busy : DriveFault.None;
        end.SetResult();
        Assert.Equal(ObjectError.None, (await put).Error);
        await rig.Fixture.SettleAsync();
        Assert.Equal([new ErasureCode(3, 1)], await rig.ReadCodesAsync(rig.KeyOf("a")));

        await rig.Fixture.CrashAsync();
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));

        Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("a")));
        await rig.AssertContentAsync("a", content);
        foreach (FaultyDrive drive in rig.Fixture.Drives)
        {
            Assert.Empty((await drive.ListMissedAsync(LateWrites.Mark, null, 10, default)).Value!);
        }
    });

    [Fact]
    public void Late_write_is_recoded_if_its_node_never_commits_it() => CodeChangeRig.Run("3+1", "2+2", async rig =>
    {
        byte[] content = StoreFixture.Bytes(1_500_000);
        TaskCompletionSource end = new();
        ValueTask<ObjectResult<PutReceipt>> put =
            rig.Store.PutAsync(StoreFixture.Request("a"), new TestBody(content) { WaitsFor = end.Task }, default);
        await rig.Fixture.SettleAsync();
        await rig.AdvanceAsync(stage: null);
        foreach (FaultyDrive drive in rig.Fixture.Drives)
        {
            drive.Refuse = operation => operation is "Commit" or "Prepare" or "CreateShard" ? DriveFault.Busy : DriveFault.None;
        }

        end.SetResult();
        Assert.Equal(ObjectError.None, (await put).Error);
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));
        await rig.Fixture.CrashAsync();

        await rig.AssertContentAsync("a", content);
        await rig.Fixture.DelayAsync(TimeSpan.FromSeconds(10));

        Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("a")));
    });

    [Fact]
    public void Write_succeeds_although_its_added_shards_take_longer_than_any_promise_lasts() =>
        CodeChangeRig.Run("1+0", "2+2", async rig =>
        {
            byte[] content = StoreFixture.Bytes(3_000_000);
            TaskCompletionSource end = new();
            PutRequest request = StoreFixture.Request("a") with { Condition = Absent };
            ValueTask<ObjectResult<PutReceipt>> put =
                rig.Store.PutAsync(request, new TestBody(content) { WaitsFor = end.Task }, default);
            await rig.Fixture.SettleAsync();
            await rig.AdvanceAsync(stage: null);
            FaultyDrive slow = rig.Fixture.Drives[3];
            slow.Travel = () =>
                slow.Log[^1] == "Write" ? rig.Fixture.DelayAsync(TimeSpan.FromSeconds(3)) : Task.CompletedTask;

            end.SetResult();

            Assert.Equal(ObjectError.None, (await put).Error);
            slow.Travel = null;
            await rig.AssertContentAsync("a", content);
        });

    [Theory]
    [InlineData("1+0", "2+2")]
    [InlineData("2+2", "4+4")]
    public void Upload_with_parts_of_both_codes_is_completed_on_a_quorum_of_the_new_code(string from, string to) =>
        CodeChangeRig.Run(from, to, async rig =>
        {
            byte[][] parts = [StoreFixture.Bytes(300_000), StoreFixture.Bytes(300_001)];
            string upload = await rig.CreateUploadAsync("a");
            CompletedPart first = await rig.PutPartAsync("a", upload, 1, new TestBody(parts[0]));
            await rig.AdvanceAsync();
            CompletedPart second = await rig.PutPartAsync("a", upload, 2, new TestBody(parts[1]));

            Assert.Equal(ObjectError.None, (await rig.Fixture.CompleteAsync("a", upload, first, second)).Error);

            int holders = 0;
            foreach (FaultyDrive drive in rig.Fixture.Drives)
            {
                holders +=
                    (await drive.ReadAsync(rig.KeyOf("a"), null, false, default)).Value.Entries.Count > 0 ? 1 : 0;
            }

            Assert.InRange(holders, rig.Store.Layout.WriteQuorum, rig.Code.Total);
            Assert.Equal([rig.Code], await rig.ReadCodesAsync(rig.KeyOf("a")));
            await rig.AssertContentAsync("a", [.. parts[0], .. parts[1]]);
        });

    [Fact]
    public void Memory_estimates_follow_the_code() => CodeChangeRig.Run("1+0", "2+2", async rig =>
    {
        long before = rig.Store.Transfers.EstimateWrite(null);
        await rig.AdvanceAsync();
        Assert.True(rig.Store.Transfers.EstimateWrite(null) > before);
    });

    private static TheoryData<string, string, int, CodeChangeStage?> ListCases()
    {
        TheoryData<string, string, int, CodeChangeStage?> cases = [];
        CodeChangeStage?[] stages = [CodeChangeStage.Encoding, CodeChangeStage.Joint, null];
        foreach (CodeChangeStage? stage in stages)
        {
            foreach (int size in new[] { 100, 600_000 })
            {
                cases.Add("1+0", "2+2", size, stage);
                cases.Add("2+2", "4+4", size, stage);
            }
        }

        cases.Add("3+1", "2+2", 600_000, null);
        return cases;
    }
}
