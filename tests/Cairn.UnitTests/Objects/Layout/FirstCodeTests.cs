using Cairn.Objects.Layout;
using Xunit;
using static Cairn.UnitTests.Objects.Layout.PlannedLayouts;

namespace Cairn.UnitTests.Objects.Layout;

/// <summary>The erasure code of a new store.</summary>
public sealed class FirstCodeTests
{
    [Fact]
    public void Parity_that_fits_one_shard_per_node_keeps_that_width()
    {
        for (int nodes = 1; nodes <= 20; nodes++)
        {
            for (int perNode = 1; perNode <= 8; perNode++)
            {
                int domains = nodes >= 4 ? nodes : nodes * perNode;
                int width = domains < 4 ? domains : Math.Min(16, domains / 2 * 2);
                LayoutDrive[] drives = NewDrives("a", nodes, perNode, zones: nodes % 4);
                Assert.All(
                    Enumerable.Range(0, (width / 2) + 1),
                    parity => Assert.Equal(width, CodeWidths.Choose(drives, parity, minWidth: 1)));
            }
        }
    }

    [Theory]
    [InlineData(4, 2)]
    [InlineData(4, 4)]
    [InlineData(5, 3)]
    [InlineData(6, 4)]
    [InlineData(7, 2)]
    public void Every_parity_that_MinIO_accepts_is_accepted_and_survives_a_node(int nodes, int perNode)
    {
        // MinIO takes at most the largest divisor of the drives as its set size, and at most half of a set as parity.
        int setSize = Enumerable.Range(2, 15).Last(size => nodes * perNode % size == 0);
        LayoutDrive[] drives = NewDrives("a", nodes, perNode);
        for (int parity = 1; parity <= setSize / 2; parity++)
        {
            int width = CodeWidths.Choose(drives, parity, minWidth: 1);
            MarginsOfLayout margins = CodeWidths.ComputeMargins(drives, new CodeChoice(width, parity, parity));
            Assert.True(margins.Writes.Nodes > 0, $"EC:{parity} with {width} shards");
        }
    }

    [Theory]
    [InlineData(0, 4, null, "12+4", "12+4")]
    [InlineData(0, 3, null, "9+3", "9+3")]
    [InlineData(0, null, 3, "12+4", "13+3")]
    [InlineData(0, null, 2, "2+2", "2+2")]
    [InlineData(2, 4, null, "4+4", "6+2")]
    public void Four_nodes_of_four_drives_get_the_widest_safe_code(
        int zones, int? standard, int? reduced, string standardCode, string reducedCode)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 4, 4, zones), standard, reduced);
        Assert.Equal((standardCode, reducedCode), (layout.Standard.ToString(), layout.ReducedRedundancy.ToString()));
        Assert.Null(WeakPoint.Find(layout));
    }

    [Fact]
    public void Too_much_parity_is_refused_with_the_greatest_that_fits()
    {
        ArgumentException refusal =
            Assert.Throws<ArgumentException>(() => LayoutPlanner.PlanFirst(NewDrives("a", 4, 2), 5));
        Assert.Contains("use EC:0 to EC:4", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(4, null)]
    [InlineData(4, 4)]
    public void Six_nodes_in_three_zones_read_and_write_without_any_one_zone(int perNode, int? parity)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 6, perNode, zones: 3), parity);
        Assert.Equal(
            3, MarginsOfLayout.ComputePresent(layout).Zones.Count(zone => zone.ReadsSurvive && zone.WritesSurvive));
    }
}
