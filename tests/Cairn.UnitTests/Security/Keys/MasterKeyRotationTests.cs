using System.IO.Pipelines;
using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Healing;
using Cairn.Objects.Multipart;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Security.Keys;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Security.Keys;

/// <summary>
/// Method: objects are encrypted with one key, another one takes its place, and after the rotation the first one is taken away:
/// everything must be readable still.
/// </summary>
public sealed class MasterKeyRotationTests
{
    private const string Bucket = StoreFixture.Bucket;
    private const string Old = "old:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\n";
    private const string OtherOld = "old://////////////////////////////////////////8=\n";
    private const string Next = "next:ICEiIyQlJicoKSorLC0uLzAxMjM0NTY3ODk6Ozw9Pj8=\n";

    private static readonly EncryptionRequest SseS3 = new(EncryptionKind.SseS3);
    private static readonly EncryptionRequest SseKms = new(EncryptionKind.SseKms) { MasterKey = "old", Context = "eyJhIjoiYiJ9" };
    private static readonly CustomerKey Customer = new(new byte[CustomerKey.Size]);

    [Fact]
    public void After_a_rotation_nothing_needs_the_former_key() => Run(async (store, keys) =>
    {
        await store.SetVersioningAsync(BucketVersioning.Enabled);
        PutReceipt first = await PutAsync(store, "a", "first", SseS3);
        await PutAsync(store, "a", "second", SseKms);
        await PutAsync(store, "b", "third", new EncryptionRequest(EncryptionKind.SseC) { CustomerKey = Customer });
        await store.PutAsync("c", "plain");
        await store.DeleteAsync("a");
        ObjectResult<UploadDescription> upload = await store.Store.CreateUploadAsync(
            StoreFixture.Request("d") with { Encryption = SseS3 }, null, null, default);
        ObjectDescription before = await store.DescribeAsync("a", first.Version);

        keys.Take(MasterKeyText.Parse(Next + Old), "file");
        PassStatus done = await RotateAsync(store);
        Assert.Equal((3, 0), (done.Counts.Changed, done.Counts.Failed));
        Assert.Equal(["next"], await FindNeededAsync(store));

        keys.Take(MasterKeyText.Parse(Next), "file");
        Assert.Equal("first", await ReadAsync(store, "a", first.Version));
        ObjectDescription after = await store.DescribeAsync("a", first.Version);
        Assert.Equal((before.ETag, before.LastModified, before.Size), (after.ETag, after.LastModified, after.Size));
        Assert.Equal("third", await ReadAsync(store, "b", customerKey: Customer));
        string id = upload.Value!.UploadId;
        ObjectResult<ObjectPart> part = await store.Store.PutPartAsync(
            Bucket, "d", id, 1, new TestBody(Encoding.UTF8.GetBytes("fourth")), default);
        Assert.True((await store.CompleteAsync("d", id, new CompletedPart(1, part.Value!.ETag, null))).IsOk);
        Assert.Equal("fourth", await ReadAsync(store, "d"));

        // Repeated, it finds nothing to do.
        Assert.Equal(0, (await RotateAsync(store)).Counts.Changed);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Revert_never_returns_a_version_that_cannot_be_decrypted(bool rotates) => Run(async (store, keys) =>
    {
        await PutAsync(store, "a", "earlier", SseS3);
        await store.SettleAsync();
        BucketId bucket = (await store.Store.GetBucketAsync(Bucket, default)).Demand().Id;
        RegisterKey key = RegisterNames.OfObject(bucket, "a");
        await RecordDamage.CopyAsync(store.Drives, key, Fallbacks.KeyOf(key), body => body);
        await store.PutAsync("a", "lost");
        await store.SettleAsync();
        keys.Take(MasterKeyText.Parse(Next + Old), "file");
        Assert.Equal(0, rotates ? (await RotateAsync(store)).Counts.Failed : 0);
        keys.Take(MasterKeyText.Parse(Next), "file");
        await RecordDamage.SetFormatAsync(store.Drives, key);
        await Assert.ThrowsAnyAsync<IOException>(
            () => store.Store.Exact.ReadAsync(
                bucket, "a", VersionId.Null, _ => Task.CompletedTask, CancellationToken.None));
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        string id = Assert.Single((await store.Store.Lost.ListAsync(null, 10, default)).Versions).Id;

        if (!rotates)
        {
            string? refusal = await store.Store.Lost.RevertAsync(id, isForced: true, default);
            Assert.Contains("master key old", refusal, StringComparison.Ordinal);
            keys.Take(MasterKeyText.Parse(Next + Old), "file");
        }

        Assert.Null(await store.Store.Lost.RevertAsync(id, isForced: true, default));
        Assert.Equal("earlier", await ReadAsync(store, "a"));
    });

    [Fact]
    public void A_key_stays_needed_while_something_is_written_with_it() => Run(async (store, keys) =>
    {
        await PutAsync(store, "a", "text", SseS3);
        TaskCompletionSource slow = new();
        ValueTask<ObjectResult<PutReceipt>> put = store.Store.PutAsync(
            StoreFixture.Request("b") with { Encryption = SseS3 }, new TestBody("slow"u8.ToArray()) { WaitsFor = slow.Task }, default);
        await store.SettleAsync();

        keys.Take(MasterKeyText.Parse(Next + Old), "file");
        ObjectResult<PassStatus> started = await new MasterKeyRotation(store.Store, store.Environment.Time).StartAsync(null, default);
        Assert.True(started.IsOk);
        await store.SettleAsync();
        slow.SetResult();
        Assert.True((await put).IsOk);
        await EndAsync(store);
        Assert.Equal(["next", "old"], await FindNeededAsync(store));

        Assert.Equal(1, (await RotateAsync(store)).Counts.Changed);
        Assert.Equal(["next"], await FindNeededAsync(store));
        keys.Take(MasterKeyText.Parse(Next), "file");
        Assert.Equal("slow", await ReadAsync(store, "b"));
    });

    [Fact]
    public void Nothing_is_written_whose_key_was_taken_away_meanwhile() => Run(async (store, keys) =>
    {
        TaskCompletionSource slow = new();
        ValueTask<ObjectResult<PutReceipt>> put = store.Store.PutAsync(
            StoreFixture.Request("a") with { Encryption = SseS3 }, new TestBody("slow"u8.ToArray()) { WaitsFor = slow.Task }, default);
        await store.SettleAsync();
        keys.Take(MasterKeyText.Parse(Next), "file");
        slow.SetResult();
        Assert.Equal(ObjectError.MasterKeyMissing, (await put).Error);
        Assert.Equal(ObjectError.NoSuchKey, (await store.Store.DescribeAsync(Bucket, "a", null, default)).Error);
    });

    [Fact]
    public void Objects_whose_key_is_missing_stay_as_they_are_and_are_counted() => Run(async (store, keys) =>
    {
        store.World.ExpectsFailure = static failure =>
            failure.Message.StartsWith("The master key old is missing", StringComparison.Ordinal);
        await PutAsync(store, "a", "text", SseS3);
        keys.Take(MasterKeyText.Parse(Next), "file");
        await PutAsync(store, "b", "more", SseS3);
        PassStatus done = await RotateAsync(store);
        Assert.Equal((0, 1), (done.Counts.Changed, done.Counts.Failed));
        Assert.Equal(["next", "old"], await FindNeededAsync(store));

        keys.Take(MasterKeyText.Parse(Next + Old), "file");
        Assert.Equal("text", await ReadAsync(store, "a"));
        Assert.Equal((1, 0), ((await RotateAsync(store)).Counts.Changed, 0));
        Assert.Equal(["next"], await FindNeededAsync(store));
    });

    [Fact]
    public void A_node_looks_at_its_keys_before_it_takes_part_in_a_rotation() => Run(async (store, keys) =>
    {
        store.World.ExpectsFailure = static failure =>
            failure.Message.StartsWith("The master key old is missing", StringComparison.Ordinal);
        await PutAsync(store, "a", "text", SseS3);
        keys.Take(MasterKeyText.Parse(Next), "file");
        Assert.Equal(1, (await RotateAsync(store)).Counts.Failed);
        await store.ReopenAsync();
        Assert.Equal(["next", "old"], await FindNeededAsync(store));
    });

    [Fact]
    public void Nothing_is_acknowledged_under_a_key_that_was_taken_away_meanwhile() => Run(async (store, keys) =>
    {
        TaskCompletionSource slow = new();
        ValueTask<ObjectResult<PutReceipt>> put = store.Store.PutAsync(
            StoreFixture.Request("b") with { Encryption = SseS3 }, new TestBody("slow"u8.ToArray()) { WaitsFor = slow.Task }, default);
        await store.SettleAsync();
        keys.Take(MasterKeyText.Parse(Next), "file");
        slow.SetResult();
        Assert.Equal(ObjectError.MasterKeyMissing, (await put).Error);
    });

    [Fact]
    public void Only_the_named_key_is_replaced() => Run(async (store, keys) =>
    {
        const string third = "third://////////////////////////////////////////8=\n";
        await PutAsync(store, "a", "text", SseS3);
        keys.Take(MasterKeyText.Parse(Next + Old), "file");
        await PutAsync(store, "b", "text", SseS3);
        keys.Take(MasterKeyText.Parse(third + Next + Old), "file");
        MasterKeyRotation rotation = new(store.Store, store.Environment.Time);
        Assert.Equal(ObjectError.UnknownMasterKey, (await rotation.StartAsync("unheard-of", default)).Error);
        Assert.True((await rotation.StartAsync("old", default)).IsOk);
        Assert.Equal(1, (await EndAsync(store)).Counts.Changed);
        Assert.Equal(["next", "third"], await FindNeededAsync(store));
    });

    [Fact]
    public void A_rotation_replaces_a_key_that_has_the_name_of_its_target() => Run(async (store, keys) =>
    {
        await PutAsync(store, "a", "text", SseS3);
        keys.Take(MasterKeyText.Parse(OtherOld + Old), "file");
        await PutAsync(store, "b", "more", SseS3);
        PassStatus done = await RotateAsync(store);
        Assert.Equal((1, 0), (done.Counts.Changed, done.Counts.Failed));
        Assert.Equal(["old"], await FindNeededAsync(store));

        keys.Take(MasterKeyText.Parse(OtherOld), "file");
        Assert.Equal("text", await ReadAsync(store, "a"));
        Assert.Empty((await SurveyAsync(store, keys)).Missing);
    });

    [Fact]
    public void A_survey_reports_each_unrecorded_key_until_it_is_added() => Run(async (store, keys) =>
    {
        await PutUnrecordedAsync(store, keys, "a", Old);
        await PutUnrecordedAsync(store, keys, "b", OtherOld);
        keys.Take(MasterKeyText.Parse(Next), "file");
        Assert.NotNull(keys.GetCoverage().Unknown);
        await MasterKeySurvey.RequestAsync(store.Store.Documents, store.Environment, default);
        Assert.Contains("key old is missing", Assert.Single((await SurveyAsync(store, keys)).Missing), StringComparison.Ordinal);

        // One of the two keys with that name is not enough.
        keys.Take(MasterKeyText.Parse(Next + Old), "file");
        Assert.Single((await SurveyAsync(store, keys)).Missing);
        keys.Take(MasterKeyText.Parse(Next + Old + OtherOld), "file");
        Assert.Empty((await SurveyAsync(store, keys)).Missing);

        // The survey has identified both keys, so each is missed by its fingerprint.
        keys.Take(MasterKeyText.Parse(Next + OtherOld), "file");
        Assert.Contains("old (b024afd3478a71c9)", Assert.Single(keys.GetCoverage().Missing), StringComparison.Ordinal);
    });

    [Fact]
    public void A_rotation_clears_a_missing_key_whose_objects_were_deleted() => Run(async (store, keys) =>
    {
        await PutUnrecordedAsync(store, keys, "a", Old);
        keys.Take(MasterKeyText.Parse(Next), "file");
        await MasterKeySurvey.RequestAsync(store.Store.Documents, store.Environment, default);
        Assert.Single((await SurveyAsync(store, keys)).Missing);

        await store.DeleteAsync("a");
        await RotateAsync(store);
        Assert.Empty((await SurveyAsync(store, keys)).Missing);
    });

    /// <summary>Leaves a version whose key the store has not recorded, as older releases do with those of other sites.</summary>
    private static async Task PutUnrecordedAsync(StoreFixture store, MasterKeyring keys, string key, string masterKey)
    {
        keys.Take(MasterKeyText.Parse(masterKey), "file");
        await PutAsync(store, key, "text", SseS3);
        Assert.True((await store.Store.Documents.DeleteAsync(UsedMasterKeys.DocumentName, default)).Error == ObjectError.None);
    }

    private static async Task<MasterKeyCoverage> SurveyAsync(StoreFixture store, MasterKeyring keys)
    {
        MasterKeySurvey survey = new(store.Store, keys, store.Environment, NullLogger.Instance);
        for (int step = 0; step < 10; step++)
        {
            await survey.StepAsync(default);
            await store.SettleAsync();
        }

        MasterKeyCoverage coverage = store.Store.GetKeyCoverage();
        Assert.Null(coverage.Unknown);
        return coverage;
    }

    private static void Run(Func<StoreFixture, MasterKeyring, Task> scenario) => StoreFixture.RunSeed(
        async store =>
        {
            List<MasterKeyring> made = [];
            store.MakeMasterKeys = environment =>
            {
                made.Add(new MasterKeyring(environment));
                return made[^1];
            };
            await store.ReopenAsync();
            MasterKeyring keys = made[^1];
            keys.Follow(store.Store.Documents);
            keys.Take(MasterKeyText.Parse(Old), "file");
            store.Store.Jobs.StartRotations();
            store.Store.Jobs.StartKeySurveys();
            await scenario(store, keys);
        },
        seed: 1);

    private static async Task<PassStatus> RotateAsync(StoreFixture store)
    {
        ObjectResult<PassStatus> started = await new MasterKeyRotation(store.Store, store.Environment.Time).StartAsync(null, default);
        Assert.Equal(ObjectError.None, started.Error);
        return await EndAsync(store);
    }

    private static async Task<PassStatus> EndAsync(StoreFixture store)
    {
        while (true)
        {
            ObjectResult<PassStatus> status = await store.Store.Jobs.ReadRotationAsync(default);
            if (status.Value!.Ended is not null)
            {
                return status.Value;
            }

            await store.SettleAsync();
        }
    }

    private static async Task<string[]> FindNeededAsync(StoreFixture store)
    {
        ObjectResult<UsedMasterKeys> used = await new MasterKeyRotation(store.Store, store.Environment.Time).SettleAsync(default);
        return [.. used.Value!.Keys.Where(key => key.Unused is null).Select(key => key.Name).Order()];
    }

    private static async Task<PutReceipt> PutAsync(StoreFixture store, string key, string text, EncryptionRequest request)
    {
        ObjectResult<PutReceipt> put = await store.Store.PutAsync(
            StoreFixture.Request(key) with { Encryption = request }, new TestBody(Encoding.UTF8.GetBytes(text)), default);
        Assert.Equal(ObjectError.None, put.Error);
        return put.Value!;
    }

    private static async Task<string> ReadAsync(
        StoreFixture store, string key, VersionId? version = null, CustomerKey? customerKey = null)
    {
        ObjectResult<ObjectReader> opened = await store.Store.OpenAsync(Bucket, key, version, default);
        Assert.Equal(ObjectError.None, opened.Error);
        await using ObjectReader reader = opened.Value!;
        Assert.Equal(ObjectError.None, ObjectEncryption.Open(reader.Description.Encryption, customerKey));
        Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 0));
        await reader.CopyToAsync(pipe.Writer, 0, reader.Description.Size, default);
        await pipe.Writer.CompleteAsync();
        using MemoryStream bytes = new();
        await pipe.Reader.CopyToAsync(bytes);
        return Encoding.UTF8.GetString(bytes.ToArray());
    }
}
