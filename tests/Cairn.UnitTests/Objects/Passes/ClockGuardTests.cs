using Cairn.Objects.Passes;
using Cairn.Primitives.Clocks;
using Cairn.TestSupport.Simulation;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Objects.Passes;

public sealed class ClockGuardTests
{
    [Fact]
    public void A_node_takes_part_when_the_other_nodes_have_confirmed_its_time()
    {
        TimeProvider system = new World(1).Root.Time;
        Assert.Null(new ClockGuard(new NodeClock(system, hasOthers: false, NullLogger.Instance)).FindProblem());

        NodeClock clock = new(system, hasOthers: true, NullLogger.Instance);
        ClockGuard guard = new(clock);
        Assert.Contains("has been compared", guard.FindProblem(), StringComparison.Ordinal);
        Assert.True(clock.GetExpiryTime() < system.GetUtcNow().AddYears(-10));

        DateTimeOffset earlier = system.GetUtcNow().AddHours(-1);
        clock.Compare([earlier], system.GetTimestamp());
        Assert.Contains("most nodes agree", guard.FindProblem(), StringComparison.Ordinal);
        Assert.Equal(earlier, clock.GetExpiryTime());

        clock.Compare([earlier, earlier], system.GetTimestamp());
        Assert.Null(guard.FindProblem());
        Assert.Equal(earlier, clock.GetUtcNow());
    }
}
