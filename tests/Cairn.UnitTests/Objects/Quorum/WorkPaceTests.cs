using Cairn.Objects.Engine;
using Cairn.Primitives.Scheduling;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Quorum;

public sealed class WorkPaceTests
{
    [Fact]
    public void Share_of_repairs_doubles_while_one_more_failure_would_lose_data() => QuorumFixture.Run(
        4,
        async store =>
        {
            foreach ((int offline, int share) in new[] { (0, 25), (1, 25), (2, 50), (1, 25) })
            {
                store.Drives[0].IsOffline = offline > 0;
                store.Drives[1].IsOffline = offline > 1;
                await store.DelayAsync(TimeSpan.FromSeconds(3));
                Assert.Equal(share, store.Engine.Pace.GetShare(BackgroundKind.Repair));
                Assert.Equal(25, store.Engine.Pace.GetShare(BackgroundKind.Routine));
            }
        },
        seeds: 1);

    [Fact]
    public void Running_work_follows_a_change_of_the_setting() => QuorumFixture.Run(
        4,
        async store =>
        {
            int[] shares = new int[500];
            await store.Engine.Pace.RunAsync(BackgroundKind.Routine, shares.Length, WorkAsync, default);
            Assert.Equal((25, 70), (shares[0], shares[^1]));
            Assert.DoesNotContain(0, shares);
            Assert.False(BackgroundScope.IsActive);

            async ValueTask WorkAsync(int item)
            {
                await store.DelayAsync(TimeSpan.FromMilliseconds(1));
                shares[item] = BackgroundScope.CurrentShare;
                store.Engine.Environment.BackgroundShare.Changed = 70;
            }
        },
        seeds: 1);

    // In each millisecond, the clients finish their requests, or a fifth of them if the worker is running.
    [Theory]
    [InlineData(0, 6000, 6000)]
    [InlineData(5, 600, 1800)]
    public void Worker_rests_only_for_clients_that_advance(int requests, int least, int most) => QuorumFixture.Run(
        4,
        async store =>
        {
            WorkPace pace = store.Engine.Pace;
            pace.NoteRequest();
            using BackgroundScope scope = BackgroundScope.Begin(20);
            Task rest = Task.CompletedTask;
            int pieces = 0;
            for (int millisecond = -2000; millisecond < 6000; millisecond++)
            {
                await store.DelayAsync(TimeSpan.FromMilliseconds(1));
                bool isWorking = rest.IsCompleted;
                pieces += isWorking && millisecond >= 0 ? 1 : 0;
                rest = isWorking ? pace.RestAsync(1 << 20, default).AsTask() : rest;
                for (int request = 0; request < (isWorking ? requests / 5 : requests); request++)
                {
                    pace.NoteRequest();
                }
            }

            await rest;
            Assert.InRange(pieces, least, most);
        },
        seeds: 1);
}
