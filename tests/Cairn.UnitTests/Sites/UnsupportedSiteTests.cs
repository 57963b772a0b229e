using Cairn.Cluster.Transport;
using Cairn.Federation.Reporting;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Sites;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Sites;

/// <summary>A site whose release is too old counts as offline, and the status says to upgrade it.</summary>
/// <remarks>Not checked: a real earlier release, which OlderSiteTests runs. Here it only performs handshakes.</remarks>
public sealed class UnsupportedSiteTests
{
    private const string Bucket = "bucket";
    private const string Problem = "runs a release before 0.3.0";

    [Fact]
    public void A_member_is_named_and_gets_all_writes_and_deletes_after_its_upgrade() => Run(async (all, own, older) =>
    {
        await all.StartAsync();
        (await own.CallAsync(store => store.CreateBucketAsync(Bucket, default))).Demand();
        await PutAsync("deleted");
        await all.SettleAsync();
        await older.StopAsync();
        Func<Task> stopAsync = await ServeHandshakesAsync(all, older);

        (await own.CallAsync(store => store.DeleteAsync(Bucket, "deleted", null, null, default))).Demand();
        await PutAsync("written");
        await all.World.DelayAsync(10 * own.Options.RemovalsKept);
        SiteStatus status = await SimFederation.StatusOfAsync(own);
        Assert.StartsWith($"Site site1 {Problem}", Assert.Single(status.Problems), StringComparison.Ordinal);
        Assert.True(status.Others is [{ Obstacle: not null, Breaker: BreakerState.Open, Pending: > 0 }]);
        Assert.Single((await own.CallAsync(store => store.Replicas.ListRemovalsAsync(WalkCursor.Start, 10, default))).Removals);

        await stopAsync();
        await all.StartAsync();
        Assert.Null(await SimFederation.ReadAsync(older, Bucket, "deleted"));
        Assert.NotNull(await SimFederation.ReadAsync(older, Bucket, "written"));
        Assert.Empty((await SimFederation.StatusOfAsync(own)).Problems);

        async Task PutAsync(string key) =>
            (await all.PutAsync(own, new PutRequest { Bucket = Bucket, Key = key }, all.Contents.Create(8))).Demand();
    });

    [Fact]
    public void A_seed_is_named_and_is_not_joined() => Run(async (all, own, older) =>
    {
        await ServeHandshakesAsync(all, older);
        await own.StartAsync();
        await all.AwaitAsync(
            async () => (await SimFederation.StatusOfAsync(own)).Problems.Any(text => text.Contains(Problem, StringComparison.Ordinal)),
            () => "The status does not name the seed.");
        Assert.True(await SimFederation.StatusOfAsync(own) is { Own.State: SiteState.Joining, Others: [] });
    });

    /// <returns>A function that stops the server.</returns>
    private static async Task<Func<Task>> ServeHandshakesAsync(SimFederation all, SimSite site)
    {
        SimProcess process = new(all.World, "older");
        TransportParts parts = new()
        {
            Identity = new NodeIdentity(site.Name, 1, new ProtocolRange(1, ProtocolRange.OldestSupported - 1)),
            Time = process.Time,
            Entropy = process.Entropy,
            Scheduler = process.Work,
            Logger = NullLogger.Instance,
        };
        NodeServer server = await process.RunAsync(() =>
        {
            NodeServer started = new(parts, all.Network.Listen(site.Address), [], new RefusalLog(process.Time, NullLogger.Instance));
            started.Start();
            return Task.FromResult(started);
        });
        return () => process.RunAsync(() => server.DisposeAsync().AsTask());
    }

    private static void Run(Func<SimFederation, SimSite, SimSite, Task> test)
    {
        World world = new(1);
        world.Run(() =>
        {
            SimFederation all = new(world, [1, 1]);
            return test(all, all.Sites[0], all.Sites[1]);
        });
    }
}
