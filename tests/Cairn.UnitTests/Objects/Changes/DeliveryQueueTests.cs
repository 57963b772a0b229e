using Cairn.Objects.Changes;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Changes;

/// <summary>An item is written as "key" or "key:change". All times are simulated.</summary>
public sealed class DeliveryQueueTests
{
    [Fact]
    public void A_slow_item_holds_up_its_own_key_and_the_position_but_no_other_key() => StoreFixture.Run(async store =>
    {
        Worker worker = new(store);
        worker.Add("a:slow", "b:1");
        worker.Add("b:2");
        worker.Add("a:2", "b:3");
        await worker.RunUntilAsync(() => worker.Received.Count == 3);
        Assert.Equal(["b:1", "b:2", "b:3"], worker.Received);
        Assert.Empty(worker.Finished);

        await worker.RunUntilAsync(() => worker.Queue.IsEmpty);
        Assert.Equal(["a:slow", "a:2"], worker.Received[3..]);
        Assert.Equal(["a:slow", "b:2", "a:2"], worker.Finished);
    });

    [Fact]
    public void A_failing_target_is_probed_with_one_item_and_then_gets_everything() => StoreFixture.Run(async store =>
    {
        Worker worker = new(store) { Capacity = 0 };
        worker.Add("a:1", "b", "a:2");
        await worker.RunUntilAsync(() => worker.Failures == 2);
        await worker.Queue.RunAsync(worker, hasMore: false, default);
        Assert.Equal((3, "slow down", 0), (worker.Failures, worker.Queue.Error, worker.Finished.Count));

        worker.Capacity = 2;
        await worker.RunUntilAsync(() => worker.Queue.IsEmpty);
        Assert.Equal(("a:1", 3, null), (worker.Received[0], worker.Received.Count, worker.Queue.Error));
    });

    [Theory]
    [InlineData(1000, 64, 0)]
    [InlineData(20, 20, 40)]
    public void The_window_grows_to_the_limit_or_to_what_the_target_takes(int capacity, int peak, int maxFailures) =>
        StoreFixture.Run(seeds: 1, scenario: async store =>
        {
            Worker worker = new(store) { Capacity = capacity };
            worker.Add([.. Enumerable.Range(0, 1000).Select(number => $"{number}")]);
            await worker.RunUntilAsync(() => worker.Queue.IsEmpty);
            Assert.Equal((1000, peak), (worker.Received.Count, worker.Peak));
            Assert.InRange(worker.Failures, 0, maxFailures);
        });

    [Fact]
    public void Clearing_waits_for_the_items_in_flight_and_finishes_no_page() => StoreFixture.Run(async store =>
    {
        Worker worker = new(store);
        worker.Add("a:slow");
        worker.Add([.. Enumerable.Repeat("a:dropped", 5000)]);
        await worker.Queue.RunAsync(worker, hasMore: true, default);
        Assert.True(worker.Queue.IsFull);
        await worker.Queue.ClearAsync(worker, error: null, default);
        Assert.False(worker.Queue.IsFull);

        worker.Add("a:new");
        await worker.RunUntilAsync(() => worker.Queue.IsEmpty);
        Assert.Equal(["a:slow", "a:new"], worker.Received);
        Assert.Equal(["a:new"], worker.Finished);
    });

    private sealed class Worker(StoreFixture store) : IDeliverySender<string, bool>
    {
        private int _inFlight;

        public DeliveryQueue<string, bool> Queue { get; } = new(store.Store.Changes, item => item.Split(':')[0]);

        public int MaxInFlight => 64;

        /// <summary>The target fails a request while it has this many in progress.</summary>
        public int Capacity { get; set; } = int.MaxValue;

        public int Peak { get; private set; }

        public int Failures { get; private set; }

        public List<string> Received { get; } = [];

        /// <summary>The first item of each finished page.</summary>
        public List<string> Finished { get; } = [];

        public void Add(params string[] items) => Queue.Add(items, since: null, () => Finished.Add(items[0]));

        public async Task RunUntilAsync(Func<bool> holds)
        {
            for (int runs = 0; !holds(); runs++)
            {
                Assert.True(runs < 1000, "The queue makes no progress.");
                await Queue.RunAsync(this, hasMore: false, default);
                if (Queue.Error is not null)
                {
                    await store.DelayAsync(TimeSpan.FromSeconds(1));
                }
            }
        }

        public async Task<bool> SendAsync(string item, CancellationToken stopping)
        {
            if (_inFlight >= Capacity)
            {
                Failures++;
                return false;
            }

            Peak = Math.Max(Peak, ++_inFlight);
            await store.DelayAsync(TimeSpan.FromMilliseconds(item.EndsWith("slow", StringComparison.Ordinal) ? 5000 : 50));
            _inFlight--;
            Received.Add(item);
            return true;
        }

        public ValueTask<(bool IsDone, string? Error)> SettleAsync(string item, bool outcome, CancellationToken stopping) =>
            new((outcome, outcome ? null : "slow down"));
    }
}
