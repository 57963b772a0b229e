using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>The cases of <see cref="DamageMatrix"/> that damage a file on each drive of a 2+2 store.</summary>
[Trait("suite", "sim")]
public sealed class AllDrivesDamageTests(ITestOutputHelper output)
{
    [Fact]
    public Task Damage_within_the_parity_costs_nothing() =>
        DamageMatrix.RunScopeAsync("all-drives", driveCount: 4, output);
}
