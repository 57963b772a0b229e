using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Objects.Quorum;

/// <summary>Method: answers of a drive after given times, and when the next one would count as late.</summary>
public sealed class DriveTimingTests
{
    // Regression: on busy nodes a sixth of all small reads were asked twice.
    [Theory]
    [InlineData(1, 15, 25)]
    [InlineData(100, 100, 200)]
    public void A_pause_as_every_busy_node_makes_it_is_not_late(int answerMs, int atLeastMs, int atMostMs)
    {
        var world = new World(1);
        world.Run(async () =>
        {
            var timing = new DriveTiming(world.Root.Time, TimeSpan.FromSeconds(30));
            for (int answer = 0; answer < 100; answer++)
            {
                CallQueue.Ticket started = timing.Begin(DriveCall.Read);
                await world.DelayAsync(TimeSpan.FromMilliseconds(answerMs));
                timing.End(DriveCall.Read, started, DriveFault.None);
            }

            Assert.InRange(timing.HedgeDelayOf(DriveCall.Read).TotalMilliseconds, atLeastMs, atMostMs);
        });
    }
}
