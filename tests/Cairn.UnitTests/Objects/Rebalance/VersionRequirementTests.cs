using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Documents;
using Cairn.Objects.Store;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Rebalance;

/// <summary>Documents are a kind of record that older releases do not know: none is written while one of those may be there.</summary>
public sealed class VersionRequirementTests
{
    [Theory]
    [InlineData(ProtocolRange.WithDocuments - 1, "node2 runs an older version: update it first.")]
    [InlineData(0, "node2 is not responding and may be running an older version: start it first.")]
    public void Nothing_new_is_written_before_every_node_says_that_it_knows_it(byte version, string problem) => Run(
        async (store, nodes) =>
        {
            nodes.Versions = node => node == "node2" ? version : ProtocolRange.Current.Newest;
            DocumentResult refused = await store.Store.Documents.CreateAsync("users/alice", default, default);
            Assert.Equal((ObjectError.NodesOutdated, problem), (refused.Error, refused.Problem));
            await store.SettleAsync();
            Assert.Equal(0, store.CountRegisters(RegisterSpace.Documents));
            Assert.Equal(1, nodes.Layout.Epoch);

            nodes.Versions = _ => ProtocolRange.Current.Newest;
            Assert.True((await store.Store.Documents.CreateAsync("users/alice", default, default)).IsOk);
            Assert.Equal(ProtocolRange.WithDocuments, nodes.Layout.LeastVersion);
        });

    [Fact]
    public void Once_agreed_on_it_asks_nobody_any_more() => Run(async (store, nodes) =>
    {
        Assert.True((await store.Store.Documents.CreateAsync("users/alice", default, default)).IsOk);
        nodes.Versions = _ => 0;
        Assert.True((await store.Store.Documents.CreateAsync("users/bob", default, default)).IsOk);
    });

    [Fact]
    public void Bucket_of_another_account_is_refused_until_every_node_knows_owners() => Run(async (store, nodes) =>
    {
        nodes.Versions = node => node == "node2" ? ProtocolRange.WithDocuments : ProtocolRange.Current.Newest;
        Assert.Equal("node2 runs an older version: update it first.", await store.Store.RequireAsync(StoreFeature.Owners, default));
        NewBucket theirs = new("theirs") { Owner = "123456789012" };
        Assert.Equal(ObjectError.NodesOutdated, (await store.Store.CreateBucketAsync(theirs, default)).Error);
        Assert.Equal(ObjectError.NoSuchBucket, (await store.Store.GetBucketAsync("theirs", default)).Error);
        Assert.True((await store.Store.CreateBucketAsync("ours", default)).IsOk);

        nodes.Versions = _ => ProtocolRange.Current.Newest;
        Assert.True((await store.Store.CreateBucketAsync(theirs, default)).IsOk);
        Assert.Equal("123456789012", (await store.Store.GetBucketAsync("theirs", default)).Value?.Owner);
        Assert.Equal(ProtocolRange.WithOwners, nodes.Layout.LeastVersion);
    });

    [Fact]
    public void Reading_asks_for_nothing() => Run(async (store, nodes) =>
    {
        nodes.Versions = _ => 0;
        Assert.Equal(ObjectError.NoSuchDocument, (await store.Store.Documents.FindAsync("users/alice", default)).Error);
        Assert.Empty((await store.Store.Documents.ListAsync("", "", 10, default)).Value!.Documents);
    });

    private static void Run(Func<StoreFixture, LayoutOfOne, Task> scenario)
    {
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(store => scenario(store, nodes!), seed: 1, register: layout => nodes = new LayoutOfOne(layout));
    }
}
