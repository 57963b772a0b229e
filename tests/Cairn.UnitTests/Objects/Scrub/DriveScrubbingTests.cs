using Cairn.Drives.Bays;
using Cairn.Drives.Mounting;
using Cairn.Objects.Scrub;
using Cairn.TestSupport.Drives;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Objects.Scrub;

public sealed class DriveScrubbingTests
{
    // Regression: no timer takes so long a time. The drive was never checked, and the end of the node failed with its drives open.
    [Fact]
    public async Task Period_may_be_a_year()
    {
        using ScratchDrives scratch = new(1);
        await using LocalDriveSet drives = await scratch.OpenAsync();
        DriveBay bay = drives.Bays[0];

        // A new drive has nothing to be repaired, so no store is asked.
        ScrubOptions options = new(TimeSpan.FromDays(365), BytesPerSecond: 1);
        DriveScrubbing scrubbing = new(bay, null!, null!, options, TimeProvider.System, NullLogger.Instance);
        TimeSpan? pause = await scrubbing.TakeTurnAsync(TestContext.Current.CancellationToken);

        Assert.NotNull(await ScrubNote.ReadAsync(bay.Drive!, TestContext.Current.CancellationToken));
        Assert.InRange(pause!.Value, TimeSpan.FromHours(1), TimeSpan.FromDays(49));
    }
}
