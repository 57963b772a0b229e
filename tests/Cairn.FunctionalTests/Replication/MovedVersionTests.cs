using Cairn.Client.S3;
using Cairn.Delivery.Replication;
using Cairn.FunctionalTests.Damage;
using Cairn.Objects.Buckets;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;
using static Cairn.FunctionalTests.Replication.ReplicatedPair;

namespace Cairn.FunctionalTests.Replication;

/// <summary>A drain or healing gives a version a fresh ballot, which replication must not take for a client's write.</summary>
public sealed class MovedVersionTests
{
    private static readonly string[] OldKeys = ["imported", "plain", "tagged"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_moved_version_that_is_older_than_the_rule_has_no_status(bool isVersioned)
    {
        await using ReplicatedPair pair = await StartAsync(isVersioned);
        await WriteOldKeysAsync(pair);

        // A new target may find the last writes before it in the change log, so it first reads past them.
        await ConnectAsync(pair.Source, pair.Target, "<Filter><Prefix>first</Prefix></Filter>");
        await PutAsync(pair.Source, "first", "new");
        await WaitForAsync(pair.Target, "first=new");
        await ConnectAsync(pair.Source, pair.Target, "");
        await Waiting.UntilAsync(async () => await FindStatusAsync(pair, "plain") is null ? null : "The worker lacks the rule.");

        await MoveAsync(pair, OldKeys);
        Assert.All(await Task.WhenAll(OldKeys.Select(key => FindStatusAsync(pair, key))), Assert.Null);

        await SetAsync(pair.Source, "lifecycle", "<LifecycleConfiguration><Rule><Status>Enabled</Status>"
            + "<Filter><ObjectSizeGreaterThan>1</ObjectSizeGreaterThan></Filter>"
            + "<Transition><Date>2020-01-01T00:00:00Z</Date><StorageClass>STANDARD_IA</StorageClass></Transition>"
            + "</Rule></LifecycleConfiguration>");
        await pair.Source.Parts.Store.Jobs.ApplyLifecycleAsync(DateTimeOffset.UtcNow, Token);
        Assert.Equal("STANDARD_IA", (await DescribeAsync(pair, "plain")).StorageClass);
        Assert.All(await Task.WhenAll(OldKeys.Select(key => FindStatusAsync(pair, key))), Assert.Null);

        await TagAsync(pair, "plain");
        Assert.NotNull(await FindStatusAsync(pair, "plain"));
        await WaitForAsync(pair.Target, "first=new plain=old");
    }

    [Fact]
    public async Task A_new_version_whose_ballot_is_ahead_is_owed_before_it_reaches_the_log()
    {
        await using ReplicatedPair pair = await StartAsync();
        await ConnectAsync(pair.Source, pair.Target, "");
        await PutAsync(pair.Source, "first", "new");
        ObjectStore store = pair.Source.Parts.Store;
        BucketDescription bucket = (await store.GetBucketAsync(Bucket, Token)).Demand();
        ObjectDescription unlogged =
            await DescribeAsync(pair, "first") with { Key = "second", Birth = Ballot.At(DateTimeOffset.UtcNow.AddHours(1)) };

        // A version that is itself dated in the future stops being owed once the target has read all of the log.
        ObjectDescription future = unlogged with { LastModified = unlogged.Birth.Time };
        await Waiting.UntilAsync(async () =>
            (await VersionDelivery.IsOwedAsync(store, bucket, future, Token)).Demand() ? "The target is behind." : null);
        Assert.True((await VersionDelivery.IsOwedAsync(store, bucket, unlogged, Token)).Demand());
    }

    [Fact]
    public async Task A_listing_after_a_gap_skips_moved_versions_but_not_changed_ones()
    {
        await using ReplicatedPair pair = await StartAsync();
        await WriteOldKeysAsync(pair);
        await Task.Delay(5, Token);
        ReplicationCheckpoint state = new() { RulesSince = DateTimeOffset.UtcNow, ListedFrom = DateTimeOffset.UtcNow };
        await Task.Delay(5, Token);

        await MoveAsync(pair, OldKeys);
        Assert.DoesNotContain(await Task.WhenAll(OldKeys.Select(key => DescribeAsync(pair, key))), state.IsDueInListing);

        await Task.WhenAll(OldKeys.Select(key => TagAsync(pair, key)));
        Assert.All(await Task.WhenAll(OldKeys.Select(key => DescribeAsync(pair, key))), row => Assert.True(state.IsDueInListing(row)));
    }

    [Fact]
    public async Task A_resync_keeps_the_newer_copy_of_a_moved_version()
    {
        await using ReplicatedPair pair = await StartAsync();
        await ConnectAsync(pair.Source, pair.Target, "");
        await PutAsync(pair.Source, "changed", "tuesday");
        await WaitForAsync(pair.Target, "changed=tuesday");
        await pair.Source.Client.DeleteObjectAsync(Bucket, "changed", Token);
        await pair.Source.Client.DeleteBucketAsync(Bucket, Token);
        await pair.Source.Client.CreateBucketAsync(Bucket, Token);
        await PutAsync(pair.Source, "changed", "monday");
        await ConnectAsync(pair.Source, pair.Target, Existing);
        await pair.WaitForStatusAsync("failing changed");

        await MoveAsync(pair, "changed");
        await pair.ResyncAsync();
        await PutAsync(pair.Source, "later", "wednesday");
        await Waiting.UntilAsync(async () => (await pair.ReportAsync()).SentVersions > 0 ? null : "Nothing is sent.");

        await pair.WaitForStatusAsync("failing changed");
        Assert.Equal("changed=tuesday later=wednesday", await ReadAsync(pair.Target));
    }

    private static async Task WriteOldKeysAsync(ReplicatedPair pair)
    {
        S3Request import = new S3Request(HttpMethod.Put, Bucket, "imported") { Body = "old"u8.ToArray() }.With("versionId", "null")
            .WithHeaders([new("x-minio-source-replication-request", "true"), new("x-minio-source-mtime", "2020-01-01T00:00:00Z")]);
        using HttpResponseMessage imported = await pair.Source.Client.SendRequestAsync(import, Token);
        await PutAsync(pair.Source, "plain", "old");
        await PutAsync(pair.Source, "tagged", "old");
        await TagAsync(pair, "tagged");
        await WriteBacks.AwaitCommitsAsync(pair.Source.Parts.Store, Token);
    }

    private static async Task TagAsync(ReplicatedPair pair, string key)
    {
        byte[] tags = "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>"u8.ToArray();
        using HttpResponseMessage tagged = await pair.Source.Client.SendRequestAsync(
            new S3Request(HttpMethod.Put, Bucket, key) { Body = tags }.With("tagging", ""), Token);
    }

    private static async Task MoveAsync(ReplicatedPair pair, params string[] keys)
    {
        foreach (string key in keys)
        {
            DateTimeOffset before = (await DescribeAsync(pair, key)).WrittenAtLatest;
            await WriteBacks.SettleAsync(pair.Source.Parts.Store, Bucket, key, Token);
            await Waiting.UntilAsync(async () => (await DescribeAsync(pair, key)).WrittenAtLatest > before ? null : "The ballot is old.");
        }
    }

    private static async Task<ObjectDescription> DescribeAsync(ReplicatedPair pair, string key) =>
        (await pair.Source.Parts.Store.DescribeAsync(Bucket, key, null, Token)).Demand();

    private static async Task<string?> FindStatusAsync(ReplicatedPair pair, string key) =>
        await VersionDelivery.FindStatusAsync(pair.Source.Parts.Store, Bucket, await DescribeAsync(pair, key), Token);
}
