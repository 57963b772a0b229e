using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using Cairn.Benchmarks.Drives;
using Cairn.Benchmarks.Http;
using Cairn.SystemTests.Harness;

namespace Cairn.Benchmarks.Minio;

/// <summary>The nodes of one store in a comparison. Its workloads go to the first node.</summary>
/// <remarks>Ownership: disposing ends the processes. The caller removes the folder.</remarks>
internal sealed class ComparedStore(string program, StoreKind kind, Protection protection, string folder)
    : IAsyncDisposable
{
    // A MinIO cluster can take a minute to form.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(90);

    // Cairn quarantines a drive that stalls or crawls for up to ten minutes, and heals it afterward.
    private static readonly TimeSpan HealingTimeout = TimeSpan.FromMinutes(12);

    // The other stores are compiled ahead of time and the prototype has little code, so they only fill their pools and caches.
    private const int ShortWarmUpSeconds = 2;

    private readonly List<ServerProcess> _nodes = [];
    private readonly ConcurrentQueue<string?> _log = new();
    private (Uri Endpoint, ProcessStartInfo Command)[] _commands = [];
    private string[] _drives = [];
    private TestCertificate? _certificate;
    private int _runs;

    public StoreKind Kind => kind;

    /// <summary>Null for a store with an erasure code.</summary>
    public IReplicatingStore? Replicating { get; private set; }

    public IReadOnlyList<ServerProcess> Nodes => _nodes;

    public ServerProcess FirstNode => _nodes[0];

    public IEnumerable<string?> Log => _log;

    private bool HasTls => protection == Protection.Tls;

    public Task StartAsync(IPAddress host, StoreShape shape) =>
        StartAsync([.. Enumerable.Repeat(new NodePlace(host, Launcher: []), shape.Nodes)], shape);

    /// <summary>Starts one node in each place. Only Cairn and MinIO without TLS can have different hosts, or launchers.</summary>
    public async Task StartAsync(IReadOnlyList<NodePlace> places, StoreShape shape)
    {
        IPAddress host = places[0].Host;
        string certificates = Path.Combine(folder, "certs");
        Directory.CreateDirectory(certificates);
        _certificate = HasTls ? new TestCertificate(certificates, host) : null;
        string scheme = HasTls ? "https" : "http";
        Uri[] endpoints = [.. places.Select(place => new Uri($"{scheme}://{place.Host}:{ServerProcess.FindPort()}"))];
        _drives = [.. Enumerable.Range(0, shape.Nodes).SelectMany(node => shape.ListDrives(folder, node))];
        string[] drives = shape.Nodes == 1
            ? [Path.Combine(folder, "drive{1...4}")]
            : [.. _drives.Select((path, drive) => $"{scheme}://{endpoints[drive / shape.DrivesPerNode].Authority}{path}")];
        Replicating = kind switch
        {
            StoreKind.SeaweedFS => new SeaweedSetup(program, folder, host, shape),
            StoreKind.Garage => new GarageSetup(program, folder, host, shape),
            _ => null,
        };
        IEnumerable<ProcessStartInfo> commands = endpoints.Select((endpoint, node) => kind == StoreKind.Prototype
            ? CreatePrototypeCommand(endpoint, endpoints)
            : Replicating?.PrepareNode(node, endpoint)
                ?? CreateCommand([.. places[node].Launcher, program, .. ListOptions(endpoint, shape.Nodes, certificates), .. drives]));
        _commands = [.. endpoints.Zip(commands)];
        await LaunchAsync();
    }

    /// <summary>Stops the nodes, changes all drives concurrently, and starts the nodes again.</summary>
    public async Task ChangeDrivesAsync(Func<string, Task> change)
    {
        await WaitUntilHealthyAsync();
        await Task.WhenAll(_nodes.Select(node => node.StopAsync()));
        await DisposeAsync();
        _nodes.Clear();
        await Task.WhenAll(_drives.Select(drive => Task.Run(() => change(drive))));
        SystemCommand.Run("sync", "--file-system", folder);
        await LaunchAsync();
    }

    public async Task<Redundancy> ReadRedundancyAsync(StoreShape shape)
    {
        if (Replicating is not null)
        {
            return Redundancy.OfCopies(shape.Copies);
        }

        return await Redundancy.ReadCodeAsync(FirstNode.ClientOptions);
    }

    public bool CanRun(Workload row) => kind != StoreKind.Prototype || row.HasFloor;

    /// <summary>Also writes the objects that the workload reads, and checks their content.</summary>
    public async Task WarmUpAsync(Workload row, int seconds)
    {
        await WaitUntilHealthyAsync();
        await RunAsync(row, $"--duration {(kind == StoreKind.Cairn ? seconds : ShortWarmUpSeconds)}s --warmup 0s --verify");
    }

    /// <summary>Returns the rate, and the CPU time of all nodes for each operation. Both exclude the initial handshakes.</summary>
    public async Task<Rate> MeasureAsync(Workload row)
    {
        await WaitUntilHealthyAsync();
        string reuse = row.IsListing ? "" : " --reuse";
        double before = ReadCpuMicroseconds();
        LoadReport report = await RunAsync(
            row, $"--operations {row.Operations} --duration 60m{reuse}", onConnected: () => before = ReadCpuMicroseconds());
        if (report.Operations != row.Operations)
        {
            throw new InvalidOperationException($"{program} completed {report.Operations} of {row.Operations} operations of {row.Name}.");
        }

        double listed = report.ListedPerSecond / report.OperationsPerSecond * report.Operations;
        if (row.IsListing && Math.Abs(listed - (row.Operations * Workload.KeysPerPage)) > Workload.KeysPerPage / 2)
        {
            throw new InvalidOperationException($"{program} listed {listed:N0} keys in {row.Operations} pages.");
        }

        return new Rate(report.OperationsPerSecond, (ReadCpuMicroseconds() - before) / row.Operations);
    }

    /// <summary>While a drive is missing, Cairn writes 1+3 shards and heals them later, which would distort reads and writes.</summary>
    public async Task WaitUntilHealthyAsync()
    {
        // The stores that replicate do not change their redundancy.
        if (Replicating is not null)
        {
            return;
        }

        using SocketsHttpHandler handler = new() { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => _certificate!.Matches(shown);
        using HttpClient client = new(handler);
        Uri health = new(_nodes[0].Endpoint + (kind == StoreKind.Minio ? "/minio/health/cluster" : "/health/whole"));
        long started = Stopwatch.GetTimestamp();
        bool isReported = false;
        while (true)
        {
            using HttpResponseMessage response = await client.GetAsync(health);
            if (response.IsSuccessStatusCode)
            {
                return;
            }

            string state = await response.Content.ReadAsStringAsync() + string.Join('\n', _log.TakeLast(20));
            TimeSpan waited = Stopwatch.GetElapsedTime(started);
            if (waited > HealingTimeout)
            {
                throw new TimeoutException($"{program} is not healthy: {state}");
            }

            if (waited > TimeSpan.FromSeconds(10) && !isReported)
            {
                isReported = true;
                await Console.Error.WriteLineAsync($"Waiting until {program} is healthy: {state}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(500));
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcess node in _nodes)
        {
            await node.DisposeAsync();
        }
    }

    private async Task LaunchAsync()
    {
        foreach ((Uri endpoint, ProcessStartInfo command) in _commands)
        {
            _nodes.Add(ServerProcess.Launch(command, endpoint, _certificate?.CertificatePath, _log.Enqueue));
        }

        if (Replicating is not null)
        {
            await RepeatUntilReadyAsync(() => Task.Run(Replicating.Configure));
        }

        foreach (ServerProcess node in kind is StoreKind.Prototype or StoreKind.SeaweedFS ? _nodes[..1] : _nodes)
        {
            // A run whose time ends before its only request does would count as a success.
            const string Probe = "--op put --operations 1 -c 1 --prefix ready/ --keep --duration 5m";
            await RepeatUntilReadyAsync(() => LoadGenerator.RunAsync(node, Probe));
        }
    }

    private double ReadCpuMicroseconds() => _nodes.Sum(node => node.ReadProcessorTime().TotalMicroseconds);

    private async Task<LoadReport> RunAsync(Workload row, string length, Action? onConnected = null)
    {
        string operation = row switch
        {
            { IsListing: true } => $"list --prefix {ObjectClones.Prefix} --reuse",
            { IsPut: true } => $"put --prefix run{_runs++}/ --part-size {row.PartBytes ?? 0}",
            _ => $"get --prefix {row.Name}/ --objects {row.ObjectsToRead}",
        };

        // Like the AWS CLI, the client signs payloads only where TLS does not protect them.
        string signing = HasTls ? " --unsigned-payload" : "";
        string connections = row.IsReconnecting ? " --reconnect" : "";
        string content = kind == StoreKind.Garage ? " --unique" : "";
        string arguments = $"--op {operation} --size {row.SizeBytes} -c {row.Clients} --keep {length}{signing}{connections}{content}";
        try
        {
            return await LoadGenerator.RunAsync(_nodes[0], arguments, onConnected: onConnected);
        }
        catch (InvalidOperationException failure)
        {
            throw new InvalidOperationException($"{failure.Message}\n{program} logged:\n{string.Join('\n', _log.TakeLast(20))}", failure);
        }
    }

    private ProcessStartInfo CreatePrototypeCommand(Uri own, Uri[] all) =>
        new(program, ["prototype", folder, $"{protection}", own.Authority, .. all.Select(node => node.Authority)]);

    private List<string> ListOptions(Uri endpoint, int nodes, string certificates)
    {
        List<string> arguments = ["server", "--address", endpoint.Authority];
        if (HasTls)
        {
            arguments.AddRange("--certs-dir", certificates);
        }

        if (kind == StoreKind.Cairn && nodes > 1)
        {
            arguments.AddRange("--node", endpoint.Authority);
        }

        return arguments;
    }

    private ProcessStartInfo CreateCommand(string[] command)
    {
        ProcessStartInfo start = new(command[0], command[1..]);
        string prefix = kind == StoreKind.Minio ? "MINIO" : "CAIRN";
        start.Environment[$"{prefix}_ROOT_USER"] = ServerProcess.AccessKey;
        start.Environment[$"{prefix}_ROOT_PASSWORD"] = ServerProcess.SecretKey;
        if (kind == StoreKind.Minio)
        {
            start.Environment["HOME"] = folder;
            start.Environment["MINIO_UPDATE"] = "off";
            start.Environment["MINIO_BROWSER"] = "off";

            // This setting allows drives on the root file system.
            start.Environment["MINIO_CI_CD"] = "1";
        }
        else
        {
            start.Environment["CAIRN_TABLES"] = "off";
            start.Environment["CAIRN_CONSOLE_ADDRESS"] = "off";
            start.Environment["CAIRN_CLUSTER_SECRET"] = "a secret of benchmarks";
            if (protection == Protection.Private)
            {
                start.Environment["CAIRN_CLUSTER_PLAIN_SHARDS"] = "on";
            }
        }

        return start;
    }

    private async Task RepeatUntilReadyAsync(Func<Task> attempt)
    {
        long started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                await attempt();
                return;
            }
            catch (InvalidOperationException failure)
            {
                if (Stopwatch.GetElapsedTime(started) > StartTimeout)
                {
                    throw new TimeoutException($"{program} is not ready: {failure.Message}\n{string.Join('\n', _log.TakeLast(20))}");
                }

                await Task.Delay(TimeSpan.FromMilliseconds(500));
            }
        }
    }
}
