using Cairn.Objects.Changes;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Changes;

public sealed class DeliveryPolicyTests
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_save_does_not_overwrite_the_checkpoint_of_another_worker() => StoreFixture.Run(async store =>
    {
        DeliveryPolicy policy = new(store.Store.Changes, store.Environment.Time, Period);
        Assert.True(await SaveAsync(policy, [], [1]));
        Assert.False(await SaveAsync(policy, [], [2]));
        Assert.True(await SaveAsync(policy, [1], [2]));
    });

    [Fact]
    public void The_retry_period_starts_when_a_retry_ends() => StoreFixture.Run(seeds: 1, scenario: async store =>
    {
        DeliveryPolicy policy = new(store.Store.Changes, store.Environment.Time, Period);
        int retries = 0;
        await policy.RetryIfDueAsync(RetrySlowlyAsync);
        await policy.RetryIfDueAsync(RetrySlowlyAsync);
        Assert.Equal(1, retries);

        await store.DelayAsync(Period * 2);
        await policy.RetryIfDueAsync(RetrySlowlyAsync);
        Assert.Equal(2, retries);

        async ValueTask RetrySlowlyAsync()
        {
            retries++;
            await store.DelayAsync(Period * 2);
        }
    });

    private static async Task<bool> SaveAsync(DeliveryPolicy policy, byte[] before, byte[] after) =>
        (await policy.TrySaveAsync("events/test", stored => stored?.Content.ToArray() ?? [], before, after, default)).Demand();
}
