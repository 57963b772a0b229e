using Cairn.Cluster.Agreement;
using Cairn.Cluster.Questions;
using Cairn.Cluster.RemoteDrives;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Objects.Jobs;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Objects.RestoredDrives;
using Cairn.Objects.Store;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;
using Cairn.Primitives.Scheduling;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Formation;

/// <summary>From the drives of this node to the store of all nodes.</summary>
/// <remarks>
/// Steps: (1) this node becomes reachable, if there are others; (2) all agree on the layout; (3) the store is opened over
/// the drives of this node and of the others, and those who were here before hear of a node that is new; (4) later layouts
/// are taken in, and moves that they ask for are made. A node alone goes the same way, with itself as the majority.
/// </remarks>
public sealed class StoreFormation : IAsyncDisposable
{
    // Calls of a drive that hangs do not end. The other drives are closed all the same, and their calls end at once.
    private static readonly TimeSpan CloseLimit = TimeSpan.FromSeconds(3);

    // A drive that hangs must not delay the start for longer. Only a layout plan needs its size.
    private static readonly TimeSpan StatTimeout = TimeSpan.FromSeconds(1);

    private const string UsageJob = "usage-setup";

    private static readonly Backoff UsageRetries = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(30));

    private readonly ILogger _logger;
    private readonly OwnDrives _own;
    private readonly FormedLayout _formed;
    private readonly TimeProvider _time;
    private int _usageAttempts;

    private StoreFormation(
        FormedLayout formed, ObjectStore store, OwnDrives own, ClusterConnections? connections, StoreFormationParts parts)
    {
        Deployment = formed.Deployment;
        Layout = formed.Layout;
        Store = store;
        Connections = connections;
        _own = own;
        _formed = formed;
        _logger = parts.Logger;
        _time = parts.Environment.Time;
    }

    public DeploymentId Deployment { get; }

    public StoreLayout Layout { get; private set; }

    public ObjectStore Store { get; }

    /// <summary>The name that the only node of the store has given up during this start, or null.</summary>
    public string? FormerName => _formed.FormerName;

    /// <summary>Null of a node alone.</summary>
    public ClusterConnections? Connections { get; }

    /// <summary>What an administrator sees and changes of the layout.</summary>
    public required LayoutAdministration Administration { get; init; }

    public required DriveReplacement Replacement { get; init; }

    /// <summary>Background work of all nodes.</summary>
    public required ClusterJobs Jobs { get; init; }

    /// <summary>Asks all nodes what only they know.</summary>
    public required ClusterQuestions Questions { get; init; }

    /// <param name="parts">The drives stay the caller's; the port does not.</param>
    /// <param name="stop">Gives up; what was agreed stays.</param>
    /// <exception cref="FormationException">The nodes, the drives or the configuration contradict each other.</exception>
    /// <exception cref="OperationCanceledException">Stopped while it waited for other nodes.</exception>
    public static async Task<StoreFormation> RunAsync(StoreFormationParts parts, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(parts);
        (IReadOnlyList<DriveBay> bays, StoreEnvironment environment) = (parts.Drives.Bays, parts.Environment);
        NodeDescription description = await DescribeAsync(parts, stop);
        AgreementAcceptor acceptor = CreateAcceptor(parts, description);
        OwnDrives ownDrives = new(parts.Own.Name, bays);
        environment.Resources.Add(() => InodeShortage.Find(bays));
        MarkExchange marks = new(bays, environment, parts.Logger);
        FormationService service = new(description, acceptor, ownDrives.Standing, new Candidates(environment.Time)) { Marks = marks };
        ReformService reform = new(acceptor, ownDrives.Standing, bays, environment.Time);
        JobService jobs = new(parts.Own.Name);
        ClusterQuestions questions = new(parts.Own.Name, environment.Time);
        ClusterConnections? connections = parts.Topology.IsDistributed // (1)
            ? ClusterConnections.Open(parts, parts.OpenPort(), ownDrives.Fenced, [service, reform, jobs, questions, .. parts.Services])
            : null;
        try
        {
            string[] names = [.. parts.Topology.Nodes.Select(node => node.Name)];
            LinkedNodes nodes = new(names, connections?.Links ?? [null], service, environment.Time);
            connections?.Linked = nodes.Add;
            nodes.Connect = name => connections?.Reach(name);
            reform.Reform = new ClusterReform(nodes, reform, environment, parts.Logger);
            FormedLayout formed = await AgreeAsync(parts, nodes, connections, acceptor, stop); // (2)
            StoreLayout layout = formed.Layout;
            if (parts.Drives.Plan.IsNew)
            {
                await FreshDrives.EndFirstRecoveryAsync(bays, layout);
                await parts.Drives.SettleAsync();
            }

            SettingsCheck.Run(parts, layout);
            await (connections?.Membership.AgreeOnTimeAsync(parts, layout, stop) ?? Task.CompletedTask);
            await marks.StartAsync(layout, nodes.ExchangeMarksAsync, stop);
            ownDrives.Standing.Open(layout);
            ObjectStore store = OpenStore(parts, formed, ownDrives, connections, nodes, marks); // (3)
            service.Forget = store.Forget;
            store.Healing.SaveVoteAsync = acceptor.SaveAgainAsync;
            jobs.Store = store;
            StoreFormation formation = new(formed, store, ownDrives, connections, parts)
            {
                Administration = new LayoutAdministration(formed.Register, service.Candidates)
                {
                    ParitySettings = (parts.Standard.Parity, parts.Reduced.Parity),
                },
                Jobs = new ClusterJobs(store, parts.Own.Name, () => connections?.GetOthers() ?? [], environment.Time),
                Questions = questions,
                Replacement = new DriveReplacement(store, acceptor, formed.Watch, environment.Time),
            };
            questions.Others = formation.GetOthers;
            connections?.Membership.Agent.SetCluster(formed.Deployment.Value);
            connections?.Membership.Follow(store, () => formation.Layout);
            await formation.ServeAsync(formed, environment, stop);
            formation.Propose(new DriveProposal(nodes, description));
            return formation;
        }
        catch
        {
            if (connections is not null)
            {
                await connections.DisposeAsync();
            }

            throw;
        }
    }

    /// <summary>Turns on usage tracking and closes the tables bucket, if this node has just created the store.</summary>
    /// <remarks>
    /// A single node does this before it serves. In a cluster the other nodes must open the store first, so a job waits for them. If this
    /// node stops before then, the layout still marks the store as new, and the next start continues.
    /// </remarks>
    /// <param name="isRestored">Whether a backup will fill the store. The backup then decides whether the tables bucket is closed.</param>
    /// <param name="stop">Cancels the first attempt.</param>
    public async Task SetUpNewStoreAsync(bool isRestored, CancellationToken stop)
    {
        if (_formed.IsNewStore && (Connections is not null || await TrySetUpAsync(isRestored, stop) is not null))
        {
            Store.Jobs.Start(UsageJob, stopping => TrySetUpAsync(isRestored, stopping));
        }
    }

    /// <summary>Closes the store, then what lies between it and the other nodes.</summary>
    public async ValueTask DisposeAsync()
    {
        await Store.DisposeAsync().AsTask().EndsWithinAsync(CloseLimit, _time);
        if (Connections is not null)
        {
            await Connections.DisposeAsync().AsTask().EndsWithinAsync(CloseLimit, _time);
        }
    }

    // A node that was drained and switched off keeps its link, but nobody should miss it.
    private IEnumerable<(string Node, NodeLink Link)> GetOthers() =>
        Connections?.GetOthers().Where(other => other.Link.IsConnected || Layout.HasNode(other.Node)) ?? [];

    private static AgreementAcceptor CreateAcceptor(StoreFormationParts parts, NodeDescription description) =>
        new(new DriveAcceptorStore(parts.Drives.Bays)
        {
            HasOtherNodes = parts.Topology.IsDistributed,
            Recreation = new LayoutRecreation(description, parts.Environment, parts.Logger),
        });

    private static Task<FormedLayout> AgreeAsync(
        StoreFormationParts parts, LinkedNodes nodes, ClusterConnections? connections, AgreementAcceptor acceptor,
        CancellationToken stop)
    {
        TimeProvider time = parts.Environment.Time;
        long started = time.GetTimestamp();
        WaitingLog log = new(parts.Logger);
        (int?, int?) parity = (parts.Standard.Parity, parts.Reduced.Parity);
        return LayoutFormation.RunAsync(nodes, acceptor, parity, parts.Environment, NoteWaiting, stop);

        void NoteWaiting(string what, Remedy? _)
        {
            // The links get time to connect, because an older node may respond before the majority does.
            if (connections is not null && time.GetElapsedTime(started) > ReleaseCheck.Timeout)
            {
                ReleaseCheck.CheckLinks(connections.GetOthers());
            }

            log.Tell(what);
        }
    }

    private static ObjectStore OpenStore(
        StoreFormationParts parts,
        FormedLayout formed,
        OwnDrives own,
        ClusterConnections? connections,
        LinkedNodes nodes,
        MarkExchange marks)
    {
        StoreLayout layout = formed.Layout;
        List<RemoteDrive> others =
            connections is null ? [] : [.. layout.Drives.Where(own.IsElsewhere).Select(connections.DriveOf)];
        return ObjectStore.Open(new ObjectStoreParts
        {
            Layout = layout,
            Drives = [.. own.In(layout), .. others],
            OwnDrives = [.. parts.Drives.Bays.Select(bay => bay.Id)],
            Bays = parts.Drives.Bays,
            Marks = marks,
            Register = formed.Register,
            Peers = connections is null ? null : nodes,
            Environment = parts.Environment,
            Options = parts.Quorum,
            MasterKeys = parts.MasterKeys,
            Logger = parts.Logger,
        });
    }

    private async Task ServeAsync(FormedLayout formed, StoreEnvironment environment, CancellationToken stop)
    {
        LayoutStanding standing = _own.Standing;
        standing.Moves = () => Store.Layouts.MoveCounts;
        standing.Heard = epoch =>
        {
            if (epoch > standing.Epoch)
            {
                formed.Watch.Hurry();
            }
        };
        Store.Layouts.Outdated = formed.Watch.Hurry;
        standing.Take(Layout);
        await Arrival.AwaitKnownAsync(formed.Register, Layout, environment.Time, stop); // (3)
        Store.Jobs.StartWatch("layout", formed.Watch.WaitAsync, stopping => formed.Watch.LookAsync(TakeAsync, stopping)); // (4)
        Store.Layouts.StartMoving(_own.Node, new MoveOptions());
    }

    /// <returns>The delay before the next attempt, or null if no further attempt is needed.</returns>
    private async ValueTask<TimeSpan?> TrySetUpAsync(bool isRestored, CancellationToken stop)
    {
        string? problem = isRestored ? null : await TablesBucketMark.CloseAsync(Store.Documents, stop);
        problem ??= await EndSetupAsync(stop);
        problem ??= await Store.Usage.KeepAsync(stop);
        if (problem is null)
        {
            return null;
        }

        // The first attempts usually fail, because the other nodes are still starting. Only a lasting problem is shown.
        TimeSpan delay = UsageRetries.After(++_usageAttempts);
        if (delay == UsageRetries.Max)
        {
            Store.Jobs.All.NoteError(UsageJob, problem);
        }

        return delay;
    }

    /// <returns>Null on success; otherwise a sentence with the obstacle and the remedy.</returns>
    private async ValueTask<string?> EndSetupAsync(CancellationToken stop) =>
        await _formed.Register.ReadAsync(stop) is { } layout
        && (!layout.IsNew || await _formed.Register.TryChangeAsync(layout, layout.EndSetup(), stop))
            ? null
            : "The nodes could not agree on the layout. Start all nodes.";

    private void Propose(DriveProposal proposal)
    {
        if (proposal.CountIn(Layout) is > 0 and int waiting)
        {
            Log.DrivesProposed(_logger, waiting);
            Store.Jobs.Start("propose", stopping => proposal.TellAsync(Layout, stopping));
        }
    }

    private async ValueTask TakeAsync(StoreLayout next)
    {
        LayoutDrive[] fresh = [.. next.Drives.Where(drive => Layout.Drives.All(known => known.Id != drive.Id))];
        List<RemoteDrive> arrived = [.. fresh.Where(_own.IsElsewhere).Select(drive => Connections!.DriveOf(drive))];
        _own.Standing.Open(next);
        IDrive[] added = [.. _own.Among(fresh)];
        await FreshDrives.EndRecoveryAsync(added, next);
        await Store.Layouts.TakeLayoutAsync(next, [.. arrived, .. added]);

        // Until an operator changes the layout, new epochs only record the features that the store uses.
        bool isRoutine = !next.Progress.HasBegun && next.Drives.SequenceEqual(Layout.Drives);
        Layout = next;
        _own.Standing.Take(next);
        Log.LayoutTaken(_logger, isRoutine ? LogLevel.Debug : LogLevel.Information, next.Epoch, fresh.Length);
    }

    private static async Task<NodeDescription> DescribeAsync(StoreFormationParts parts, CancellationToken stop)
    {
        IReadOnlyList<DriveBay> bays = parts.Drives.Bays;
        Task<DriveResult<DriveUsage>>[] calls = [.. bays.Select(bay => bay.StatAsync(stop).AsTask())];
        await Task.WhenAll(calls).EndsWithinAsync(StatTimeout, parts.Environment.Time);
        Dictionary<DriveId, DriveUsage> usages = [];
        foreach ((DriveBay bay, Task<DriveResult<DriveUsage>> call) in bays.Zip(calls))
        {
            if (call.IsCompleted && await call is { IsOk: true } usage)
            {
                usages[bay.Id] = usage.Value;
            }
        }

        return new NodeDescription(parts.Own.Name, ArgumentsOf(parts), [.. bays.Select(bay => bay.Id)])
        {
            Zone = parts.Zone,
            Usages = usages,
        };
    }

    private static ClusterArguments ArgumentsOf(StoreFormationParts parts) => new(
        parts.Topology,
        ((StorageClassWish[])[parts.Standard, parts.Reduced])
            .Where(wish => wish.Parity is not null)
            .Select(wish => KeyValuePair.Create(wish.Name, $"EC:{wish.Parity}"))
            .Concat(parts.SharedSettings));
}
