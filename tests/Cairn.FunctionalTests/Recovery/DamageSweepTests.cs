using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>One kind of damage to each file of a backup. <see cref="FullDamageSweepTests"/> tries all kinds on both targets.</summary>
[Trait("suite", "slow")]
public sealed class DamageSweepTests
{
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public Task A_damaged_file_costs_only_what_the_verification_predicts(bool isWholeStore, bool isOnS3) =>
        DamageSweep.RunAsync(isWholeStore, isOnS3, isFull: false);
}
