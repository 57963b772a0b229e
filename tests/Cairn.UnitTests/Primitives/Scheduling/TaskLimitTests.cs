using Cairn.Primitives.Scheduling;
using Xunit;

namespace Cairn.UnitTests.Primitives.Scheduling;

public sealed class TaskLimitTests
{
    [Fact]
    public async Task A_task_that_ends_just_after_the_limit_has_ended()
    {
        TaskCompletionSource work = new();
        Assert.True(await work.Task.EndsWithinAsync(TimeSpan.FromSeconds(1), new PassedLimit(work.SetResult)));
    }

    [Fact]
    public async Task A_timeout_of_the_task_itself_passes_through() => await Assert.ThrowsAsync<TimeoutException>(
        async () => await Task.FromException(new TimeoutException()).EndsWithinAsync(TimeSpan.FromSeconds(1), TimeProvider.System));

    /// <summary>Fires each timer at once, and does something before the waiter sees that.</summary>
    private sealed class PassedLimit(Action then) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            callback(state);
            then();
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }
}
