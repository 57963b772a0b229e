using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Jobs;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Jobs;

public sealed class JobTests
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_step_that_throws_is_tried_again_after_growing_pauses_and_then_goes_on() => QuorumFixture.Run(1, async store =>
    {
        store.World.ExpectsFailure = static _ => true;
        Job job = store.Engine.Jobs.Add("test");
        List<TimeSpan> attempts = [];
        store.Engine.Background.Start(stopping => job.RunAsync(
            _ =>
            {
                attempts.Add(store.World.Now);
                return attempts.Count <= 10 ? throw new InvalidOperationException("broken") : ValueTask.FromResult<TimeSpan?>(Period);
            },
            stopping));

        await store.DelayAsync(TimeSpan.FromSeconds(2));
        JobStatus failing = StatusOf(store, "test");
        Assert.Equal((JobState.Failing, "InvalidOperationException: broken"), (failing.State, failing.Error));
        Assert.NotNull(failing.ErrorAt);

        await store.DelayAsync(TimeSpan.FromMinutes(10));
        double[] pauses = [.. attempts.Zip(attempts.Skip(1), (one, next) => Math.Round((next - one).TotalSeconds))];
        Assert.Equal([1, 2, 4, 8, 16, 32, 60, 60, 60, 60, 10, 10], pauses.Take(12));
        JobStatus well = StatusOf(store, "test");
        Assert.Equal((JobState.Idle, "InvalidOperationException: broken"), (well.State, well.Error));
    });

    [Fact]
    public void The_log_tells_once_that_a_job_fails_and_once_that_it_works_again() => QuorumFixture.Run(1, async store =>
    {
        store.World.ExpectsFailure = static _ => true;
        Job job = store.Engine.Jobs.Add("test");
        int attempts = 0;
        await job.RunAsync(
            _ => ++attempts <= 3 ? throw new IOException("no room") : ValueTask.FromResult<TimeSpan?>(null), default);
        string[] lines = [.. store.World.Trace.Window().Where(happened => happened.Source == "log").Select(happened => happened.What)];
        Assert.Equal(
            ["Job test failed and will be retried until it succeeds: no room", "Job test recovered after 3 failures"], lines);
        Assert.NotNull(StatusOf(store, "test").Ended);
    });

    [Fact]
    public void A_record_that_cannot_be_worked_on_is_named_until_it_can() => QuorumFixture.Run(4, async store =>
    {
        store.World.ExpectsFailure = static _ => true;
        await store.MakeBucketAsync();
        Job job = store.Engine.Jobs.Add("test");
        RegisterKey strange = QuorumFixture.Key("strange");
        bool isStrange = true;
        List<RegisterKey> done = [];
        for (int turn = 0; turn < 2; turn++)
        {
            foreach (RegisterKey key in (RegisterKey[])[QuorumFixture.Key("a"), strange, QuorumFixture.Key("b")])
            {
                bool isDone = await job.TryAsync(
                    key,
                    () =>
                    {
                        Assert.False(isStrange && key == strange, "of a newer release");
                        done.Add(key);
                        return ValueTask.CompletedTask;
                    },
                    default);
                Assert.Equal(!isStrange || key != strange, isDone);
            }

            JobStatus status = StatusOf(store, "test");
            Assert.Equal(isStrange ? 1 : 0, status.SetAside);
            Assert.All(status.SetAsideNames, name => Assert.StartsWith("bucket/strange: ", name, StringComparison.Ordinal));
            isStrange = false;
        }

        Assert.Equal(5, done.Count);
    });

    // Regression: the failure was kept for the end, told to nobody until then, and kept the drives from being closed.
    [Fact]
    public void Failed_background_work_is_told_at_once_and_the_drives_are_closed_all_the_same() => QuorumFixture.Run(2, async store =>
    {
        store.World.ExpectsFailure = static _ => true;
        store.Engine.Background.Start(_ => throw new InvalidOperationException("broken"));
        await store.SettleAsync();
        Assert.Equal("InvalidOperationException: broken", StatusOf(store, "calls").Error);
        await store.Engine.DisposeAsync();
        Assert.All(store.Drives, drive => Assert.Equal(DriveState.Offline, drive.State));
    });

    private static JobStatus StatusOf(QuorumFixture store, string name) =>
        store.Engine.Jobs.GetStatus().Single(job => job.Name == name);
}
