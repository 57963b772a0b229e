using Cairn.Objects.Usage;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Usage;

public sealed class QuotaLedgerTests
{
    [Theory]
    [InlineData(true, 20)]
    [InlineData(false, 3)]
    public void Rewrites_of_one_key_use_up_the_quota_only_where_versions_are_kept(bool replaces, int expected)
    {
        QuotaLedger ledger = new();
        int admitted = 0;
        for (; admitted < 20 && ledger.Fits(RangeTable.Uncounted, bytes: 10, quota: 30, reserves: true, Ballot.Zero.Time); admitted++)
        {
            ledger.Release([1], bytes: 10, Ballot.Zero, replaces);
        }

        Assert.Equal(expected, admitted);
    }
}
