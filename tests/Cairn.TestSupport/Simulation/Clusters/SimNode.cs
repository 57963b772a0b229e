using Cairn.Cluster.Agreement;
using Cairn.Cluster.Questions;
using Cairn.Cluster.RemoteDrives;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Fencing;
using Cairn.Drives.Os;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Formation;
using Cairn.Objects.Healing;
using Cairn.Objects.Jobs;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Objects.RestoredDrives;
using Cairn.Objects.Safety;
using Cairn.Objects.Store;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Stores;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.TestSupport.Simulation.Clusters;

/// <summary>One node of a simulated cluster, through all of its processes.</summary>
/// <remarks>
/// Invariants: what runs is what the server runs, put together as StoreFormation and ClusterConnections do it: drives,
/// their service, links, formation, store, healing, the watch of the layout. Simulated are disks, network,
/// clock, chance and work. Not there: HTTP, the protection of frames.
/// Failure: a start that the disks or the other nodes stand against ends its process, and a new one tries later, as under
/// a supervisor.
/// </remarks>
internal sealed class SimNode
{
    /// <summary>Shorter than in production, so that little virtual time passes over what never answers.</summary>
    private static readonly QuorumOptions Options = new()
    {
        InlineShardLimit = SimStore.InlineShardLimit,
        DriveDeadline = TimeSpan.FromSeconds(5),
    };

    private static readonly HealOptions Pace = new() { LastRetry = TimeSpan.FromSeconds(10) };
    private static readonly TimeSpan SupervisorPause = TimeSpan.FromSeconds(1);

    private readonly SimCluster _cluster;
    private readonly int _number;
    private readonly List<SimDisk> _disks = [];
    private ClusterMachinery? _machinery;
    private DriveReplacement? _replacement;
    private ClusterReform? _reform;
    private int _starts;

    public SimNode(SimCluster cluster, int number, int drives)
    {
        _cluster = cluster;
        _number = number;
        Process = new SimProcess(cluster.World, Name + " unborn");
        for (int i = 0; i < drives; i++)
        {
            _disks.Add(cluster.NewDisk());
        }
    }

    public string Name => SimCluster.NameOf(_number);

    public NodeAddress Address => SimCluster.AddressOf(_number);

    /// <summary>By the place they are in.</summary>
    public IList<SimDisk> Disks => _disks;

    public SimProcess Process { get; private set; }

    /// <summary>There is a process, which may still wait for others.</summary>
    public bool IsStarted { get; private set; }

    /// <summary>It serves clients, or would if it did not stand still.</summary>
    public bool IsUp => _machinery is not null;

    public ObjectStore? Store => _machinery?.Store;

    public StoreLayout? Layout => _machinery?.Layout;

    /// <summary>The layout of the process that serves, or else that of the last one that was killed while it served.</summary>
    public StoreLayout? LastLayout
    {
        get => Layout ?? field;
        private set;
    }

    /// <summary>The drives of the process that serves, in the order of the disks.</summary>
    public IReadOnlyList<DriveBay> Bays => _machinery?.Bays ?? [];

    public bool IsWhole => Store is { } store && store.Healing.GetStatus().IsWhole;

    /// <summary>Error of the machine's wall clock, whatever runs on it.</summary>
    public TimeSpan Skew
    {
        get;
        set
        {
            field = value;
            Process.Time.Skew = value;
            _cluster.World.Record(Name, "clock is wrong", "", value.Ticks / TimeSpan.TicksPerMillisecond);
        }
    }

    /// <summary>The versions of the messages that its next process announces.</summary>
    public ProtocolRange Versions { get; set; } = ProtocolRange.Current;

    /// <summary>Why it does not serve, as it says itself.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>The command that the node names while it waits for a majority, or null.</summary>
    public Remedy? WaitingRemedy { get; private set; }

    /// <summary>Starts what runs beside the store, inside each new process, before it serves.</summary>
    public Func<ObjectStore, SimProcess, Task> Opened { get; set; } = static (_, _) => Task.CompletedTask;

    /// <summary>Hears that a process has ended, and whether the power went.</summary>
    public Action<bool> Killed { get; set; } = static _ => { };

    /// <summary>Calls the store inside the process.</summary>
    /// <exception cref="ProcessKilledException">Whether the call took effect is unknown.</exception>
    public Task<T> CallAsync<T>(Func<ObjectStore, Task<T>> call)
    {
        ObjectStore store = Store ?? throw new ProcessKilledException(Name);
        return Process.RunAsync(() => call(store));
    }

    /// <summary>Sees or changes the layout through this node.</summary>
    /// <exception cref="ProcessKilledException">Whether the call took effect is unknown.</exception>
    public Task<T> AdministerAsync<T>(Func<LayoutAdministration, ValueTask<T>> call)
    {
        LayoutAdministration administration = _machinery?.Administration ?? throw new ProcessKilledException(Name);
        return Process.RunAsync(() => call(administration).AsTask());
    }

