using Cairn.Primitives.Resources;
using Cairn.S3.Requests;
using Xunit;

namespace Cairn.UnitTests.Primitives.Resources;

public sealed class NodeSizingTests
{
    private static readonly NodeSizing Large = new(64, 512L << 30);

    // The first three rows are the columns of docs/deploy/sizing.md. The last is a small container on a large host.
    [Theory]
    [InlineData(2, 4 << 10, 4, "1 1 1 32 4096")]
    [InlineData(16, 64 << 10, 12, "4 1 6 64 8192")]
    [InlineData(64, 512 << 10, 60, "16 5 16 256 32768")]
    [InlineData(64, 512 << 10, 1, "16 5 16 256 4096")]
    [InlineData(1, 128, 1, "1 1 1 32 4096")]
    [InlineData(64, 512, 60, "16 1 1 32 4096")]
    public void The_counts_of_one_of_four_nodes_follow_its_machine(int cores, long mebibytes, int drives, string counts)
    {
        NodeSizing sizing = new(cores, mebibytes << 20);
        int[] found =
        [
            sizing.CoreGroups, sizing.CountCallLanes(3), sizing.CountBulkLanes(3), sizing.ScaleWorkers(32),
            sizing.ScaleWrites(4096, 4 * drives),
        ];
        Assert.Equal(counts, string.Join(' ', found));
    }

    [Fact]
    public void Further_connections_do_not_grow_with_the_cluster() => Assert.All(Enumerable.Range(1, 1023), peers =>
    {
        Assert.InRange(peers * (Large.CountCallLanes(peers) + Large.CountBulkLanes(peers) - 2), 0, 80);
        Assert.Equal(2, NodeSizing.Small.CountCallLanes(peers) + NodeSizing.Small.CountBulkLanes(peers));
    });

    [Fact]
    public void A_large_node_hashes_uploads_on_a_quarter_of_its_cores()
    {
        S3Services services = new(new(), null!, Large, TimeProvider.System, null!, null!);
        Assert.Equal(16, services.GetMd5(1 << 20).MaxCores);
    }
}
