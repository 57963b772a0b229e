using Cairn.Objects;
using Cairn.Objects.Formation;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Sites;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>A site that is a cluster loses half of its nodes, and is re-formed without some of the writes that it acknowledged.</summary>
[Trait("suite", "sim")]
public sealed class SiteReformTests
{
    private const string Bucket = "bucket";

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    private readonly Dictionary<string, byte[]?> _expected = [];
    private SimFederation _all = null!;

    private SimClusterSite Cluster => (SimClusterSite)_all.Sites[0];

    private SimSite Other => _all.Sites[1];

    /// <param name="seconds">How long the cluster outlives its last changes. After some seconds, their tombstones are collected.</param>
    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public void Cluster_that_is_re_formed_from_snapshots_gets_back_what_it_lost_and_revives_nothing(int seconds) => Run(async () =>
    {
        await Task.WhenAll(PutAsync("kept"), PutAsync("deleted"), PutAsync("replaced"));
        await _all.World.DelayAsync(Settling);
        Cluster.Kill(losesPower: false);
        IReadOnlyList<SimDisk> snapshots = Cluster.BackUp();
        await _all.StartAsync();

        await Task.WhenAll(PutAsync("lost"), PutAsync("replaced"), PutAsync("written again"), DeleteAsync("deleted"));
        while ((await FindWrongKeysAsync(Other)).Count > 0)
        {
            await _all.World.DelayAsync(TimeSpan.FromMilliseconds(5));
        }

        await _all.World.DelayAsync(TimeSpan.FromSeconds(seconds));
        Cluster.Kill(losesPower: true);
        _all.CutAll();
        await ReformAsync(snapshots);
        Assert.Null(await SimFederation.ReadAsync(Cluster, Bucket, "lost"));

        // The new change log grows beyond the position that the other site has reached in the old one.
        foreach (string key in Enumerable.Range(0, 8).Select(number => $"new{number}").Append("written again"))
        {
            await PutAsync(key);
            await _all.World.DelayAsync(TimeSpan.FromSeconds(2));
        }

        DateTimeOffset mended = _all.World.Root.Time.GetUtcNow();
        _all.Network.Faults.Clear();
        await Task.WhenAll(_all.Sites.Select(site => VerifyOnceCompleteAsync(site, mended)));
        await VerifyEqualAsync();
    });

    [Fact]
    public void Cluster_that_is_re_formed_with_too_few_shards_of_an_object_fetches_it_again() => Run(async () =>
    {
        await Task.WhenAll(PutAsync("kept"), PutAsync("deleted"));
        await _all.SettleAsync();
        Cluster.Nodes[3].Kill(losesPower: false);
        await _all.World.DelayAsync(Settling);
        await Task.WhenAll(PutAsync("small"), PutAsync("large", 500_000), DeleteAsync("deleted"));
        await _all.World.DelayAsync(Settling);
        Assert.Empty(await FindWrongKeysAsync(Other));

        Cluster.Kill(losesPower: true);
        await ReformAsync(Cluster.BackUp());
        await PutAsync("new");
        await _all.World.DelayAsync(TimeSpan.FromMinutes(2));
        await VerifyEqualAsync();
    });

    private void Run(Func<Task> scenario)
    {
        World world = new(1);
        world.Run(async () =>
        {
            _all = new SimFederation(world, [SimFederation.EvenCluster, 1]);
            await _all.StartAsync();
            (await Cluster.CallAsync(store => store.CreateBucketAsync(Bucket, default))).Demand();
            await _all.SettleAsync();
            await scenario();
        });
    }

    /// <summary>Starts every second node with its disk from the list, and the others with empty ones.</summary>
    private async Task ReformAsync(IReadOnlyList<SimDisk> disks)
    {
        Cluster.Restore([]);
        foreach ((int place, SimNode node) in Cluster.Nodes.Index())
        {
            node.Disks[0] = place % 2 == 1 ? disks[place] : node.Disks[0];
            node.Start();
        }

        await _all.World.DelayAsync(Settling);
        Assert.Equal(ReformOutcome.Done, (await Cluster.Nodes[1].ReformAsync()).Outcome);
        await Cluster.StartAsync();
        await _all.World.DelayAsync(4 * Settling);
    }

    private async Task VerifyOnceCompleteAsync(SimSite site, DateTimeOffset time)
    {
        await _all.AwaitAsync(
            async () => (await SimFederation.StatusOfAsync(site)).Others[0].Complete >= time, () => $"{site.Name} is never complete.");
        Assert.Empty(await FindWrongKeysAsync(site));
    }

    private async Task VerifyEqualAsync()
    {
        await _all.SettleAsync();
        Assert.Empty(await FindWrongKeysAsync(Other));
        Assert.Empty(await FindWrongKeysAsync(Cluster));
        Assert.Equal(await SimFederation.DescribeAsync(Other), await SimFederation.DescribeAsync(Cluster));
        Assert.Empty(await SimFederation.ConflictsOfAsync(Other));
    }

    private async Task<List<string>> FindWrongKeysAsync(SimSite site)
    {
        List<string> wrong = [];
        foreach ((string key, byte[]? expected) in _expected)
        {
            byte[]? found = await SimFederation.ReadAsync(site, Bucket, key);
            wrong.AddRange(found.AsSpan().SequenceEqual(expected) ? [] : [$"{key} at {site.Name}"]);
        }

        return wrong;
    }

    private async Task PutAsync(string key, int size = 100)
    {
        Content content = _all.Contents.Create(size);
        (await _all.PutAsync(Cluster, new PutRequest { Bucket = Bucket, Key = key }, content)).Demand();
        _expected[key] = content.Bytes;
    }

    private async Task DeleteAsync(string key)
    {
        Assert.Equal(ObjectError.None, (await Cluster.CallAsync(store => store.DeleteAsync(Bucket, key, null, null, default))).Error);
        _expected[key] = null;
    }
}
