using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Documents;
using Cairn.Objects.Store;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Buckets.Settings;

/// <remarks>Method: settings through the store, over simulated drives; deletions killed at moments chosen by the seed.</remarks>
public sealed class BucketSettingsTests
{
    [Fact]
    public void What_is_set_is_found_through_every_node_at_once() => StoreFixture.RunSeed(
        async fixture =>
        {
            Assert.Null((await FindAsync(fixture.OtherStore)).Find("cors"));
            await SetAsync(fixture, "cors", "rules");
            await SetAsync(fixture, "policy", "text");
            BucketSettings found = await FindAsync(fixture.OtherStore);
            Assert.Equal((StoreFixture.Bucket, "rules", "text"), (found.Bucket, found.Find("cors"), found.Find("policy")));
            await SetAsync(fixture, "cors", null);
            Assert.Null((await FindAsync(fixture.OtherStore)).Find("cors"));
            Assert.Equal("text", (await FindAsync(fixture.OtherStore)).Find("policy"));
        },
        seed: 1,
        arePeers: true);

    [Fact]
    public void That_nothing_is_set_is_known_while_no_drive_answers() => StoreFixture.Run(
        async fixture =>
        {
            BucketDescription bucket = (await fixture.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!;
            await fixture.Store.GetBucketSettingsAsync(bucket, default);
            Array.ForEach(fixture.Drives, drive => drive.IsOffline = true);
            Assert.Same(BucketSettings.None, (await fixture.Store.GetBucketSettingsAsync(bucket, default)).Value);
        },
        seeds: 1);

    [Fact]
    public void Settings_that_no_drive_tells_are_an_error_and_not_none() => StoreFixture.Run(
        async fixture =>
        {
            BucketDescription bucket = (await fixture.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!;
            Array.ForEach(fixture.Drives, drive => drive.IsOffline = true);
            Assert.Equal(ObjectError.ReadQuorumLost, (await fixture.Store.GetBucketSettingsAsync(bucket, default)).Error);
        },
        seeds: 1);

    [Fact]
    public void Taking_away_what_was_never_set_writes_no_document() => StoreFixture.Run(
        async fixture =>
        {
            await SetAsync(fixture, "policy", null);
            Assert.Equal(ObjectError.None, await fixture.Store.DeleteBucketAsync(StoreFixture.Bucket, default));
            await fixture.SettleAsync();
            Assert.Equal(0, fixture.CountRegisters(RegisterSpace.Documents));
            Assert.Equal(ObjectError.NoSuchBucket, (await fixture.Store.UpdateBucketSettingsAsync(
                StoreFixture.Bucket, settings => settings.With("policy", "text"), default)).Error);
        },
        seeds: 1);

    [Fact]
    public void Changes_at_once_do_not_lose_one_another() => StoreFixture.Run(async fixture =>
    {
        string[] names = [.. Enumerable.Range(0, 8).Select(number => "setting" + number)];
        await Task.WhenAll(names.Select(name => SetAsync(fixture, name, name)));
        BucketSettings found = await FindAsync(fixture.Store);
        Assert.All(names, name => Assert.Equal(name, found.Find(name)));
    });

    [Fact]
    public void New_bucket_of_the_name_inherits_nothing_however_the_deletion_was_interrupted()
    {
        int kept = 0;
        int gone = 0;
        for (int delayMs = 0; delayMs < 60; delayMs += 2)
        {
            int killAt = delayMs;
            StoreFixture.RunSeed(
                async fixture =>
                {
                    await SetAsync(fixture, "policy", "old");
                    BucketDescription old = (await fixture.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!;
                    Task<ObjectError> dying = fixture.CallAsync(store => store.DeleteBucketAsync(StoreFixture.Bucket, default));
                    await fixture.DelayAsync(TimeSpan.FromMilliseconds(killAt));
                    await fixture.CrashAsync();
                    await Task.WhenAny(dying);
                    Assert.True(dying.IsCompletedSuccessfully || dying.Exception?.InnerException is ProcessKilledException);
                    ObjectResult<BucketDescription> made = await fixture.Store.CreateBucketAsync(StoreFixture.Bucket, default);
                    bool isSame = made.Value!.Id == old.Id;
                    Assert.Equal(isSame ? "old" : null, (await FindAsync(fixture.Store)).Find("policy"));
                    await fixture.SettleAsync();
                    ObjectError left = (await fixture.Store.Documents.ReadAsync("buckets/" + old.Id, default)).Error;
                    Assert.Equal(isSame ? ObjectError.None : ObjectError.NoSuchDocument, left);
                    kept += isSame ? 1 : 0;
                    gone += isSame ? 0 : 1;
                },
                seed: (ulong)killAt + 1);
        }

        Assert.True(kept > 0 && gone > 0, $"{kept} kept, {gone} gone: the moments miss one side.");
    }

    [Fact]
    public void Setting_written_beside_a_deletion_goes_with_its_bucket() => StoreFixture.Run(
        async fixture =>
        {
            BucketDescription old = (await fixture.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!;
            Task<DocumentResult> set = SetAsync(fixture.OtherStore);
            Assert.Equal(ObjectError.None, await fixture.Store.DeleteBucketAsync(StoreFixture.Bucket, default));
            Assert.Contains((await set).Error, new[] { ObjectError.None, ObjectError.NoSuchBucket });
            Assert.Equal(
                ObjectError.NoSuchDocument, (await fixture.Store.Documents.ReadAsync("buckets/" + old.Id, default)).Error);
        },
        seeds: 30);

    [Fact]
    public void Settings_of_a_newer_release_are_refused_and_not_changed() => StoreFixture.Run(
        async fixture =>
        {
            BucketDescription bucket = (await fixture.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!;
            byte[] newer = Encoding.UTF8.GetBytes("""{"format":2,"bucket":"bucket","settings":{}}""");
            await fixture.Store.Documents.CreateAsync("buckets/" + bucket.Id, newer, default);
            await Assert.ThrowsAsync<RecordFormatException>(() => FindAsync(fixture.Store));
            await Assert.ThrowsAsync<RecordFormatException>(() => SetAsync(fixture, "policy", "text"));
        },
        seeds: 1);

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"format":1,"bucket":"b"}""")]
    [InlineData("""{"format":1,"bucket":"b","settings":[]}""")]
    public void Damaged_settings_are_refused(string content) =>
        Assert.Throws<RecordFormatException>(() => BucketSettingsCodec.Decode(Encoding.UTF8.GetBytes(content)));

    [Fact]
    public void Written_form_stays_as_it_is()
    {
        BucketSettings settings = BucketSettingsCodec.Decode(
            Encoding.UTF8.GetBytes("""{"format":1,"bucket":"photos","settings":{"policy":"{}"}}"""));
        Assert.Equal(
            """{"format":1,"bucket":"photos","settings":{"cors":"x","policy":"{}"}}""",
            Encoding.UTF8.GetString(BucketSettingsCodec.Encode(settings.With("cors", "x"))));
    }

    private static Task<DocumentResult> SetAsync(ObjectStore store) => store.UpdateBucketSettingsAsync(
        StoreFixture.Bucket, settings => settings.With("policy", "text"), default).AsTask();

    private static async Task SetAsync(StoreFixture fixture, string name, string? text) => Assert.Equal(
        ObjectError.None,
        (await fixture.Store.UpdateBucketSettingsAsync(
            StoreFixture.Bucket, settings => settings.With(name, text), default)).Error);

    private static async Task<BucketSettings> FindAsync(ObjectStore store)
    {
        ObjectResult<BucketDescription> bucket = await store.GetBucketAsync(StoreFixture.Bucket, default);
        return (await store.GetBucketSettingsAsync(bucket.Value!, default)).Value!;
    }
}
