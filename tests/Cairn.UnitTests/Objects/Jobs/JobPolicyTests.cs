using Cairn.Primitives.Jobs;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Jobs;

public sealed class JobPolicyTests
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    // The fixture fails the test if the job logs a warning.
    [Fact]
    public void A_job_whose_owner_reports_failures_shows_the_error_but_is_not_failing() => QuorumFixture.Run(1, async store =>
    {
        List<string?> reports = [];
        JobPolicy policy = new() { RetryDelay = static _ => Period, Report = failure => reports.Add(failure?.Message) };
        int attempts = 0;
        Task running = store.Engine.Jobs.RunAsync(
            "test", policy, _ => ++attempts <= 2 ? throw new IOException("offline") : ValueTask.FromResult<TimeSpan?>(null), default);

        await store.DelayAsync(Period / 2);
        JobStatus status = StatusOf(store);
        Assert.Equal((1, JobState.Running, "retrying", "offline"), (attempts, status.State, status.Progress.Text, status.Error));

        await running;
        string?[] expected = ["offline", "offline", null];
        Assert.Equal(expected, reports);
        Assert.DoesNotContain(store.Engine.Jobs.GetStatus(), job => job.Name == "test");
    });

    [Fact]
    public void A_job_without_delays_stops_even_if_its_step_ignores_the_token() => QuorumFixture.Run(1, async store =>
    {
        using CancellationTokenSource stop = new();
        int steps = 0;
        await store.Engine.Jobs.RunAsync(
            "test",
            JobPolicy.Default,
            _ =>
            {
                stop.Cancel();
                return ValueTask.FromResult<TimeSpan?>(++steps < 10 ? TimeSpan.Zero : null);
            },
            stop.Token);
        Assert.Equal(1, steps);
    });

    [Fact]
    public void A_job_is_idle_until_it_is_woken_and_shows_an_error_that_its_step_handled() => QuorumFixture.Run(1, async store =>
    {
        TaskCompletionSource wake = new();
        JobPolicy policy = new() { WaitAsync = (_, _) => wake.Task };
        int steps = 0;
        Task running = store.Engine.Jobs.RunAsync(
            "test", policy, _ => ValueTask.FromResult<TimeSpan?>(++steps == 1 ? Period : null), default);

        await store.DelayAsync(Period * 2);
        store.Engine.Jobs.NoteError("test", "one table is damaged");
        JobStatus status = StatusOf(store);
        Assert.Equal((1, JobState.Idle, "one table is damaged"), (steps, status.State, status.Error));

        wake.SetResult();
        await running;
        Assert.Equal(2, steps);
    });

    private static JobStatus StatusOf(QuorumFixture store) => store.Engine.Jobs.GetStatus().Single(job => job.Name == "test");
}
