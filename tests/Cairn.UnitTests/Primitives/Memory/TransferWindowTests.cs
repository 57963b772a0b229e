using Cairn.Primitives.Memory;
using Xunit;

namespace Cairn.UnitTests.Primitives.Memory;

/// <summary>A transfer of 400 steps crosses a model link, which has a delay and passes one step at a time.</summary>
public sealed class TransferWindowTests
{
    private const int MiB = 1 << 20;

    private readonly HandTime _time = new();

    [Theory]
    [InlineData(100, 1000, 100, 32, 32)]
    [InlineData(10, 400, 10, 10, 14)]
    [InlineData(0.1, 1000, 0.1, 1, 1)]
    [InlineData(20, 10, 20, 1, 2)]
    [InlineData(0.1, 1000, 50, 1, 4)]
    public void The_window_grows_only_as_far_as_the_delay_requires(double delayMs, int mibPerSecond, double pingMs, int least, int most)
    {
        MemoryShare spare = new(1000 * MiB, maxWaiting: 0, _time);
        Assert.InRange(Transfer(spare, delayMs, mibPerSecond, pingMs), least, most);
        Assert.Equal(0, spare.UsedBytes);
    }

    [Fact]
    public void The_window_grows_only_into_free_memory()
    {
        MemoryShare spare = new(8 * MiB, maxWaiting: 0, _time);
        using MemoryLease? taken = spare.TryReserve(3 * MiB);
        Assert.Equal(6, Transfer(spare, delayMs: 100, mibPerSecond: 1000, pingMs: 100));
        Assert.Equal(1, Transfer(spare: null, delayMs: 100, mibPerSecond: 1000, pingMs: 100));
        Assert.Equal(3, Transfer(spare, delayMs: 100, mibPerSecond: 1000, pingMs: 100, receiver: new(2 * MiB, maxWaiting: 0, _time)));
        Assert.Equal(3 * MiB, spare.UsedBytes);
    }

    /// <returns>The most steps that were in flight at once.</returns>
    private int Transfer(MemoryShare? spare, double delayMs, int mibPerSecond, double pingMs, MemoryShare? receiver = null)
    {
        TransferWindow window = new(new(MiB, 2 * MiB, 32 * MiB), spare, _time, () => TimeSpan.FromMilliseconds(pingMs))
        {
            Receiver = receiver,
        };
        Queue<(TransferWindow.Admission Admission, DateTimeOffset Due)> steps = [];
        DateTimeOffset linkFree = _time.GetUtcNow();
        int most = 0;
        for (int left = 400; left > 0 || steps.Count > 0;)
        {
            for (; left > 0 && window.TryAdmit(MiB) is { } admission; left--)
            {
                linkFree = (linkFree > _time.GetUtcNow() ? linkFree : _time.GetUtcNow()).AddSeconds(1.0 / mibPerSecond);
                steps.Enqueue((admission, linkFree.AddMilliseconds(delayMs)));
            }

            most = Math.Max(most, steps.Count);
            (TransferWindow.Admission next, DateTimeOffset due) = steps.Dequeue();
            _time.Advance(due - _time.GetUtcNow());
            next.NoteArrival();
            next.Dispose();
        }

        return most;
    }
}
