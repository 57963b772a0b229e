using Cairn.Objects.Engine;
using Xunit;

namespace Cairn.UnitTests.Objects.Changes;

public sealed class NodeOrderTests
{
    private static readonly string[] Nodes = ["c", "a", "B", "a"];

    // Older versions make the same choice, which a rolling update depends on.
    [Fact]
    public void Unnamed_work_follows_the_ordinal_order_of_the_names()
    {
        Assert.True(new NodeOrder(Nodes, "B").IsFirst);
        Assert.False(new NodeOrder(Nodes, "a").IsFirst);
        Assert.Equal(2, new NodeOrder(Nodes, "c").ComputeRank(null));
        Assert.Equal(3, new NodeOrder(Nodes, "c").Count);
    }

    [Fact]
    public void Named_work_gives_each_node_its_own_rank_and_is_spread_over_all_nodes()
    {
        NodeOrder[] views = [.. Nodes.Distinct().Select(node => new NodeOrder(Nodes, node))];
        string[] names = [.. Enumerable.Range(0, 100).Select(number => $"work{number}")];
        Assert.All(names, name => Assert.Equal([0, 1, 2], views.Select(view => view.ComputeRank(name) ?? -1).Order()));
        Assert.All(views, view => Assert.Contains(names, name => view.ComputeRank(name) == 0));
    }

    [Fact]
    public void A_node_that_takes_no_part_has_no_rank()
    {
        Assert.False(new NodeOrder(Nodes, null).IsFirst);
        Assert.Null(new NodeOrder(Nodes, "other").ComputeRank("work"));
        Assert.Null(new NodeOrder([], null).ComputeRank("work"));
    }
}
