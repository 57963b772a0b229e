using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Some seeds of the model of all features, none with an older release. <see cref="FreshSeedTests"/> is the long run.</summary>
[Trait("suite", "slow")]
public sealed class FixedSeedTests
{
    [Fact]
    public Task Features_that_meet_lose_nothing() => new FeatureSweep().RunAsync([4, 5, 12, 15, 23, 55]);
}
