using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Crash;

/// <summary>A node that has crashed under load is ready again within seconds.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class RecoveryTimeTests
{
    // Recovery replays a log of a few seconds of writes; more than this means that it walks the drive.
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(10);

    [Theory]
    [InlineData(null)]
    [InlineData("/dev/shm")]
    public async Task A_start_after_a_kill_takes_seconds(string? parentFolder) =>
        Assert.InRange(await CrashLoopTests.KillAsync(parentFolder), TimeSpan.Zero, StartLimit);

    [Fact]
    public async Task A_start_after_a_power_failure_takes_seconds() =>
        Assert.InRange(await CrashLoopTests.CutPowerAsync(), TimeSpan.Zero, StartLimit);
}
