using Cairn.Cluster.Transport;
using Cairn.Federation;
using Cairn.Objects;
using Cairn.Objects.Quorum;
using Cairn.Testing.Simulation.Disks;
using Cairn.Testing.Simulation.Drives;
using Cairn.Testing.Simulation.Network;
using Cairn.Testing.Simulation.Stores;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.Testing.Simulation.Sites;

/// <summary>One site of a simulated federation, through all of its processes: one node with the production store and site.</summary>
internal sealed class SimSite(SimNetwork network, int number, int drives) : ILogger
{
    private static readonly QuorumOptions Quorum = new()
    {
        InlineShardLimit = SimStore.InlineShardLimit, DriveDeadline = TimeSpan.FromSeconds(5),
    };

    private List<SimDisk> _disks = [];
    private SimProcess? _process;
    private (ObjectStore Store, Site Site)? _running;
    private int _starts;

    public string Name { get; } = $"site{number}";

    public NodeAddress Address { get; } = AddressOf(number);

    public required SiteOptions Options { get; set; }

    /// <summary>Error of its wall clock.</summary>
    public TimeSpan Skew
    {
        get;
        set
        {
            field = value;
            _process?.Time.Skew = value;
        }
    }

    public bool IsUp => _running is not null;

    public SimProcess Process => _process!;

    /// <summary>Puts a deliberate fault into each new process.</summary>
    public Action<ObjectStore, Site> Spoil { get; set; } = static (_, _) => { };

    private World World => network.World;

    public static NodeAddress AddressOf(int number) => new($"site{number}", 9001);

    /// <exception cref="ProcessKilledException">Whether the call took effect is unknown.</exception>
    public Task<T> CallAsync<T>(Func<ObjectStore, ValueTask<T>> call) => AskAsync((store, _) => call(store));

    /// <exception cref="ProcessKilledException">Whether the call took effect is unknown.</exception>
    public Task<T> AskAsync<T>(Func<ObjectStore, Site, ValueTask<T>> call) => _running is (ObjectStore store, Site site)
        ? Process.RunAsync(() => call(store, site).AsTask())
        : Task.FromException<T>(new ProcessKilledException(Name));

    public async Task StartAsync()
    {
        SimProcess process = _process = new SimProcess(World, $"{Name}#{++_starts}");
        process.Time.Skew = Skew;
        _disks = _disks.Count > 0 ? _disks : [.. Enumerable.Range(0, drives).Select(i => new SimDisk(World, $"{process.Name} disk {i}"))];
        _running = await process.RunAsync(async () =>
        {
            SimDriveSet set = await SimDriveSet.OpenAsync(_disks, process, SimDriveSet.FirstIds, doNewDrivesRecover: false);
            StoreEnvironment environment = new(process.Time, process.Entropy, process.Work);
            ObjectStore store = ObjectStore.Open(new ObjectStoreParts
            {
                Layout = StoreShape.Of(drives).FirstLayout,
                Drives = set.Bays,
                Environment = environment,
                Options = Quorum,
                Logger = World.Log,
                SmallestPart = 1,
            });
            Site site = await Site.StartAsync(new SiteParts
            {
                Options = Options,
                Store = store,
                Environment = environment,
                Transport = network.TransportOf(process, Address),
                Listener = network.Listen(Address),
                Refusals = new RefusalLog(process.Time, NullLogger.Instance),
                Logger = this,
            });
            Spoil(store, site);
            return (store, site);
        });
    }

    /// <summary>kill -9. With the power gone, nobody is told.</summary>
    public void Kill(bool losesPower)
    {
        _running = null;
        Process.Kill();
        _disks.ForEach(disk => (losesPower ? disk.LosePower : (Action?)null)?.Invoke());
        (losesPower ? network.Vanish : (Action<NodeAddress>)network.Disconnect)(Address);
    }

    /// <summary>SIGTERM: an orderly stop.</summary>
    public async Task StopAsync()
    {
        await AskAsync(async (store, site) =>
        {
            _running = null;
            await site.DrainAsync(TimeSpan.FromSeconds(3));
            await site.DisposeAsync();
            await store.DisposeAsync();
            return true;
        });
        Kill(losesPower: false);
    }

    /// <summary>A copy of all its disks. It must be down.</summary>
    public IReadOnlyList<SimDisk> BackUp() => [.. _disks.Select(disk => disk.Copy())];

    /// <summary>Gives it other disks; none: empty ones. It must be down.</summary>
    public void Restore(IEnumerable<SimDisk> disks) => _disks = [.. disks];

    // A site warns of every link that breaks. Only an error is a defect.
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        World.Record(Name, formatter(state, exception));
        if (logLevel >= LogLevel.Error)
        {
            World.Fail(formatter(state, exception), exception);
        }
    }

    public bool IsEnabled(LogLevel logLevel) => true;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;
}