    /// <summary>Sees or starts background work of all nodes through this one.</summary>
    /// <exception cref="ProcessKilledException">Whether the call took effect is unknown.</exception>
    public Task<T> AskJobsAsync<T>(Func<ClusterJobs, ValueTask<T>> call)
    {
        ClusterMachinery machinery = _machinery ?? throw new ProcessKilledException(Name);
        ClusterJobs jobs = new(machinery.Store, Name, () => machinery.Others, Process.Time);
        return Process.RunAsync(() => call(jobs).AsTask());
    }

    /// <summary>Computes the safety of the store through this node, as the verdict does.</summary>
    /// <exception cref="ProcessKilledException">The node is down.</exception>
    public Task<StoreSafety> ReadSafetyAsync()
    {
        ClusterMachinery machinery = _machinery ?? throw new ProcessKilledException(Name);
        return Process.RunAsync(() => machinery.Store.Safety.ReadAsync(machinery.Questions, CancellationToken.None));
    }

    /// <summary>Runs cairn cluster reform --yes through this node, which may still be waiting.</summary>
    /// <param name="confirmAsync">Sees a plan that is ready, and decides whether it is applied.</param>
    /// <exception cref="ProcessKilledException">Whether the call took effect is unknown.</exception>
    public async Task<ReformPlan> ReformAsync(Func<ReformPlan, Task<bool>>? confirmAsync = null)
    {
        ClusterReform reform = _reform ?? throw new ProcessKilledException(Name);
        SimProcess process = Process;
        ReformPlan plan = await process.RunAsync(() => reform.PlanAsync(CancellationToken.None));
        if (plan.Outcome != ReformOutcome.Ready || (confirmAsync is not null && !await confirmAsync(plan)))
        {
            return plan;
        }

        return await process.RunAsync(() => reform.ApplyAsync([.. plan.Retired.Keys], CancellationToken.None));
    }

    /// <summary>Runs "cairn admin drive replace" for a drive of this node, and returns the refusal or null.</summary>
    /// <exception cref="ProcessKilledException">Whether the call took effect is unknown.</exception>
    public Task<string?> ReplaceDriveAsync(DriveId drive) => CallAsync(_ => _replacement!.RunAsync(drive));

    /// <summary>Finds the disk that holds a drive of this node; null if the node is down or has no such drive.</summary>
    public SimDisk? FindDisk(DriveId drive) => _machinery?.Bays.Zip(_disks).FirstOrDefault(pair => pair.First.Id == drive).Second;

    /// <summary>A new process. It serves as soon as the nodes agree on a layout.</summary>
    public void Start()
    {
        SimProcess process = new(_cluster.World, $"{Name}#{++_starts}");
        process.Time.Skew = Skew;
        Process = process;
        IsStarted = true;
        _cluster.World.Root.Work.Start(() => RunAsync(process));
    }

    /// <summary>kill -9: the operating system ends its connections. With the power gone, nobody is told.</summary>
    public void Kill(bool losesPower)
    {
        IsStarted = false;
        LastLayout = Layout ?? LastLayout;
        _machinery = null;
        _reform = null;
        WaitingRemedy = null;
        Process.Kill();
        Killed(losesPower);
        if (losesPower)
        {
            _disks.ForEach(disk => disk.LosePower());
            _cluster.Network.Vanish(Address);
        }
        else
        {
            _cluster.Network.Disconnect(Address);
        }
    }

    /// <summary>SIGTERM: an orderly stop.</summary>
    public async Task StopAsync()
    {
        ClusterMachinery machinery = _machinery!;
        _machinery = null;
        await Process.RunAsync(() => machinery.DisposeAsync().AsTask());
        if (Excuse.ReadOutlastsStop.UseIf(_disks.Exists(disk => disk.OpenFiles.Count > 0)))
        {
            await _cluster.World.DelayAsync(TimeSpan.FromSeconds(1));
        }

        Kill(losesPower: false);
        foreach (SimDisk disk in _disks.Where(d => d.OpenFiles.Count > 0))
        {
            throw _cluster.World.Fail($"{disk.Name}: {string.Join(", ", disk.OpenFiles)} are still open after the stop.");
        }
    }

    /// <summary>Puts an empty disk in a place. It is formatted at the next start, or by ReplaceDriveAsync.</summary>
    public void Replace(int place)
    {
        _disks[place].Remove();
        _disks[place] = _cluster.NewDisk();
        _cluster.World.Record(_disks[place].Name, "takes the place on", Name, place);
    }

    private async Task RunAsync(SimProcess process)
    {
        try
        {
            ClusterMachinery machinery = await process.RunAsync(() => OpenAsync(process));
            if (process == Process && IsStarted)
            {
                _machinery = machinery;
                _cluster.World.Record(Name, "serves");
            }
        }
        catch (ProcessKilledException)
        {
            return;
        }
        catch (Exception refused) when (refused is DriveIoException or FormationException or IOException)
        {
            Excuse.StartFails.Use();
            Problem = refused.Message;
            _cluster.World.Record(Name, "does not start", refused.Message);
            if (process == Process && IsStarted)
            {
                Kill(losesPower: false);
                await _cluster.World.DelayAsync(SupervisorPause);
                if (process == Process && !IsStarted && !_cluster.IsHeldDown(this))
                {
                    Start();
                }
            }
        }
    }

