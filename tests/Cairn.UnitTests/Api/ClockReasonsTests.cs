using Cairn.Admin.Status;
using Cairn.Cluster.Membership;
using Xunit;

namespace Cairn.UnitTests.Api;

public sealed class ClockReasonsTests
{
    private const string Own = "own";

    [Fact]
    public void Clock_that_most_others_disagree_with_keeps_its_node_away()
    {
        Assert.True(IsKeptAway(own: 11, 0, 0));
        Assert.False(IsKeptAway(own: 0, 0, 11));
        Assert.False(IsKeptAway(own: 1, 0, 0));
    }

    [Fact]
    public void Clocks_without_a_majority_keep_no_node_away()
    {
        Assert.False(IsKeptAway(own: 5.5, -5.5));
        Assert.False(IsKeptAway(own: 5.5, 5.5, -5.5, -5.5));
    }

    [Fact]
    public void Clock_of_a_node_that_is_gone_decides_nothing()
    {
        MemberStatus[] members = [Member(Own, 5.5), Member("a", -5.5), Member("b", 0, NodeState.Failed), Member("c", 0, NodeState.Failed)];
        Assert.All(ClockReasons.Find(members, Own), reason => Assert.False(reason.IsBlocking));
    }

    private static bool IsKeptAway(double own, params double[] others) => ClockReasons
        .Find([Member(Own, own), .. others.Select((minutes, i) => Member("other" + i, minutes))], Own)
        .Any(reason => reason.IsBlocking);

    private static MemberStatus Member(string address, double minutes, NodeState state = NodeState.Active) => new(
        new MemberView
        {
            Id = default,
            State = state,
            Run = 1,
            Incarnation = 1,
            Address = address,
            PublicAddress = "",
            Zone = "",
            ProgramVersion = "",
            Metadata = default,
        },
        Silence: null,
        RoundTrip: null,
        ClockSkew: null,
        ClockError: default,
        ClockDeviation: TimeSpan.FromMinutes(minutes));
}
