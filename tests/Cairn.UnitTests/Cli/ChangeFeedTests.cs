using Cairn.Cli.Remote;
using Cairn.Client.Admin;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class ChangeFeedTests
{
    [Theory]
    [InlineData(false, 4, false)]
    [InlineData(false, 5, false)]
    [InlineData(false, 6, true)]
    [InlineData(true, 5, true)]
    public void A_follower_that_is_new_or_ahead_of_the_reader_has_a_gap(bool isNew, int confirmed, bool hasGap)
    {
        FollowerReport known = new() { Name = "reader", IsNew = isNew, Position = confirmed, Seen = DateTimeOffset.UnixEpoch };

        Assert.Equal(hasGap, ChangeFeed.HasGap(known, position: 5));
    }

    [Fact]
    public void An_unknown_follower_has_a_gap() => Assert.True(ChangeFeed.HasGap(known: null, position: 5));
}
