using Cairn.TestRunner;
using Xunit;

namespace Cairn.FunctionalTests.AccessMatrix;

/// <summary>The cases of <see cref="AccessMatrixTests"/> that every change must pass.</summary>
[StartFirst]
[Trait("suite", "slow")]
public sealed class ShortAccessMatrixTests(MatrixSites sites) : IClassFixture<MatrixSites>
{
    private readonly AccessMatrixTests _matrix = new(sites);

    [Fact]
    public Task Every_kind_of_credential_has_a_row_that_works() => _matrix.Every_kind_of_credential_has_a_row_that_works();

    [Theory]
    [InlineData("disable the user")]
    [InlineData("remove the role")]
    [InlineData("revoke all sessions")]
    [InlineData("leak of the key")]
    [InlineData("narrow the policy")]
    [InlineData("change the root password")]
    public Task Access_that_was_taken_away_stays_away(string name) => _matrix.Access_that_was_taken_away_stays_away(name);
}
