using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Federation;
using Cairn.Federation.Running;
using Cairn.Objects.Engine;
using Cairn.Objects.Store;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Network;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>One site of a simulated federation, through all of its processes, with the production store and site.</summary>
/// <remarks>All of its nodes have one host name in the network between sites, so a link that is cut is cut for all of them.</remarks>
internal abstract class SimSite(SimNetwork network, int number) : ILogger
{
    public string Name { get; } = $"site{number}";

    public NodeAddress Address { get; } = AddressOf(number);

    public required SiteOptions Options { get; set; }

    /// <summary>Error of its wall clocks.</summary>
    public abstract TimeSpan Skew { get; set; }

    public abstract bool IsUp { get; }

    public World World => network.World;

    /// <summary>Puts a deliberate fault into each new process.</summary>
    public Action<ObjectStore, SimProcess> Spoil { get; set; } = static (_, _) => { };

    /// <summary>Puts a deliberate fault before the drive with that number.</summary>
    public Func<IDrive, int, IDrive> Wrap { get; set; } = static (drive, _) => drive;

    /// <summary>Adds parts, such as identities, to each new process.</summary>
    public Func<SiteParts, SiteParts> Extend { get; set; } = static parts => parts;

    /// <summary>Fills the store of each new process before it becomes a site.</summary>
    public Func<ObjectStore, Task> Prepare { get; set; } = static _ => Task.CompletedTask;

    protected SimNetwork Network => network;

    protected abstract IEnumerable<SimProcess> Processes { get; }

    public static NodeAddress AddressOf(int number) => new($"site{number}", 9001);

    /// <exception cref="ProcessKilledException">Whether the call took effect is unknown.</exception>
    public Task<T> CallAsync<T>(Func<ObjectStore, ValueTask<T>> call) => AskAsync((store, _) => call(store));

    /// <exception cref="ProcessKilledException">Whether the call took effect is unknown.</exception>
    public abstract Task<T> AskAsync<T>(Func<ObjectStore, Site, ValueTask<T>> call);

    public abstract Task StartAsync();

    /// <summary>kill -9 of all its processes. With the power gone, nobody is told.</summary>
    public abstract void Kill(bool losesPower);

    /// <summary>SIGTERM: an orderly stop.</summary>
    public abstract Task StopAsync();

    /// <summary>A copy of all its disks. It must be down.</summary>
    public abstract IReadOnlyList<SimDisk> BackUp();

    /// <summary>Gives it other disks; none: empty ones. It must be down.</summary>
    public abstract void Restore(IReadOnlyList<SimDisk> disks);

    public void Pause() => Processes.ToList().ForEach(process => process.Pause());

    public void Resume() => Processes.ToList().ForEach(process => process.Resume());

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

    /// <summary>Call inside the process whose store has just been opened.</summary>
    protected async Task<Site> StartSiteAsync(ObjectStore store, SimProcess process, NodeAddress address)
    {
        await Prepare(store);
        Site site = await Site.StartAsync(Extend(new SiteParts
        {
            Options = Options,
            Store = store,
            Environment = new StoreEnvironment(process.Time, process.Entropy, process.Work),
            Transport = network.TransportOf(process, address),
            Listener = network.Listen(address),
            Refusals = new RefusalLog(process.Time, NullLogger.Instance),
            Logger = this,
        }));
        Spoil(store, process);
        return site;
    }

    protected static async Task StopSiteAsync(Site site)
    {
        await site.DrainAsync(TimeSpan.FromSeconds(3));
        await site.DisposeAsync();
    }

    protected void EndConnections(NodeAddress address, bool losesPower) =>
        (losesPower ? network.Vanish : (Action<NodeAddress>)network.Disconnect)(address);
}
