using System.Text.RegularExpressions;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>All cases of <see cref="DamageMatrix"/>, or those that match the regular expression in CAIRN_DAMAGE_CASES.</summary>
[Trait("suite", "sim")]
public sealed class FullFileDamageTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_damaged_file_costs_only_what_it_held()
    {
        string wanted = Environment.GetEnvironmentVariable(DamageMatrix.CasesVariable) is { Length: > 0 } given ? given : ".*";
        DamageMatrix matrix = new(FreshSeeds.First, output)
        {
            Select = cases => cases.Where(damage => Regex.IsMatch(damage.Name, $"^({wanted})$")),
        };

        // A pattern that begins with a literal scope and ending needs only one store.
        Match store = Regex.Match(wanted, @"^(single|one-of-four|all-drives)/(stop|kill)/([^|()]|\([^()]*\))*$");
        await matrix.RunAsync(store.Success
            ? [(store.Groups[1].Value == "single" ? 1 : 4, store.Groups[2].Value == "kill")]
            : [(1, false), (1, true), (4, false), (4, true)]);
    }
}
