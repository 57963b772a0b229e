using Cairn.Cluster.Transport;
using Cairn.Federation.Running;
using Cairn.Objects.Store;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>A site that is a cluster, whose nodes have a network of their own. Each call goes to any node that is up.</summary>
internal sealed class SimClusterSite : SimSite
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(5);

    private readonly SimCluster _cluster;
    private readonly SimRandom _random;
    private readonly Dictionary<SimNode, Site> _sites = [];

    public SimClusterSite(SimNetwork network, int number, int nodeCount) : base(network, number)
    {
        _random = SimRandom.Named(World.Seed, Name);
        _cluster = new SimCluster(World, nodeCount, 1, StoreMutation.Of((drive, place) => Wrap(drive, place)));
        foreach ((SimNode node, NodeAddress address) in Nodes.Zip(AddressesOf(number, nodeCount)))
        {
            node.Opened = async (store, process) => _sites[node] = await StartSiteAsync(store, process, address);
            node.Killed = losesPower =>
            {
                _sites.Remove(node);
                EndConnections(address, losesPower);
            };
        }
    }

    public override TimeSpan Skew
    {
        get => Nodes[0].Skew;
        set => Nodes.ToList().ForEach(node => node.Skew = value);
    }

    public override bool IsUp => Nodes.Any(node => node.IsUp);

    public IReadOnlyList<SimNode> Nodes => _cluster.Nodes;

    /// <summary>Of the network between its nodes.</summary>
    public NetworkFaults Faults => _cluster.Network.Faults;

    protected override IEnumerable<SimProcess> Processes => Nodes.Select(node => node.Process);

    public static NodeAddress[] AddressesOf(int number, int nodeCount) =>
        [.. Enumerable.Range(0, nodeCount).Select(node => new NodeAddress(AddressOf(number).Host, AddressOf(number).Port + node))];

    public override Task<T> AskAsync<T>(Func<ObjectStore, Site, ValueTask<T>> call)
    {
        if (Nodes.Where(node => node.IsUp && _sites.ContainsKey(node)).ToArray() is not { Length: > 0 } up)
        {
            return Task.FromException<T>(new ProcessKilledException(Name));
        }

        SimNode chosen = _random.Pick(up);
        Site site = _sites[chosen];
        return chosen.CallAsync(store => call(store, site).AsTask());
    }

    /// <summary>Starts the nodes that are down.</summary>
    public override Task StartAsync() => _cluster.StartAllAsync(StartLimit);

    public override void Kill(bool losesPower) => Nodes.ToList().ForEach(node => node.Kill(losesPower));

    public override async Task StopAsync()
    {
        foreach (SimNode node in Nodes)
        {
            _sites.Remove(node, out Site? site);
            await node.Process.RunAsync(() => StopSiteAsync(site!));
            await node.StopAsync();
        }
    }

    public override IReadOnlyList<SimDisk> BackUp() => [.. _cluster.Disks.Select(disk => disk.Copy())];

    public override void Restore(IReadOnlyList<SimDisk> disks)
    {
        foreach ((int place, SimNode node) in Nodes.Index())
        {
            node.Disks[0] = disks.Count == 0 ? _cluster.NewDisk() : disks[place];
        }
    }
}
