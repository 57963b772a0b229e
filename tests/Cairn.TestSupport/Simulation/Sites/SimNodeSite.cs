using Cairn.Federation.Running;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Store;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>A site that is one node.</summary>
internal sealed class SimNodeSite(SimNetwork network, int number, int drives) : SimSite(network, number)
{
    private static readonly QuorumOptions Quorum = new()
    {
        InlineShardLimit = SimStore.InlineShardLimit, DriveDeadline = TimeSpan.FromSeconds(5),
    };

    private List<SimDisk> _disks = [];
    private SimProcess? _process;
    private (ObjectStore Store, Site Site)? _running;
    private int _starts;

    public override TimeSpan Skew
    {
        get;
        set
        {
            field = value;
            _process?.Time.Skew = value;
        }
    }

    public override bool IsUp => _running is not null;

    protected override IEnumerable<SimProcess> Processes => [_process!];

    public override Task<T> AskAsync<T>(Func<ObjectStore, Site, ValueTask<T>> call) => _running is (ObjectStore store, Site site)
        ? _process!.RunAsync(() => call(store, site).AsTask())
        : Task.FromException<T>(new ProcessKilledException(Name));

    public override async Task StartAsync()
    {
        SimProcess process = _process = new SimProcess(World, $"{Name}#{++_starts}");
        process.Time.Skew = Skew;
        _disks = _disks.Count > 0 ? _disks : [.. Enumerable.Range(0, drives).Select(i => new SimDisk(World, $"{process.Name} disk {i}"))];
        _running = await process.RunAsync(async () =>
        {
            SimDriveSet set = await SimDriveSet.OpenAsync(_disks, process, SimDriveSet.FirstIds, doNewDrivesRecover: false);
            ObjectStore store = ObjectStore.Open(new ObjectStoreParts
            {
                Layout = StoreShape.Of(drives).FirstLayout,
                Drives = [.. set.Bays.Select((bay, place) => Wrap(bay, place))],
                Environment = new StoreEnvironment(process.Time, process.Entropy, process.Work),
                Options = Quorum,
                Logger = World.Log,
                SmallestPart = 1,
            });
            return (store, await StartSiteAsync(store, process, Address));
        });
    }

    public override void Kill(bool losesPower)
    {
        _running = null;
        _process!.Kill();
        _disks.ForEach(disk => (losesPower ? disk.LosePower : (Action?)null)?.Invoke());
        EndConnections(Address, losesPower);
    }

    public override async Task StopAsync()
    {
        await AskAsync(async (store, site) =>
        {
            _running = null;
            await StopSiteAsync(site);
            await store.DisposeAsync();
            return true;
        });
        Kill(losesPower: false);
    }

    public override IReadOnlyList<SimDisk> BackUp() => [.. _disks.Select(disk => disk.Copy())];

    public override void Restore(IReadOnlyList<SimDisk> disks) => _disks = [.. disks];
}
