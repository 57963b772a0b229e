using System.Globalization;
using Cairn.FunctionalTests.Features.Model;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Drives two stores and a backup folder with random subsets of the features, and compares them with a model.</summary>
[Trait("suite", "sim")]
public sealed class FreshSeedTests
{
    /// <summary>With this many seeds, the chance to miss a pair is below one in a million.</summary>
    private const int DefaultSeeds = 300;

    [Fact]
    public async Task Every_pair_of_features_loses_nothing()
    {
        int count = int.Parse(Environment.GetEnvironmentVariable("CAIRN_FEATURE_SEEDS") ?? $"{DefaultSeeds}", CultureInfo.InvariantCulture);
        FeatureSweep sweep = new((Environment.GetEnvironmentVariable("CAIRN_FEATURES") ?? "").Split(','));
        await sweep.RunAsync(Enumerable.Range(0, count).Select(index => FreshSeeds.First + (ulong)index));
        Assert.True(
            count < DefaultSeeds || sweep.MissingPairs.Length == 0, $"No seed has covered {string.Join(", ", sweep.MissingPairs)}.");
    }
}
