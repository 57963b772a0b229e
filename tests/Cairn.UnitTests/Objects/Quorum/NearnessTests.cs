using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Quorum;

public sealed class NearnessTests
{
    [Fact]
    public void Every_node_is_the_nearest_of_one_other()
    {
        LayoutDrive[] drives = [.. Enumerable.Range(0, 10).Select(number => Drive(number, "n" + (number % 5)))];
        string[] nearest =
        [
            .. Enumerable.Range(0, 5).Select(node =>
            {
                int[] distances = Nearness.DistancesOf(drives, [drives[node].Id, drives[node + 5].Id]);
                Assert.Equal((0, 0), (distances[node], distances[node + 5]));
                Assert.Equal([0, 1, 2, 3, 4], distances.Distinct().Order());
                return drives[Array.IndexOf(distances, 1)].Node;
            }),
        ];
        Assert.Equal(["n1", "n2", "n3", "n4", "n0"], nearest);
    }

    [Fact]
    public void Nodes_of_the_same_zone_are_nearer_than_all_others()
    {
        LayoutDrive[] drives = [.. Enumerable.Range(0, 6).Select(number => Drive(number, "n" + number, "z" + (number % 2)))];
        Assert.Equal([4, 2, 5, 0, 3, 1], Nearness.DistancesOf(drives, [drives[3].Id]));
    }

    [Fact]
    public void A_node_alone_has_all_drives_here() =>
        Assert.Equal([0, 0], Nearness.DistancesOf([Drive(0, "n"), Drive(1, "n")], null));

    // What left the node is not its own any more, though it is still named.
    [Fact]
    public void A_drive_that_the_node_has_no_more_is_not_here() =>
        Assert.Equal([0, 1, 1], Nearness.DistancesOf([Drive(0, "a"), Drive(1, "a"), Drive(2, "b")], [Drive(0, "a").Id]));

    private static LayoutDrive Drive(int number, string node, string zone = "") =>
        new(new DriveId(new Guid(number + 1, 0, 0, new byte[8])), node, zone);
}
