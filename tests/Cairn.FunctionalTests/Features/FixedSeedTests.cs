using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>A few seeds of the model of all features. <see cref="FreshSeedTests"/> is the long run.</summary>
[Trait("suite", "slow")]
public sealed class FixedSeedTests
{
    [Fact]
    public Task Features_that_meet_lose_nothing() => new FeatureSweep().RunAsync([1, 2, 3, 4, 5, 6, 7, 8]);
}
