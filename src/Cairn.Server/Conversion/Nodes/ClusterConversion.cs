using System.Diagnostics;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Drives.Mounting;
using Cairn.Http.Calls;
using Cairn.Objects.Formation;
using Cairn.Primitives.Resources;
using Cairn.Server.Composition;
using Cairn.Server.Conversion.Files;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.Server.Conversion.Nodes;

/// <summary>Takes one node of a cluster through the conversion of MinIO's drives.</summary>
/// <remarks>
/// Steps, repeated: (1) publish this node's report; (2) read the reports of all nodes; (3) take the step that follows from them.
/// Invariants: a report states only what is durable. The node closes its store before it records another attempt or a result.
/// Failure: the next start resumes after any interruption. See: docs/design/conversion.md.
/// </remarks>
internal sealed class ClusterConversion : IAsyncDisposable
{
    /// <summary>A worker that has failed waits at most this long for the other nodes to read the reason and exit.</summary>
    private static readonly TimeSpan FailureTimeout = TimeSpan.FromSeconds(10);

    private readonly ServerModel _model;
    private readonly TopologyNode _own;
    private readonly ILoggerFactory _logs;
    private readonly ILogger _logger;
    private readonly ConvertingDrives _drives;
    private readonly ConversionRun _run;
    private readonly ConversionService _service = new(new NodeReport());
    private readonly ConversionLinks _links;
    private NodeServer? _server;
    private (Task<ConversionRecord> Result, CancellationTokenSource Stop)? _store;
    private volatile Node? _node;
    private string? _runId;
    private string? _shown;

    public ClusterConversion(ServerModel model, TopologyNode own, DriveRoot[] roots, ILoggerFactory logs)
    {
        _model = model;
        _own = own;
        _logs = logs;
        _logger = logs.CreateLogger("Cairn.Server");
        _drives = new ConvertingDrives(roots, _logger);
        _run = new ConversionRun(model, model.RootCredential!, _drives.First, logs) { ReportNode = own.Name };
        _links = new ConversionLinks(own.Name, _service, ClusterPortOpening.CreateLinks(model, own, NullLogger.Instance), _logger);
    }

    private NodeReport Report { get => _service.Report; set => _service.Report = value; }

    private bool IsWorker => _own.Name == _links.Nodes[0];

