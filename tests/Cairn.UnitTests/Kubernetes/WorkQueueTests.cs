using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using Xunit;

namespace Cairn.UnitTests.Kubernetes;

public sealed class WorkQueueTests
{
    private static readonly ResourceKey Key = new(ResourceKind.Bucket, "shop", "photos");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Changes_during_a_pass_cause_one_more_pass_after_it()
    {
        ResourceKey other = Key with { Name = "other" };
        WorkQueue queue = new(new RecordedTime());
        queue.Add(Key);
        await queue.TakeAsync(Token);
        queue.Add(Key);
        queue.Add(Key);
        queue.Add(other);
        queue.Complete(Key, delay: null);

        Assert.Equal(other, await queue.TakeAsync(Token));
        Assert.Equal(Key, await queue.TakeAsync(Token));
        Assert.False(queue.TakeAsync(Token).IsCompleted);
    }

    [Fact]
    public async Task The_backoff_grows_to_its_limit_and_a_success_resets_it()
    {
        RecordedTime time = new();
        WorkQueue queue = new(time);
        queue.Add(Key);
        for (int failure = 0; failure < 9; failure++)
        {
            queue.Fail(await queue.TakeAsync(Token));
            time.Fire!(null);
        }

        queue.Complete(await queue.TakeAsync(Token), TimeSpan.FromMinutes(1));
        time.Fire!(null);
        queue.Fail(await queue.TakeAsync(Token));

        Assert.Equal([0.25, 0.5, 1, 2, 4, 8, 16, 30, 30, 60, 0.25], time.Seconds);
    }

    [Fact]
    public async Task A_store_that_hangs_leaves_workers_for_the_others()
    {
        ResourceKey hanging = new(ResourceKind.Store, "storage", "hanging");
        ResourceKey waiting = Key with { Name = "waiting" };
        WorkQueue queue = new(new RecordedTime());
        for (int index = 0; index < WorkQueue.MaxPassesPerStore; index++)
        {
            queue.Add(Key with { Name = $"stuck-{index}" }, hanging);
            await queue.TakeAsync(Token);
        }

        queue.Add(waiting, hanging);
        queue.Add(waiting);
        queue.Add(Key, hanging with { Name = "healthy" });
        Assert.Equal(Key, await queue.TakeAsync(Token));

        ResourceKey later = Key with { Name = "later" };
        queue.Add(later, hanging);
        queue.Fail(Key with { Name = "stuck-0" });
        foreach (ResourceKey expected in new[] { waiting, later })
        {
            Task<ResourceKey> next = queue.TakeAsync(Token);
            Assert.True(next.IsCompleted);
            Assert.Equal(expected, await next);
            queue.Complete(expected, delay: null);
        }
    }

    private sealed class RecordedTime : TimeProvider
    {
        public List<double> Seconds { get; } = [];

        public TimerCallback? Fire { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Seconds.Add(dueTime.TotalSeconds);
            Fire = callback;
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }
}
