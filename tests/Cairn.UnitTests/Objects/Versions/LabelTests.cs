using Cairn.Cluster.Transport;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Versions;

public sealed class LabelTests
{
    [Fact]
    public void A_label_is_stored_only_when_every_node_can_show_it()
    {
        PutRequest withClass = StoreFixture.Request("a") with { StorageClass = "STANDARD_IA" };
        PutRequest withKey = StoreFixture.Request("b") with
        {
            Encryption = new(EncryptionKind.SseKms) { Label = "alias/a" },
        };
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(RunAsync, seed: 1, register: layout => nodes = new LayoutOfOne(layout));

        async Task RunAsync(StoreFixture fixture)
        {
            ObjectStore store = fixture.Store;
            nodes!.Versions = node => node == "node2" ? ProtocolRange.WithKeyStorageLimits : ProtocolRange.WithLabels;
            foreach (PutRequest put in (PutRequest[])[withClass, withKey])
            {
                Assert.Equal(ObjectError.NodesOutdated, (await store.PutAsync(put, new TestBody([]), default)).Error);
                Assert.Equal(
                    ObjectError.NodesOutdated, (await store.CreateUploadAsync(put, null, null, default)).Error);
            }

            nodes.Versions = _ => ProtocolRange.WithLabels;
            Assert.Equal(ObjectError.None, (await store.PutAsync(withClass, new TestBody([]), default)).Error);
            Assert.Equal(ProtocolRange.WithLabels, nodes.Layout.LeastVersion);
        }
    }
}