    /// <returns>The final result, or null if no node has anything to convert.</returns>
    public async Task<ConversionRecord?> RunAsync(CancellationToken stop)
    {
        Report = await DescribeDrivesAsync(stop);
        while (true)
        {
            await CollectResultAsync(stop);
            Report = Report with { Run = _node is null ? null : _runId, Status = _node?.Parts.Serving.Startup?.Reason }; // (1)
            _server ??= _store is null ? Listen() : null;
            NodeResponse[] nodes = await _links.PollAsync(stop); // (2)
            var decision = ConversionDecision.Make(nodes, nodes.Single(node => node.Node == _own.Name));
            switch (decision.Step) // (3)
            {
                case ConversionStep.Skip:
                    return null;
                case ConversionStep.Fail:
                    throw new NodeStartException(decision.Reason);
                case ConversionStep.FailIncomplete:
                    throw new IncompleteConversionException(decision.Reason);
                case ConversionStep.Finish:
                    await AcceptAsync(decision.Record!);
                    return decision.Record;
                case ConversionStep.Accept:
                    await AcceptAsync(decision.Record!);
                    continue;
                case ConversionStep.Begin:
                    await BeginAsync(decision.Record! with { Attempt = decision.Record.Attempt ?? Guid.NewGuid().ToString("N") });
                    continue;
                case ConversionStep.Convert:
                    await EnsureStoreAsync(stop);
                    Show((IsWorker ? null : nodes[0].Report!.Status) ?? $"{ConversionRun.Reason} {nodes[0].Node} copies the data.");
                    break;
                default:
                    Show($"{ConversionRun.Reason} {decision.Reason}");

                    // Copies that were still under way may have replaced the status with their progress.
                    _node?.Parts.Serving.Startup = new StartupState(_shown!, RefusesClients: true);
                    break;
            }

            await Task.Delay(ConversionLinks.PollPeriod, stop);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await CloseStoreAsync();
        await CloseServerAsync();
        await _links.DisposeAsync();
    }

    private async Task<NodeReport> DescribeDrivesAsync(CancellationToken stop)
    {
        IReadOnlyList<DriveRoot> roots = _drives.Roots;
        if (roots.Select(root => root.Record).FirstOrDefault(record => record?.Finished is not null) is { } result)
        {
            return new NodeReport { Result = result with { Folders = null } };
        }

        _drives.Check();
        ConversionLog.Status(_logger, $"{ConversionRun.Reason} It first scans MinIO's files.");
        await _drives.ScanAsync(MinioFiles.ListTopFolders, stop);
        ConversionRecord? begun = roots.All(root => root.Record?.Attempt == roots[0].Record?.Attempt) ? roots[0].Record : null;
        return new NodeReport
        {
            Settings = _run.ComputeDigest(string.Join('\n', _model.Topology.Endpoints)),
            Files = _run.ComputeDigest(_drives.Fingerprints),
            HasMinio = roots.Any(root => root.HasMinio),
            HasMounts = roots.Any(root => DriveProber.Probe(root.DrivePath).IsMountPoint),
            AllowsPartial = _model.Conversion == ConversionMode.Partial,
            Attempt = begun?.Attempt,
            Inputs = begun?.Inputs,
            HasStore = _drives.HasCopy,
        };
    }

    /// <summary>Serves only the reports, on the port that the store uses while it is open.</summary>
    private NodeServer Listen()
    {
        ConnectionLimit connections = new(static _ => new LinkOptions().MaxSessions, TimeProvider.System);
        ClusterPort port = ClusterPortOpening.Open(_model, _own, TimeProvider.System, connections, _logs);
        NodeServer server = new(ClusterPortOpening.CreateParts(_own, port.Logger), port.Listener, [_service], port.Refusals);
        server.Start();
        return server;
    }

    private async Task BeginAsync(ConversionRecord record)
    {
        await CloseStoreAsync();
        _drives.BeginAttempt(record);
        Report = Report with { Attempt = record.Attempt, Inputs = record.Inputs, HasStore = false };
    }

    private async Task AcceptAsync(ConversionRecord result)
    {
        await CloseStoreAsync();
        await _drives.AcceptAsync(result);
        Report = Report with { Result = result };
    }

    private async Task EnsureStoreAsync(CancellationToken stop)
    {
        if (_store is null)
        {
            Report = Report with { HasStore = true };
            await CloseServerAsync();
            var source = CancellationTokenSource.CreateLinkedTokenSource(stop);
            string attempt = Report.Attempt!;
            _runId = Guid.NewGuid().ToString("N");
            _store = (Task.Run(() => RunStoreAsync(attempt, source.Token), source.Token), source);
        }
    }

    /// <summary>Runs the store until it is closed. On the worker, it ends earlier with a result or a failure.</summary>
    private async Task<ConversionRecord> RunStoreAsync(string attempt, CancellationToken stop)
    {
        await using Node node = await _run.StartNodeAsync(_service, stop);
        try
        {
            _service.Attempt = new ServedAttempt(
                attempt,
                new FileRequests(_drives.Roots),
                (versions, bytes) => SpaceCheck.Run(versions, bytes, node.Layout, node.Drives.Bays),
                _drives.ThrowIfChangedAsync);
            _node = node;
            await Task.Delay(IsWorker ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, stop);
            return await new ConversionWorker(_run, _links, attempt, _model.Topology.AsGiven, _logger).RunAsync(node, stop);
        }
        finally
        {
            _node = null;
            _service.Attempt = null;
        }
    }

    private async Task CollectResultAsync(CancellationToken stop)
    {
        if (_store is not { Result.IsCompleted: true } store)
        {
            return;
        }

        try
        {
            await AcceptAsync(await store.Result);
        }
        catch (Exception failure) when (IsWorker && failure is IOException or InvalidDataException)
        {
            // The other nodes exit with the same reason, instead of waiting for a worker that will not return.
            Report = Report with { Run = null, Failure = failure.Message, IsIncomplete = failure is IncompleteConversionException };
            _server ??= Listen();
            var waited = Stopwatch.StartNew();
            do
            {
                await Task.Delay(ConversionLinks.PollPeriod, stop);
            }
            while (waited.Elapsed < FailureTimeout && (await _links.PollAsync(stop)).Skip(1).Any(node => node.Report is not null));
            throw;
        }
    }

    private async Task CloseStoreAsync()
    {
        if (_store is { } store)
        {
            _store = null;
            await store.Stop.CancelAsync();

            // A failure has either been thrown already, or concerns a store that is no longer wanted.
            await Task.WhenAny(store.Result);
            store.Stop.Dispose();
        }
    }

    private async Task CloseServerAsync()
    {
        if (_server is { } server)
        {
            _server = null;
            await server.DisposeAsync();
        }
    }

    private void Show(string status)
    {
        if (status != _shown)
        {
            _shown = status;
            ConversionRun.Show(_node, status, _logger);
        }
    }
}
