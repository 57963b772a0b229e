using Cairn.Primitives.Clocks;
using Cairn.TestSupport.Simulation;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Primitives;

/// <summary>The clock of a single node, which has only its monotonic clock to compare with.</summary>
public sealed class NodeClockTests
{
    private static readonly TimeSpan Days = TimeSpan.FromDays(3);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public void A_step_that_is_taken_back_never_reaches_the_expiry_time() => Run(async (world, clock) =>
    {
        for (int round = 0; round < 10; round++)
        {
            world.Root.Time.Skew = Days;
            Assert.Equal(world.Root.Time.GetUtcNow(), clock.GetUtcNow());
            await world.DelayAsync(Hour);
            Assert.Equal(Days, GetLag(clock));
            world.Root.Time.Skew = TimeSpan.Zero;
            Assert.Equal(TimeSpan.Zero, GetLag(clock));
        }
    });

    [Fact]
    public void A_step_that_lasts_reaches_the_expiry_time_after_the_delay() => Run(async (world, clock) =>
    {
        world.Root.Time.Skew = Days;
        Assert.Equal(Days, GetLag(clock));
        await world.DelayAsync(NodeClock.StepDelay - TimeSpan.FromSeconds(1));
        Assert.Equal(Days, GetLag(clock));
        await world.DelayAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(TimeSpan.Zero, GetLag(clock));
    });

    [Fact]
    public void A_machine_that_is_suspended_again_and_again_keeps_catching_up() => Run(async (world, clock) =>
    {
        for (int round = 0; round < 100; round++)
        {
            world.Root.Time.Skew += Hour;
            Assert.InRange(GetLag(clock), Hour, 2 * NodeClock.StepDelay);
            await world.DelayAsync(Hour);
        }
    });

    [Fact]
    public void A_step_back_applies_at_once() => Run(async (world, clock) =>
    {
        await world.DelayAsync(Hour);
        world.Root.Time.Skew = -Days;
        Assert.Equal(world.Root.Time.GetUtcNow(), clock.GetUtcNow());
        Assert.Equal(TimeSpan.Zero, GetLag(clock));
    });

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_starting_node_reports_only_the_delay_of_its_start(bool hasOthers, bool needsRecord) => Run(async (world, _) =>
    {
        NodeClock clock = new(world.Root.Time, hasOthers, NullLogger.Instance) { NeedsRecord = needsRecord };
        Assert.Equal(TimeSpan.Zero, clock.ExpiryDelay);
        await world.DelayAsync(Hour);
        Assert.Equal(Hour, clock.ExpiryDelay);
        clock.Compare([world.Root.Time.GetUtcNow()], clock.GetTimestamp());
        clock.CompareWithRecord(null);
        Assert.Equal(TimeSpan.Zero, clock.ExpiryDelay);
    });

    private static TimeSpan GetLag(NodeClock clock) => clock.GetUtcNow() - clock.GetExpiryTime();

    private static void Run(Func<World, NodeClock, Task> scenario)
    {
        World world = new(1);
        world.Run(() => scenario(world, new NodeClock(world.Root.Time, hasOthers: false, NullLogger.Instance)));
    }
}
