using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Locks;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Rebalance;
using Xunit;

namespace Cairn.UnitTests.Objects.Lifecycle;

/// <summary>Between the look at a version and its end anything may happen to it: what was not judged stays.</summary>
public sealed class VersionExpiryTests
{
    private const string Key = "key";
    private static readonly KeyValuePair<string, string>[] Tags = [new("keep", "yes")];

    [Fact]
    public void A_current_version_gets_a_delete_marker_once() => Run(async (store, expiry) =>
    {
        RegisterValue version = await PutAsync(store);
        Assert.True(await expiry(Expired(version)));
        ResolvedRegister state = await ReadAsync(store, version.Slot);
        Assert.True(VersionRecordCodec.DecodeHead(state.Current!.Body.Span).IsDeleteMarker);
        Assert.Equal(version.Ballot, state.Slot!.Ballot);
        Assert.False(await expiry(Expired(version)));
    });

    [Fact]
    public void A_version_that_was_replaced_meanwhile_gets_no_delete_marker() => Run(async (store, expiry) =>
    {
        RegisterValue judged = await PutAsync(store);
        RegisterValue newer = await PutAsync(store);
        Assert.False(await expiry(Expired(judged)));
        Assert.Equal(newer.Slot, (await ReadAsync(store, newer.Slot)).Current!.Slot);
    });

    [Fact]
    public void A_replaced_version_goes_unless_its_tags_have_changed() => Run(async (store, expiry) =>
    {
        RegisterValue first = await PutAsync(store);
        RegisterValue second = await PutAsync(store);
        await PutAsync(store);
        ObjectResult<RegisterValue?> tagged = await store.Quorum.MutateAsync(
            KeyOf(),
            second.Slot,
            _ => MutationDecision.Accept(new RegisterDraft { Slot = second.Slot, Body = Encode(RecordFields.None) }),
            default);
        Assert.Equal(ObjectError.None, tagged.Error);
        Assert.True(await expiry(Replaced(first)));
        Assert.False(await expiry(Replaced(second)));
        Assert.Null((await ReadAsync(store, first.Slot)).Slot);
        Assert.NotNull((await ReadAsync(store, second.Slot)).Slot);
    });

    [Fact]
    public void A_replaced_version_that_is_current_again_stays() => Run(async (store, expiry) =>
    {
        RegisterValue judged = await PutAsync(store);
        RegisterValue newer = await PutAsync(store);
        await store.Quorum.MutateAsync(
            KeyOf(), newer.Slot, _ => MutationDecision.Accept(new RegisterDraft { Slot = newer.Slot, IsRemoval = true }), default);
        Assert.False(await expiry(Replaced(judged)));
        Assert.Equal(judged.Slot, (await ReadAsync(store, judged.Slot)).Current!.Slot);
    });

    [Fact]
    public void A_locked_version_stays() => Run(async (store, expiry) =>
    {
        Retention retention = new(RetentionMode.Governance, store.World.Root.Time.GetUtcNow().AddDays(1));
        RegisterValue kept = await PutAsync(store, RecordFields.None.WithRetention(retention));
        RegisterValue held = await PutAsync(store, RecordFields.None.WithLegalHold(true));
        await PutAsync(store);
        Assert.False(await expiry(Replaced(kept)));
        Assert.False(await expiry(Replaced(held)));
        Assert.NotNull((await ReadAsync(store, kept.Slot)).Slot);
    });

