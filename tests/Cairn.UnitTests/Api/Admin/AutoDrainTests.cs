using Cairn.Admin.Operations;
using Cairn.Client.Admin;
using Cairn.Objects.Layout;
using Xunit;

namespace Cairn.UnitTests.Api.Admin;

public sealed class AutoDrainTests
{
    [Theory]
    [InlineData(60, "online", true)]
    [InlineData(61, "online", false)]
    [InlineData(10, "offline", false)]
    public void A_drive_that_grows_by_a_third_must_stay_below_four_fifths(long used, string state, bool hasSpace)
    {
        DriveStatus drive = new() { Id = "a", State = state, Healing = "idle", HealProgress = 1, UsedBytes = used, FreeBytes = 100 - used };
        Assert.Equal(hasSpace, AutoDrain.HasSpace([(new DriveShare(3, 4, 4), drive), (new DriveShare(3, 0, 0), null)]));
    }
}
