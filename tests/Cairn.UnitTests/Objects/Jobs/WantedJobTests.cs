using Cairn.Objects.Engine;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Jobs;

public sealed class WantedJobTests
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_wish_during_a_step_is_followed_by_one_more() => QuorumFixture.Run(1, async store =>
    {
        TaskCompletionSource slow = new();
        int steps = 0;
        WantedJob job = new(store.Engine.Background, store.Engine.Jobs.Add("test"), async _ =>
        {
            steps++;
            await slow.Task;
            return null;
        });
        job.Want();
        await store.DelayAsync(Pause);
        job.Want();
        job.Want();
        Assert.Equal((1, true), (steps, job.IsRunning));
        slow.SetResult();
        await store.DelayAsync(Pause);
        Assert.Equal((2, false), (steps, job.IsRunning));
        job.Want();
        await store.DelayAsync(Pause);
        Assert.Equal((3, false), (steps, job.IsRunning));
    });

    [Fact]
    public void Steps_go_on_after_a_failure_and_while_something_is_left() => QuorumFixture.Run(1, async store =>
    {
        store.World.ExpectsFailure = static _ => true;
        int steps = 0;
        WantedJob job = new(store.Engine.Background, store.Engine.Jobs.Add("test"), _ => ++steps switch
        {
            1 => throw new IOException("no room"),
            2 => ValueTask.FromResult<TimeSpan?>(Pause),
            _ => ValueTask.FromResult<TimeSpan?>(null),
        });
        job.Want();
        await store.DelayAsync(Pause / 2);
        Assert.Equal((2, true), (steps, job.IsRunning));
        await store.DelayAsync(Pause);
        Assert.Equal((3, false), (steps, job.IsRunning));
    });
}
