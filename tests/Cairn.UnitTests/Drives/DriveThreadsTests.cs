using Cairn.Drives.Os;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class DriveThreadsTests
{
    [Fact]
    public async Task Blocked_calls_get_more_threads_up_to_the_limit()
    {
        const int Count = 5;
        CancellationToken token = TestContext.Current.CancellationToken;
        using DriveThreads threads = new("test", Count, limit: 100);
        using Barrier together = new(Count);

        int[] ids = await Task.WhenAll(Enumerable.Range(0, 2 * Count).Select(_ => threads.RunAsync(() =>
        {
            Assert.True(together.SignalAndWait(TimeSpan.FromSeconds(30), token));
            return Environment.CurrentManagedThreadId;
        })));

        Assert.Equal(Count, ids.Distinct().Count());
    }
}
