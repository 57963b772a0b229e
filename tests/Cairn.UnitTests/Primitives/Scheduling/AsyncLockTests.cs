using Cairn.Primitives.Scheduling;
using Xunit;

namespace Cairn.UnitTests.Primitives.Scheduling;

public sealed class AsyncLockTests
{
    [Fact]
    public async Task A_caller_beyond_the_limit_waits_until_a_holder_releases_the_lock()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        AsyncLock limit = new(maxHolders: 2);
        AsyncLock.Holder first = await limit.AcquireAsync(token);
        using AsyncLock.Holder second = await limit.AcquireAsync(token);
        Task<int> third = limit.RunAsync(() => ValueTask.FromResult(3), token).AsTask();
        Assert.False(third.IsCompleted);

        first.Dispose();
        Assert.Equal(3, await third);
    }

    [Fact]
    public async Task A_cancelled_waiter_does_not_keep_its_place()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using CancellationTokenSource cancellation = new();
        AsyncLock limit = new();
        AsyncLock.Holder holder = await limit.AcquireAsync(token);
        Task<int> cancelled = limit.RunAsync(() => ValueTask.FromResult(1), cancellation.Token).AsTask();
        Task<int> next = limit.RunAsync(() => ValueTask.FromResult(2), token).AsTask();

        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        holder.Dispose();
        Assert.Equal(2, await next);
    }
}
