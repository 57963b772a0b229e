using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>The cases of <see cref="DamageMatrix"/> that damage one file of a 2+2 store.</summary>
[Trait("suite", "sim")]
public sealed class OneOfFourDamageTests(ITestOutputHelper output)
{
    [Fact]
    public Task A_damaged_file_costs_nothing() =>
        DamageMatrix.RunScopeAsync("one-of-four", driveCount: 4, output);
}
