using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

/// <summary>The voters that the elections lead to when the nodes have zones.</summary>
public sealed class VoterSpreadTests
{
    private const int MaxElections = 30;

    /// <param name="zones">The zone of each node, as one letter.</param>
    /// <param name="founders">The number of nodes that formed the store. The others were added.</param>
    /// <param name="voters">The expected number of voters.</param>
    [Theory]
    [InlineData("aabbcc", 6, 6)]
    [InlineData("aaaabc", 6, 3)]
    [InlineData("aaabbc", 6, 5)]
    [InlineData("aabbcc", 1, 6)]
    [InlineData("aaaabbbbcccc", 4, 7)]
    [InlineData("aaaabbbbcccc", 7, 7)]
    [InlineData("aaaabbbbcccc", 12, 12)]
    [InlineData("aaaaaabbbccc", 12, 11)]
    [InlineData("aaabcd", 3, 5)]
    public void Majority_survives_the_loss_of_any_zone(string zones, int founders, int voters)
    {
        StoreLayout layout = Elect(LayoutOf(zones, founders), static _ => true);
        Assert.Equal(voters, layout.Voters.Count);
        Assert.All(zones, zone => Assert.True(2 * layout.Voters.Count(voter => voter[0] != zone) > voters));
    }

    [Fact]
    public void Two_zones_keep_all_their_voters() =>
        Assert.Equal(4, Elect(LayoutOf("aaab", founders: 1), static _ => true).Voters.Count);

    [Fact]
    public void Voter_that_is_offline_is_the_first_to_lose_its_vote() =>
        Assert.Equal(["a1", "b4", "c5"], Elect(LayoutOf("aaaabc", founders: 6), static node => node != "a0").Voters);

    [Fact]
    public void Voter_that_is_offline_keeps_its_vote_while_the_spread_is_right() =>
        Assert.Null(LayoutSteps.NextVoters(LayoutOf("aabbcc", founders: 6), static node => node != "a0"));

    // The election would fail again and again, and would hold up the moves that replace those nodes.
    [Fact]
    public void Voters_without_a_responding_majority_are_not_elected() =>
        Assert.Null(LayoutSteps.NextVoters(LayoutOf("aaaabc", founders: 6), static node => node[0] == 'a'));

    private static StoreLayout LayoutOf(string zones, int founders)
    {
        LayoutDrive[] drives =
        [
            .. zones.Select((zone, node) => new LayoutDrive(
                new DriveId(new Guid(node + 1, 0, 0, new byte[8])), $"{zone}{node}", $"{zone}")),
        ];
        StoreLayout first = LayoutPlanner.PlanFirst(drives[..founders]);
        return first.Next([.. first.Drives, .. drives[founders..]], [.. first.Table.Span], first.Progress);
    }

    private static StoreLayout Elect(StoreLayout layout, Func<string, bool> isReady)
    {
        for (int election = 0; LayoutSteps.NextVoters(layout, isReady) is { } next; election++)
        {
            Assert.True(election < MaxElections, "The elections do not end.");
            layout = LayoutCodec.Decode(LayoutCodec.Encode(next));
        }

        return layout;
    }
}
