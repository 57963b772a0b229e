using System.Reflection;
using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Brokers;
using Cairn.Cluster.Topology;
using Cairn.Delivery.Events;
using Cairn.Drives.Bays;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Federation.Running;
using Cairn.Hosting;
using Cairn.Http.Hosting;
using Cairn.Objects;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Objects.Scrub;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;
using Cairn.S3.Settings;
using Cairn.Security.Eras;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.Security.Ldap;
using Cairn.Server.Diagnostics;
using Cairn.Server.Http;
using Cairn.Server.Options;
using Cairn.Server.Persistence;
using Cairn.Server.Startup;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Hosting;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Composition;

/// <summary>A running node. It starts its drives, store and APIs in order, and stops them in the reverse order.</summary>
/// <remarks>
/// Steps: (1) find out which node this is and reserve its ports, so that a port in use leaves the drives unchanged; (2) open the
/// drives, waiting for any that the node had before; (3) form the store with the other nodes; (4) record the drives' identities
/// before any data is stored; (5) listen for S3 requests; (6) start tables last, so that they cannot take one of the store's ports.
/// </remarks>
internal sealed class Node : IAsyncDisposable
{
    // Names of containers and pods appear some time after their processes.
    private static readonly TimeSpan ResolvePause = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger;
    private readonly StoreFormation _formation;
    private readonly ClientEndpoints _endpoints;

    private Node(LocalDriveSet drives, StoreFormation formation, ClientEndpoints endpoints, ILogger logger)
    {
        Drives = drives;
        _formation = formation;
        _endpoints = endpoints;
        _logger = logger;
    }

    public LocalDriveSet Drives { get; }

    /// <summary>Null: this node serves none.</summary>
    public TableHost? Tables { get; private init; }

    /// <summary>Null: the store is no site.</summary>
    public Site? Site => Parts.Site;

    /// <summary>The services that the node's APIs use.</summary>
    public required ApiParts Parts { get; init; }

    public required NodeTelemetry Telemetry { private get; init; }

    public required ProcessLimits Limits { private get; init; }

    public required OwnApi OwnApi { get; init; }

    /// <summary>The node is not ready until its host has run this work.</summary>
    public required StartupWork Startup { get; init; }

    public MemoryBudget Memory => Parts.Memory;

    public StoreLayout Layout => _formation.Layout;

    /// <summary>Whether reads and writes find their quorums now.</summary>
    public ValueTask<QuorumStatus> ReadQuorumStatusAsync(CancellationToken cancellationToken) =>
        _formation.Store.ReadQuorumStatusAsync(withoutOwnDrives: false, cancellationToken);

    /// <summary>Where clients reach the S3 API.</summary>
    public IReadOnlyCollection<string> Addresses => _endpoints.Addresses;

    /// <summary>Where browsers reach the console; empty where there is none.</summary>
    public IReadOnlyCollection<string> ConsoleAddresses => _endpoints.ConsoleAddresses;

    public IReadOnlyCollection<string> WebsiteAddresses => _endpoints.WebsiteAddresses;

