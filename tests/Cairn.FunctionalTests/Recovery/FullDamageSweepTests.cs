using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>Every kind of damage to each file of both kinds of backup, in a directory and on an S3 server.</summary>
[Trait("suite", "sim")]
public sealed class FullDamageSweepTests
{
    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public Task A_damaged_file_costs_only_what_the_verification_predicts(bool isWholeStore, bool isOnS3) =>
        DamageSweep.RunAsync(isWholeStore, isOnS3, isFull: true);
}