    [Fact]
    public void A_transition_labels_a_locked_version_and_keeps_its_lock() => Run(async (store, expiry) =>
    {
        RegisterValue held = await PutAsync(store, RecordFields.None.WithLegalHold(true));
        await PutAsync(store);
        Assert.True(await expiry(Replaced(held) with { NewClass = "GLACIER_IR" }));

        // This verdict was made before the first transition.
        Assert.False(await expiry(Replaced(held) with { NewClass = "STANDARD_IA" }));
        VersionRecord record = VersionRecordCodec.Decode((await ReadAsync(store, held.Slot)).Slot!, withParts: false);
        Assert.Equal(("GLACIER_IR", "STANDARD"), (record.ShownClass, record.StorageClass));
        Assert.True(record.Fields.LegalHold);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void While_a_key_has_a_lost_version_no_other_noncurrent_one_goes(bool isTheLostOne) => Run(async (store, expiry) =>
    {
        RegisterValue older = await PutAsync(store);
        RegisterValue newer = await PutAsync(store);
        Assert.True(await store.Engine.Losses.TryAddAsync(KeyOf(), isTheLostOne ? older.Slot : newer.Slot, isUndecided: false));
        Assert.Equal(isTheLostOne, await expiry(Replaced(older)));
    });

    [Theory]
    [InlineData(nameof(Surroundings.IsOwed))]
    [InlineData(nameof(Surroundings.IsQueued))]
    public void A_version_stays_while_its_key_waits_for_replication(string reason) => Run(
        new Surroundings { IsOwed = reason == nameof(Surroundings.IsOwed), IsQueued = reason == nameof(Surroundings.IsQueued) },
        async (store, expiry) =>
        {
            RegisterValue older = await PutAsync(store);
            await PutAsync(store);
            Assert.False(await expiry(Replaced(older)));
            Assert.NotNull((await ReadAsync(store, older.Slot)).Slot);
        });

    [Theory]
    [InlineData("nothing")]
    [InlineData("an excused site")]
    [InlineData("a filter")]
    [InlineData("a removal")]
    [InlineData("an older version")]
    public void A_site_keeps_a_delete_marker_that_may_hide_a_version(string doubt) => Run(
        new Surroundings { HasExcusedSite = doubt == "an excused site", HasFilter = doubt == "a filter" },
        async (store, expiry) =>
        {
            byte[] sites = BucketRecordCodec.Encode(new BucketRecord { Id = new BucketId(8), State = BucketState.Live });
            await WriteAsync(RegisterKey.Of(RegisterSpace.Buckets, default, Encoding.UTF8.GetBytes(BucketCatalog.SitesBucket)), sites);
            await (doubt == "an older version" ? PutAsync(store) : Task.CompletedTask);
            if (doubt == "a removal")
            {
                RegisterKey removal = RegisterNames.OfObject(new BucketId(8), $"{SiteRecords.RemovalPrefix}bucket/{Key}");
                await WriteAsync(removal, Encode(RecordFields.None));
            }

            RegisterValue marker = await PutAsync(store);
            Assert.Equal(doubt == "nothing", await expiry(new(marker, new(Key, marker.Birth.Time) { IsDeleteMarker = true }, "rule")));

            async Task WriteAsync(RegisterKey key, byte[] body) =>
                (await store.Quorum.WriteAsync(key, new RegisterDraft { Slot = VersionId.Null, Body = body }, default)).Demand();
        });

    [Theory]
    [InlineData(-30, -48)]
    [InlineData(30, 0)]
    public void A_site_applies_its_rules_only_up_to_a_midnight_that_it_knows_all_about(int knownHours, int expectedHours) =>
        QuorumFixture.Run(1, async store =>
        {
            DateTimeOffset midnight = LifecycleDay.Real.BeginOf(store.World.Root.Time.GetUtcNow());
            SiteRecords site = new(store.Engine, null!, null!, null!) { View = new Surroundings { Known = midnight.AddHours(knownHours) } };
            SiteGuard guard = new(site, LifecycleDay.Real, store.Engine.Environment.Time);
            Assert.Equal(midnight.AddHours(expectedHours), await guard.FindMidnightAsync("bucket", midnight, default));
        });

    [Fact]
    public void Nothing_goes_in_a_bucket_that_was_created_again_under_the_same_name() => Run(
        new Surroundings { JudgedBucket = new BucketId(6) },
        async (store, expiry) =>
        {
            RegisterKey former = RegisterNames.OfObject(new BucketId(6), Key);
            RegisterDraft draft = new() { Body = Encode(RecordFields.None) };
            Assert.False(await expiry(Expired((await store.Quorum.WriteAsync(former, draft, default)).Demand())));
        });

    private static void Run(Func<QuorumFixture, Func<LifecycleVerdict, Task<bool>>, Task> scenario) => Run(around: null, scenario);

    private static void Run(Surroundings? around, Func<QuorumFixture, Func<LifecycleVerdict, Task<bool>>, Task> scenario) =>
        QuorumFixture.Run(4, async store =>
        {
            await store.MakeBucketAsync();
            BucketCatalog catalog = new(store.Quorum, store.Engine.Environment, peers: null);
            ObjectResult<BucketDescription> bucket = await catalog.UpdateAsync(
                "bucket", found => found with { Versioning = BucketVersioning.Enabled }, default);
            Assert.True(bucket.IsOk);
            VersionRequirement requirement = new(store.Engine, new LayoutOfOne(store.Engine.Layout));
            SiteRecords site = new(store.Engine, null!, catalog, requirement) { View = around };
            VersionExpiry expiry = new(new ObjectWrites(store.Engine, site, null!, null!), new BucketWrites(catalog, null!))
            {
                Sites = new SiteGuard(site, LifecycleDay.Real, store.Engine.Environment.Time),
                Losses = store.Engine.Losses,
                IsOwedAsync = (_, _, _) => new(around?.IsOwed == true),
            };
            BucketDescription judged = bucket.Value with { Id = around?.JudgedBucket ?? bucket.Value.Id };
            await scenario(store, async verdict =>
            {
                ObjectResult<bool> ended = await expiry.EndAsync(judged, Key, verdict, store.World.Root.Time.GetUtcNow(), default);
                Assert.Equal(ObjectError.None, ended.Error);
                return ended.Value;
            });
        });

    private static LifecycleVerdict Expired(RegisterValue version) => new(version, new(Key, version.Birth.Time), "rule");

    private static LifecycleVerdict Replaced(RegisterValue version) =>
        new(version, new(Key, version.Birth.Time) { NoncurrentSince = version.Birth.Time, Newer = 1 }, "rule");

    private static RegisterKey KeyOf() => RegisterNames.OfObject(new BucketId(7), Key);

    private static byte[] Encode(RecordFields fields) => VersionRecordCodec.Encode(new VersionRecord { Tags = Tags, Fields = fields });

    private static async Task<RegisterValue> PutAsync(QuorumFixture store, RecordFields? fields = null)
    {
        ObjectResult<RegisterValue> written = await store.Quorum.WriteAsync(
            KeyOf(), new RegisterDraft { Body = Encode(fields ?? RecordFields.None) }, default);
        Assert.True(written.IsOk);
        return written.Value;
    }

    private static async Task<ResolvedRegister> ReadAsync(QuorumFixture store, VersionId slot)
    {
        ObjectResult<ResolvedRegister> read = await store.Quorum.ReadAsync(KeyOf(), slot, withInline: false, default);
        Assert.True(read.IsOk);
        return read.Value;
    }

    /// <summary>What replication and the other sites say. Unless a property is set, they are up to date.</summary>
    private sealed class Surroundings : ISiteView
    {
        public bool IsOwed { get; init; }

        public bool IsQueued { get; init; }

        public bool HasExcusedSite { get; init; }

        public bool HasFilter { get; init; }

        public BucketId? JudgedBucket { get; init; }

        public DateTimeOffset Known { get; init; } = DateTimeOffset.MaxValue.AddDays(-1);

        public bool KnowsDerivedMarkers => false;

        public DateTimeOffset GetComplete(string bucket, bool heedsExcuses) =>
            !HasExcusedSite ? Known : heedsExcuses ? DateTimeOffset.MaxValue : DateTimeOffset.UnixEpoch;

        public ValueTask<bool> IsQueuedAsync(string bucket, string key, CancellationToken cancellationToken) => new(IsQueued);

        public ValueTask<bool> ReceivesAllAsync(string bucket, string key, CancellationToken cancellationToken) => new(!HasFilter);

        public ValueTask<string?> FindCopyAsync(SlotName name, CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask ResyncAsync(CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