    /// <summary>Starts a node.</summary>
    /// <exception cref="NodeStartException">The configuration stands against it.</exception>
    /// <exception cref="FormationException">The drives or their layout stand against it.</exception>
    /// <exception cref="DriveIoException">The drives cannot be used as given.</exception>
    /// <exception cref="IOException">The address cannot be bound.</exception>
    /// <exception cref="OperationCanceledException">Stopped while it waited for other nodes.</exception>
    public static async Task<Node> StartAsync(
        ServerModel model, RootCredential root, ILoggerFactory logs, CancellationToken stop)
    {
        ILogger logger = logs.CreateLogger("Cairn.Server");
        (StoreEnvironment environment, ProcessLimits limits) = EnvironmentOf(model, logger);
        TopologyNode own = await FindOwnNodeAsync(model, logger, stop); // (1)
        using ClientAddresses addresses = ClientAddresses.Take(model, environment.Time, logger);
        AuditLog? audit = AuditLog.Open(model.Audit, environment.Time, logs.CreateLogger("Cairn.Audit"), environment.Resources);
        // As given and not sorted: a drive's place in its node is its place among the arguments, also of older nodes.
        string[] paths = [.. model.Topology.AsGiven.Where(own.Endpoints.Contains).Select(model.GetDrivePath)];
        RememberedDriveFile known = new(model.StateDirectory ?? RememberedDriveFile.FolderAbove(paths));
        LocalDriveSet drives = await OwnDriveOpening.OpenAsync(paths, OptionsOf(model, environment, known, paths), logger, stop); // (2)
        try
        {
            MasterKeyring masterKeys = new(environment);
            StoreFormation formation = await FormAsync( // (3)
                model, PartsOf(model, own, drives, environment, logs) with { MasterKeys = masterKeys }, stop);
            await OwnDriveOpening.RememberAsync(drives, known, logger); // (4)
            ObjectStore store = formation.Store;
            new DriveLog(logger, drives.Bays).Follow(store);
            await formation.SetUpNewStoreAsync(isRestored: model.Backup.RestoreFrom is not null, stop);
            var recovery = await NodeRecovery.OpenAsync(model, root, formation, (own.Name, environment, masterKeys, audit), logger, stop);
            store.Events.Start(model.EventTargets, NotificationDocument.Find);
            MasterKeyWatch watch = WatchOf(model, masterKeys, formation, environment, logger);
            await StartAsync(watch, new(store, masterKeys, environment, logger), store, stop);
            IdentityStore identities = await OpenIdentitiesAsync(model, root, drives, store, environment, logger);
            CredentialDirectory credentials = new(new(root.User, root.Password), identities) { IsRootAllowed = model.IsRootAllowed };
            Site? site = model.Site is null ? null : await SiteOpening.StartAsync(model.Site, credentials, store, environment, logs);
            TableHost? tables = TablesOf(model, credentials, addresses, own, (formation, environment), logs);
            ApiParts parts = new()
            {
                Memory = environment.Memory,
                Resources = environment.Resources,
                Options = model.S3,
                Store = store,
                Credentials = credentials,
                Cluster = SourcesOf(model, own, formation),
                Ldap = LdapOf(model, environment.Time, logger),
                Audit = audit,
                Tables = tables?.Routes,
                FindTableNameAsync = VendedNames.Open(store, model.S3.TablesBucket, environment),
                Site = site,
                IsSiteStatusOpen = model.Site?.IsStatusOpen == true,
                OpenId = model.OpenId,
                StoreName = model.StoreName,
                Setup = new NodeSetup(NodeLog.Recent, model.Settings, model.Ignored, FindMount),
                PublicAddress = addresses.FindPublicAddress(model, own),
                ConsolePage = Assembly.Load("Cairn.Console"),
                AreMetricsOpen = model.AreMetricsOpen,
                CertificateEnd = addresses.CertificateEnd,
                Time = environment.Time,
                Logs = logs,
            };
            (ApiEndpoint api, OwnApi ownApi, StartupWork startup) = CreateApis(model, parts);
            RootPasswordRenewal.Start(model, root, (credentials, tables), store.Jobs, logger, stop);
            ClientEndpoints endpoints = await ClientEndpoints.StartAsync(addresses, api, EndpointOf(environment), logs); // (5)
            formation.Connections?.Membership.Agent.Activate();
            store.Healing.StartScrubbing(drives.Bays, new ScrubOptions(model.ScrubPeriod, model.ScrubBytesPerSecond));
            recovery.Start(parts);
            StartLifecycle(model, formation);
            await (tables?.StartAsync() ?? Task.CompletedTask); // (6)
            return new(drives, formation, endpoints, logger)
                { Parts = parts, Telemetry = api.Telemetry, Tables = tables, OwnApi = ownApi, Startup = startup, Limits = limits };
        }
        catch
        {
            await drives.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends when the admin API was asked to restart this node.</summary>
    public Task RestartRequested => Parts.Serving.RestartRequested;

    /// <summary>
    /// Notifies load balancers and the other nodes, and keeps serving until they have noticed. Then stops accepting requests and
    /// waits for those in flight, up to the configured timeouts.
    /// </summary>
    public async Task LeaveAsync(ServerModel model)
    {
        Parts.Serving.Leave();
        Tables?.Leave();
        if (model.LeaveTime > TimeSpan.Zero)
        {
            Log.Leaving(_logger, model.LeaveTime.TotalSeconds);
        }

        Task delay = Task.Delay(model.LeaveTime);
        if (_formation.Connections is { } connections)
        {
            await connections.Membership.Agent.LeaveAsync();
        }

        await delay;
        Log.Draining(_logger, model.DrainTimeout.TotalSeconds);
        await Task.WhenAll(_endpoints.DrainAsync(model.DrainTimeout), Tables?.DrainAsync(model.DrainTimeout) ?? Task.CompletedTask);
        await (Site?.DrainAsync(model.DrainTimeout) ?? Task.CompletedTask);
    }

    /// <summary>Closes everything; what was acknowledged is durable in any case.</summary>
    public async ValueTask DisposeAsync()
    {
        // These are disposed from the last to the first, and each of them even if an earlier one throws.
        using (Limits)
        await using (Drives)
        await using (_formation)
        await using (Parts.Audit)
        await using (Site)
        await using (Telemetry)
        await using (Tables)
        await using (OwnApi)
        {
            await _endpoints.DisposeAsync();
        }

        DriveBay[] hanging = [.. Drives.Bays.Where(bay => !bay.IsClosed)];
        Array.ForEach(hanging, bay => Log.DriveHangs(_logger, bay.Name));
        if (hanging.Length == 0)
        {
            Log.Stopped(_logger);
        }
    }

    private static async Task<StoreFormation> FormAsync(ServerModel model, StoreFormationParts parts, CancellationToken stop)
    {
        StoreFormation formation = await StoreFormation.RunAsync(parts, stop);
        if (formation.FormerName is { } former)
        {
            Log.NodeRenamed(parts.Logger, former, parts.Own.Name);
            if (former == TopologyNode.NameWithoutHost && model.Tables is null)
            {
                Log.TablesOffInCluster(parts.Logger);
            }
        }

        return formation;
    }

    /// <summary>Creates the APIs, and schedules the work that uses them.</summary>
    private static (ApiEndpoint Api, OwnApi OwnApi, StartupWork Startup) CreateApis(ServerModel model, ApiParts parts)
    {
        ApiEndpoint api = new(parts);
        api.Telemetry.Start(model.Otlp);
        IdentityStore identities = parts.Credentials.Identities!;
        FutureKeys futureKeys = new(parts.Store.Documents, identities, parts.Time);
        parts.Store.Jobs.Start(CredentialEras.Name, async stopping =>
        {
            TimeSpan? pause = await identities.Eras.StepAsync(stopping);
            await futureKeys.RemoveAsync(stopping);
            return pause;
        });
        OwnApi ownApi = new(api, parts);
        parts.Serving.Startup = model.ClosedReason is { } reason ? new(reason, RefusesClients: true) : null;
        StartupWork startup = new(parts.Serving);
        Initialization.Schedule(model.Init, ownApi.Options, parts, startup);
        return (api, ownApi, startup);
    }

    private static (StoreEnvironment Environment, ProcessLimits Limits) EnvironmentOf(ServerModel model, ILogger logger)
    {
        DescriptorBudget descriptors = SystemLimits.FindDescriptors();
        int maxTransfers = descriptors.CountTransfers(model.Topology.AsGiven.Count);
        MemoryBudget memory = SystemMemory.Apply(model.Memory, hasTables: model.Tables is not null, maxTransfers);
        ProcessLimits limits = new(descriptors, memory, TimeProvider.System, logger);
        NodeClock clock = new(model.MachineTime, model.Topology.IsDistributed, logger) { NeedsRecord = true };
        StoreEnvironment environment = new(clock, new SystemEntropy(), new ThreadPoolScheduler())
        {
            BackgroundShare = new ShareSetting(model.BackgroundShare),
            Memory = memory,
            Sizing = new NodeSizing(Environment.ProcessorCount, memory.Limit.Bytes),
            Connections = limits.Connections,
        };
        limits.ReportTo(environment.Resources);
        return (environment, limits);
    }

    private static EndpointOptions EndpointOf(StoreEnvironment environment) =>
        new() { Connections = environment.Connections, ReadAheadBytes = environment.Memory.ReadAheadBytes };

    private static MasterKeyWatch WatchOf(
        ServerModel model, MasterKeyring keys, StoreFormation formation, StoreEnvironment environment, ILogger logger)
    {
        keys.Follow(formation.Store.Documents);
        MasterKeyRotation rotation = new(formation.Store, environment.Time);
        return new MasterKeyWatch(new MasterKeyFile(model), keys, rotation, formation.Jobs, environment, logger);
    }

    /// <summary>Reads the recorded time and the master keys before the first request, which may need either.</summary>
    private static async Task StartAsync(MasterKeyWatch watch, MasterKeySurvey survey, ObjectStore store, CancellationToken stop)
    {
        await store.Clock.StartAsync(stop);
        try
        {
            await watch.LookAsync(stop);
        }
        catch (Exception failure) when (failure is InvalidDataException or IOException)
        {
            // Start anyway: unencrypted objects need no key, and the job retries and reports the error.
        }

        store.Jobs.StartRotations();
        store.Jobs.StartKeySurveys();
        store.Jobs.Start("master-keys", async stopping =>
        {
            await watch.LookAsync(stopping);
            await survey.StepAsync(stopping);
            return store.Jobs.All.Time.GetAlignedDelay(MasterKeyWatch.Period);
        });
    }

    private static async Task<IdentityStore> OpenIdentitiesAsync(
        ServerModel model, RootCredential root, LocalDriveSet drives, ObjectStore store, StoreEnvironment environment,
        ILogger logger)
    {
        StoreKeyring keyring = await SavedSecrets.OpenKeyringAsync(model, root, drives, store, environment, logger);
        return StoreIdentities.Create(store, environment, keyring, root.User, model.S3);
    }

    private static LdapSignIn? LdapOf(ServerModel model, TimeProvider time, ILogger logger) => model.Ldap is null
        ? null
        : new(model.Ldap, time, (text, isProblem) => Log.Identities(logger, isProblem ? LogLevel.Error : LogLevel.Information, text));

    private static TableHost? TablesOf(
        ServerModel model, CredentialDirectory credentials, ClientAddresses addresses, TopologyNode own,
        (StoreFormation Formation, StoreEnvironment Environment) node, ILoggerFactory logs) => model.Tables is null
        ? null
        : new TableHost(new TableHostParts(model.Tables, node.Environment.Entropy, node.Environment.Work, logs)
        {
            Memory = node.Environment.Memory,
            Time = node.Environment.Time,
            Connections = node.Environment.Connections,
            Resources = node.Environment.Resources,
            Sources = new(KafkaTopicReader.Open, new StoreSourceSecrets(credentials.Identities!)),
            Store = node.Formation.Store,
            AskNodesAsync = new TableNodeTopic(node.Formation.Questions).AskAsync,
            RootPassword = () => credentials.Root.SecretKey,
            StoreAddress = addresses.FindPublicAddress(model, own),
            NodeName = model.Topology.IsDistributed ? own.Name : null,
            Host = model.Address.Host,
            Https = addresses.Api.Https,
            DefaultEncryption = model.S3.DefaultEncryption,
            ApplyBucketSettings = BucketDefaults.ApplyAsync,
        });

    private static OsDriveOptions OptionsOf(ServerModel model, StoreEnvironment environment, RememberedDriveFile known, string[] paths) =>
        new OsDriveOptions
        {
            Time = environment.Time,
            Entropy = environment.Entropy,
            Scheduler = environment.Work,
            Drive = new() { GetBackgroundShare = () => environment.BackgroundShare.Percent, FindOrigin = VersionOrigin.FindId },
            WalDirectory = model.WalDirectory,
            Remembered = (model.StateDirectory is null ? RememberedDriveFile.ReadAbove(paths) : known.Read()) with
            {
                Forgotten = model.ForgottenStore,
                HasOtherNodes = model.Topology.IsDistributed,
            },
            DoNewDrivesRecover = model.Topology.IsDistributed,
        }.FitInto(environment.Memory, paths.Length).FitInto(SystemLimits.FindDescriptors(), paths.Length);

    public static async Task<TopologyNode> FindOwnNodeAsync(ServerModel model, ILogger logger, CancellationToken stop)
    {
        string? told = null;
        while (true)
        {
            OwnNodeVerdict verdict = await OwnNode.FindAsync(
                model.Topology, model.Address.Port, model.OwnNode, new SystemHostAddresses(), stop);
            switch (verdict.Outcome)
            {
                case OwnNodeOutcome.Found:
                    return verdict.Node!;
                case OwnNodeOutcome.Refused:
                    throw new NodeStartException($"{ServerSettings.Drives.Key}: {verdict.Reason} ({ServerSettings.OwnNode.Key}).");
                default:
                    if (told != verdict.Reason)
                    {
                        told = verdict.Reason;
                        Log.NodeUnknown(logger, told);
                    }

                    await Task.Delay(ResolvePause, stop);
                    break;
            }
        }
    }

    private static StoreFormationParts PartsOf(
        ServerModel model, TopologyNode own, LocalDriveSet drives, StoreEnvironment environment, ILoggerFactory logs) => new()
    {
        Topology = model.Topology,
        Own = own,
        Zone = model.Zone,
        Drives = drives,
        Standard = WishOf(ServerSettings.StandardClass, model.StandardParity),
        Reduced = WishOf(ServerSettings.ReducedClass, model.ReducedParity),
        Environment = environment,
        Membership = model.Membership,
        Quorum = QuorumOptions.WithWaitsOf(model.WaitPercent),
        PublicAddress = $"{(model.Certificate is null ? "http" : "https")}://{own.GetPresentAddress(model.Topology.MovedHosts)}",
        ProgramVersion = ProgramVersion.Text,
        OpenPort = () => ClusterPortOpening.Open(model, own, environment.Time, environment.Connections, logs),
        Services = model.ConversionService is { } service ? [service] : [],
        SharedSettings = model.ClosedReason is null ? [] : [new(ConversionSettings.Variable, "on")],
        Logger = logs.CreateLogger("Cairn.Server"),
    };

    private static void StartLifecycle(ServerModel model, StoreFormation formation)
    {
        if (model.ClosedReason is null)
        {
            formation.Store.Jobs.StartLifecycle(
                LifecycleDocument.CreateParts(formation.Store) with
                {
                    Day = model.S3.LifecycleDay,
                    IsScheduled = model.SchedulesLifecycle,
                });
        }
    }

    private static Client.Admin.DriveMount? FindMount(string path) =>
        Mount.Find(path) is { } mount ? new(path, mount.Point, mount.Device, mount.FileSystem, mount.Flags) : null;

    private static StorageClassWish WishOf(Setting setting, int? parity) => new(setting.EnvironmentName, setting.Key, parity);

    private static ClusterSources SourcesOf(
        ServerModel model, TopologyNode own, StoreFormation formation) => new()
    {
        Deployment = formation.Deployment.ToString(),
        OwnNode = own.Name,
        Version = ProgramVersion.Text,
        ClusterAddresses = model.Topology.IsDistributed
            ? model.Topology.Nodes.ToDictionary(node => node.Name, node => node.ClusterAddress)
            : new Dictionary<string, string>(),
        AutoDrainAfter = model.AutoDrainAfter,
        IsDefaultCode = model is { StandardParity: null, ReducedParity: null },
        Layout = () => formation.Layout,
        Administration = formation.Administration,
        Replacement = formation.Replacement,
        Jobs = formation.Jobs,
        Questions = formation.Questions,
        AddressOf = model.Topology.IsDistributed ? name => model.Topology.AddressOf(name).ToString() : null,
        Membership = formation.Connections?.Membership.Agent,
        CertificateEnd = formation.Connections?.CertificateEnd,
    };
}
