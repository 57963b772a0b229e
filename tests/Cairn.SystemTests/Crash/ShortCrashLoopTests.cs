using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Crash;

/// <summary>The case of <see cref="CrashLoopTests"/> that every change must pass. The gate has a run with kills.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "system")]
public sealed class ShortCrashLoopTests
{
    [Fact]
    public Task Nothing_acknowledged_is_lost_when_the_power_fails_under_load() => CrashLoopTests.CutPowerAsync();
}
