using Cairn.Cluster.Transport;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Versions;

public sealed class MigrationMarkTests
{
    [Fact]
    public void A_mark_is_stored_only_when_every_node_can_hide_it()
    {
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(
            async fixture =>
            {
                nodes!.Versions = node => node == "node2" ? ProtocolRange.WithVirtualHosts : ProtocolRange.WithMigrationMarks;
                PutRequest unmarked = StoreFixture.Request("a") with { Origin = new(Guid.Empty, DateTimeOffset.UnixEpoch.AddDays(1)) };
                PutRequest marked = unmarked with { Key = "b", Metadata = [new(VersionOrigin.MigrationMark, "1.2.3")] };
                Assert.Equal(ObjectError.None, (await fixture.Store.PutAsync(unmarked, new TestBody([]), default)).Error);
                Assert.Equal(ObjectError.NodesOutdated, (await fixture.Store.PutAsync(marked, new TestBody([]), default)).Error);
                Assert.Equal(ObjectError.NodesOutdated, (await fixture.Store.CreateUploadAsync(marked, null, null, default)).Error);

                nodes.Versions = _ => ProtocolRange.WithMigrationMarks;
                Assert.Equal(ObjectError.None, (await fixture.Store.PutAsync(marked, new TestBody([]), default)).Error);
                Assert.Equal(ProtocolRange.WithMigrationMarks, nodes.Layout.LeastVersion);
            },
            seed: 1,
            register: layout => nodes = new LayoutOfOne(layout));
    }
}
