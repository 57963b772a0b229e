using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>The cases of <see cref="DamageMatrix"/> for a store with a single drive.</summary>
[Trait("suite", "sim")]
public sealed class SingleDriveDamageTests(ITestOutputHelper output)
{
    [Fact]
    public Task A_damaged_file_costs_only_what_it_held() =>
        DamageMatrix.RunScopeAsync("single", driveCount: 1, output);
}
