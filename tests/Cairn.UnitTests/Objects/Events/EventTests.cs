using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Events;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Events;

public sealed class EventTests
{
    private static readonly TimeSpan RetryTime = TimeSpan.FromMinutes(2);

    [Fact]
    public void A_target_that_was_away_for_days_gets_every_event_in_order() => StoreFixture.Run(seeds: 1, scenario: async store =>
    {
        SimEventTarget target = await AttachAsync(store);
        target.IsAway = true;
        store.World.ExpectsFailure = failure => failure is IOException;
        await store.SetVersioningAsync(BucketVersioning.Enabled);
        PutReceipt put = await store.PutAsync("a");
        await store.DeleteAsync("a");
        await store.DelayAsync(RetryTime * 5);
        store.SkipTime(ChangeLog.MostSilence * 2);
        await store.DeleteAsync("a", put.Version);
        DeliveryStatus away = (await store.Store.Events.ReadStatusAsync(default)).Value![0];
        Assert.Equal(("it is away", put.Version.Birth.Time), (away.Delivery.Error, away.WaitingSince));

        target.IsAway = false;
        await store.DelayAsync(RetryTime);
        Assert.Equal([EventKinds.Put, EventKinds.DeleteMarker, EventKinds.Removal], target.Received.Select(told => told.Kind));
        DeliveryStatus back = (await store.Store.Events.ReadStatusAsync(default)).Value![0];
        Assert.Equal((3, null, null), (back.Delivery.Sent, back.Delivery.Error, back.WaitingSince));
    });

    // A receiver that tags each new object would otherwise be called for ever.
    [Fact]
    public void New_tags_are_no_event_and_a_completed_upload_is_one() => StoreFixture.Run(async store =>
    {
        SimEventTarget target = await AttachAsync(store);
        string upload = await store.CreateUploadAsync("a");
        Assert.True((await store.CompleteAsync("a", upload, [await store.PutPartAsync("a", upload, 1, new byte[7])])).IsOk);
        await store.DelayAsync(RetryTime);
        Assert.True((await store.Store.SetTagsAsync(StoreFixture.Bucket, "a", null, [new("seen", "yes")], default)).IsOk);
        await store.DelayAsync(RetryTime);
        ObjectEvent told = Assert.Single(target.Received);
        Assert.Equal((EventKinds.Completion, 7), (told.Kind, told.Version?.Size));
    });

    [Fact]
    public void A_full_log_costs_a_target_its_oldest_events_and_says_so() => StoreFixture.Run(seeds: 1, scenario: async store =>
    {
        await AttachAsync(store);
        ChangeLog log = store.Store.Changes;
        await log.GiveUpLapsedAsync((await log.ReadStateAsync(default)).Value!, ChangeLog.MostSegments + 1, default);
        Assert.NotNull(Assert.Single((await store.Store.Events.ReadStatusAsync(default)).Value!).LostAt);
    });

    [Fact]
    public void The_log_is_kept_for_a_listener_until_it_goes() => StoreFixture.Run(seeds: 1, scenario: async store =>
    {
        BucketDescription bucket = (await store.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!;
        EventListener listener = store.Store.Events.CreateListener(bucket, new EventRule("", "", EventKinds.Created, "", ""));
        Assert.Null(await listener.StartAsync(default));
        for (int minute = 0; minute < 8; minute++)
        {
            await store.PutAsync($"key{minute}");
            await store.DelayAsync(TimeSpan.FromMinutes(1));
            Assert.Equal($"key{minute}", Assert.Single((await listener.ReadAsync(default))!).Change.Key);
        }

        await store.DelayAsync(ChangeListener.MostSilence * 2);
        await store.PutAsync("unheard");
        await store.DelayAsync(RetryTime);
        Assert.Empty((await store.Store.Changes.ListFollowersAsync(default)).Value!);
        await Assert.ThrowsAsync<IOException>(() => listener.ReadAsync(CancellationToken.None).AsTask());
    });

    private static async Task<SimEventTarget> AttachAsync(StoreFixture store)
    {
        SimEventTarget target = new();
        target.Attach(store.Store);
        Assert.Null(await store.Store.Events.EnsureQueueAsync(target.Name, default));
        return target;
    }
}