    private async Task<ClusterMachinery> OpenAsync(SimProcess process)
    {
        SimDriveSet set = await SimDriveSet.OpenAsync(_disks, process, process.Entropy, doNewDrivesRecover: true);
        EpochFence fence = new();
        IDrive[] drives =
            [.. set.Bays.Select((bay, i) => new FencedDrive(_cluster.Wrap(bay, (_number * _disks.Count) + i), fence))];
        StoreEnvironment environment = new(process.Time, process.Entropy, process.Work);
        NodeDescription description = new(Name, _cluster.Arguments, [.. set.Bays.Select(bay => bay.Id)]);
        AgreementAcceptor acceptor = new(new DriveAcceptorStore(set.Bays) { HasOtherNodes = _cluster.Count > 1 });
        LayoutStanding standing = new(Name, fence) { Version = Versions.Newest };
        MarkExchange marks = new(set.Bays, environment, _cluster.World.Log);
        FormationService service = new(description, acceptor, standing, new Candidates(process.Time)) { Marks = marks };
        NodeIdentity identity = NodeIdentity.New(Name, process.Entropy) with { Versions = Versions };
        TransportParts parts = LinkEnds.Parts(process) with { Identity = identity };
        RemoteNode?[] others =
        [
            .. Enumerable.Range(0, _cluster.Count).Select(other => other == _number ? null : new RemoteNode(
                new NodeLink(SimCluster.AddressOf(other), _cluster.Network.TransportOf(process, Address), parts),
                process.Time,
                new RemoteDriveOptions { SpareMemory = environment.Memory.Windows })),
        ];
        JobService jobs = new(Name);
        ClusterQuestions questions = new(Name, process.Time);
        ReformService reform = new(acceptor, standing, set.Bays, process.Time);
        NodeServer server = new(
            parts,
            _cluster.Network.Listen(Address),
            [new DriveService(new ServedDrives(drives), process.Time), service, jobs, questions, reform],
            new RefusalLog(process.Time, NullLogger.Instance));
        server.Start();
        foreach (RemoteNode? other in others)
        {
            other?.Link.Start();
        }

        LinkedNodes nodes = new(_cluster.Names, [.. others.Select(other => other?.Link)], service, process.Time);
        FormedLayout formed = await AgreeAsync(nodes, acceptor, reform, environment);
        if (set.Plan.IsNew)
        {
            await FreshDrives.EndFirstRecoveryAsync(set.Bays, formed.Layout);
            await set.SettleAsync();
        }

        await marks.StartAsync(formed.Layout, nodes.ExchangeMarksAsync, CancellationToken.None);
        standing.Open(formed.Layout);
        ClusterMachinery machinery = new(_cluster, formed, server, others, set.Bays)
        {
            Standing = standing,
            Questions = questions,
            Administration = new LayoutAdministration(formed.Register, service.Candidates),
        };
        Open(machinery, drives, nodes, service, environment);
        jobs.Store = machinery.Store;
        _replacement = new DriveReplacement(machinery.Store, acceptor, formed.Watch, process.Time);
        await machinery.ServeAsync(Name, environment);
        await Opened(machinery.Store, process);
        questions.Others = () => machinery.Others;
        machinery.Store.Safety.Serve(questions);
        machinery.Store.Changes.Peers.Start(questions);
        return machinery;
    }

    private async Task<FormedLayout> AgreeAsync(
        LinkedNodes nodes, AgreementAcceptor acceptor, ReformService reform, StoreEnvironment environment)
    {
        _reform = new ClusterReform(nodes, reform, environment, _cluster.World.Log);
        reform.Reform = _reform;
        FormedLayout formed = await LayoutFormation.RunAsync(
            nodes, acceptor, (_cluster.Parity, null), environment, NoteWait, CancellationToken.None);
        WaitingRemedy = null;
        return formed;

        void NoteWait(string what, Remedy? remedy)
        {
            Problem = "waits for " + what;
            WaitingRemedy = remedy;
        }
    }

    private void Open(
        ClusterMachinery machinery, IDrive[] drives, LinkedNodes nodes, FormationService service, StoreEnvironment environment)
    {
        LayoutDrive[] present = [.. machinery.Layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left)];
        RemoteDrive[] others = [.. present.Where(drive => drive.Node != Name).Select(machinery.DriveOf)];
        ObjectStore store = ObjectStore.Open(new ObjectStoreParts
        {
            Layout = machinery.Layout,
            Drives = [.. drives.Where(drive => present.Any(known => known.Id == drive.Id)), .. others],
            OwnDrives = [.. drives.Select(drive => drive.Id)],
            Bays = machinery.Bays,
            Marks = service.Marks,
            Register = machinery.Register,
            Peers = nodes,
            Environment = environment,
            Options = Options with { WaitsForSpareShards = _cluster.Mutation.WaitsForSpareShards },
            HealOptions = Pace,
            Logger = _cluster.World.Log,
            SmallestPart = 1,
        });
        service.Forget = store.Forget;
        machinery.Store = store;
    }
}
