using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>A few cases of <see cref="DamageMatrix"/>. They also fail if a store has an unknown kind of file.</summary>
[Trait("suite", "slow")]
public sealed class FileDamageTests(ITestOutputHelper output)
{
    private const ulong Seed = 1;
    private const int CasesPerStore = 2;

    [Fact]
    public Task A_damaged_file_costs_only_what_it_held() =>
        new DamageMatrix(Seed, output) { Select = Sample }.RunAsync([(1, true), (4, false)]);

    private static IEnumerable<DamageCase> Sample(DamageCase[] cases) => cases
        .Where(damage => damage.Files.Any(file => file.File.Kind.Role is not (FileRole.Disposable or FileRole.Secret)))
        .OrderBy(damage => CasePlanner.CreateRandom(Seed, $"sample of {damage.Name}").Next())
        .Take(CasesPerStore);
}
