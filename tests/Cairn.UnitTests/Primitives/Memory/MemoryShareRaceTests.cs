using Cairn.Primitives.Memory;
using Xunit;

namespace Cairn.UnitTests.Primitives.Memory;

public sealed class MemoryShareRaceTests
{
    // Nothing follows the release in a round, so a waiter that it missed would not be woken by a later one.
    [Theory]
    [InlineData(int.MaxValue)]
    [InlineData(1)]
    public async Task A_lease_that_ends_while_another_thread_begins_to_wait_wakes_it(int maxLeases)
    {
        MemoryShare share = new(10, maxWaiting: 1, TimeProvider.System) { MaxLeases = maxLeases };
        for (int round = 0; round < 2000; round++)
        {
            Task released = Task.Run(share.TryReserve(6)!.Dispose, TestContext.Current.CancellationToken);
            Thread.SpinWait(round % 100);
            Task<MemoryLease?> waiting =
                share.TryReserveAsync(7, Timeout.InfiniteTimeSpan, TestContext.Current.CancellationToken).AsTask();
            await released;
            Assert.Equal((0, 7L), (share.Waiting, share.UsedBytes));
            (await waiting)!.Dispose();
        }
    }
}
