using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Rebalance;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

/// <summary>The clock of the only node was a year ahead; it was set right, and the node started again.</summary>
public sealed class ClockCorrectedTests
{
    private const ulong Year = 31_536_000_000UL << 16;

    // Regression: all writes to what had been written meanwhile were refused until that year was over.
    [Fact]
    public void A_single_node_goes_on_after_its_clock_was_set_back() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("k");
        store.Engine.Clock.Observe(new Ballot(store.Engine.Clock.Next().Clock + Year, 1));
        Assert.True((await store.WriteAsync(key, "ahead")).IsOk);
        await store.SettleAsync();

        StoreEngine restarted = store.Compose(store.Engine.Layout, new QuorumOptions());
        ObjectResult<RegisterValue> written = await restarted.Quorum.WriteAsync(
            key, new RegisterDraft { Slot = VersionId.Null, Body = PlainRecords.Encode("after") }, default);
        Assert.Equal(ObjectError.None, written.Error);
        Assert.Equal("after", await store.ReadTextAsync(key));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_cluster_excludes_older_releases_before_it_follows_a_future_ballot(bool isCluster) =>
        QuorumFixture.Run(4, async store =>
        {
            store.World.ExpectsFailure = failure => failure is IOException;
            RegisterKey key = QuorumFixture.Key("k");
            store.Engine.Clock.Observe(new Ballot(store.Engine.Clock.Next().Clock + Year, 1));
            Assert.True((await store.WriteAsync(key, "ahead")).IsOk);
            await store.SettleAsync();

            StoreEngine restarted = store.Compose(store.Engine.Layout, new QuorumOptions());
            restarted.Drives[3].Distance = isCluster ? 1 : 0;
            LayoutOfOne nodes = new(restarted.Layout) { Versions = _ => ProtocolRange.WithRecovery };
            restarted.FutureBallots = new FutureBallots(restarted, new VersionRequirement(restarted, nodes));
            RegisterDraft draft = new() { Slot = VersionId.Null, Body = PlainRecords.Encode("after") };
            Assert.Equal(!isCluster, (await restarted.Quorum.WriteAsync(key, draft, default)).IsOk);
            Assert.Equal(!isCluster, restarted.Clock.IsAhead(restarted.Clock.Next()));
            Assert.Equal(0, nodes.Layout.LeastVersion);

            nodes.Versions = _ => ProtocolRange.WithIntegrity;
            await store.DelayAsync(TimeSpan.FromSeconds(2));
            Assert.True((await restarted.Quorum.WriteAsync(key, draft, default)).IsOk);
            Assert.Equal(isCluster, nodes.Layout.LeastVersion == ProtocolRange.WithIntegrity);
        });

    [Fact]
    public void A_node_of_many_follows_any_ballot_that_leaves_it_dates() => QuorumFixture.Run(4, async store =>
    {
        store.Engine.Drives[3].Distance = 1;
        Assert.False(store.Engine.Follow(new Ballot(ulong.MaxValue, 1)));
        Assert.True(store.Engine.Clock.LeadOf(store.Engine.Clock.Next()) < TimeSpan.FromSeconds(1));
        Ballot ahead = new(store.Engine.Clock.Next().Clock + Year, 1);
        Assert.True(store.Engine.Follow(ahead));
        Assert.True(store.Engine.Clock.Next() > ahead);
        await store.SettleAsync();
    });
}
