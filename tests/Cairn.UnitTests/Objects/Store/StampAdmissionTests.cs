using Cairn.Objects.Sites;
using Cairn.Primitives.Clocks;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Objects.Store;

public sealed class StampAdmissionTests
{
    [Fact]
    public void A_future_stamp_waits_until_no_site_runs_an_older_release()
    {
        World world = new(1);
        world.Run(async () =>
        {
            StampAdmission stamps = new(world.Root.Time, new HybridClock(world.Root.Time, world.Root.Entropy));
            DateTimeOffset stamp = SimTime.Epoch.AddYears(1);
            foreach (bool hasOlderSite in (bool[])[true, false])
            {
                Assert.False(stamps.Admits(stamp));
                await world.DelayAsync(TimeSpan.FromMinutes(1));
                stamps.NoteClock(TimeSpan.Zero, hasOlderSite);
                Assert.Equal(!hasOlderSite, stamps.Admits(stamp));
            }
        });
    }
}
