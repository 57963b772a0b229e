using Cairn.Client.S3;
using Cairn.Http.Hosting;
using Cairn.Http.Tables;
using Cairn.Import.Files;
using Cairn.Import.Samples;
using Cairn.Objects.Inventory;
using Cairn.Objects.Store;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Memory;
using Cairn.Sql.Engine;
using Cairn.Tables;
using Cairn.Tables.Core;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Inventory;
using Cairn.TablesApi.Metrics;
using Cairn.TablesApi.Rest;
using Cairn.TablesApi.Stores;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;

namespace Cairn.TablesApi.Hosting;

/// <summary>The tables of one process: store, engine, service and ports, put together and taken apart in order.</summary>
/// <remarks>
/// Steps of the start: (1) the ports, which answer 503 for now; (2) the test of a store over S3, repeated while it is away;
/// (3) background work, and requests. The end: Leave, then DrainAsync, then DisposeAsync.
/// </remarks>
public sealed class TableHost : IAsyncDisposable
{
    private const string FirstRow = """{"table": "first", "payload": {"hello": "world"}}""";

    private static readonly TimeSpan StorePause = TimeSpan.FromSeconds(1);

    private readonly ServiceModel _model;
    private readonly S3Client? _client;
    private readonly InventoryCatalog? _inventories;
    private readonly SqlEngine _engine;
    private readonly TableCalls _calls;
    private readonly RestEndpoint _rest;
    private readonly Gate _gate;
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Composes; nothing listens or works before StartAsync.</summary>
    /// <exception cref="InvalidDataException">TLS is asked for, and there is no certificate.</exception>
    public TableHost(TableHostParts parts)
    {
        ILogger logger = parts.Logs.CreateLogger("Cairn.Tables");
        HttpsConnectionAdapterOptions? https =
            parts.Model.Certificate is { } files ? HttpsCertificate.Open(files, TimeProvider.System, logger, out _)
            : parts.Https is null && parts.Model.NeedsTls
                ? throw new InvalidDataException("server.tls_enabled needs server.tls_cert_file and server.tls_key_file, or --certs-dir.")
            : parts.Https;
        _model = parts.Model with { Tables = Name(parts) };
        _client = _model.Store is null ? null : S3TableStore.Connect(_model.Store);
        _inventories = _client is null ? parts.Store!.Inventories : null;
        TableMetrics metrics = new();
        NodeTableStore? own = _client is not null ? null : new NodeTableStore(parts.Store!, _model.Bucket)
        {
            DefaultEncryption = parts.DefaultEncryption,
            ApplyBucketSettings = parts.ApplyBucketSettings
                ?? throw new ArgumentException("A store needs ApplyBucketSettings.", nameof(parts)),
        };
        Store = new WatchedStore((ITableStore?)own ?? new S3TableStore(_client!, _model.Bucket), metrics);
        _gate = new Gate(_model, parts.RootPassword!, Store, parts.Time)
        {
            Remote = _client is null || _model.IsOpen ? null : new RemoteOrigins(_client, _model.Bucket, parts.Time),
            History = _client is null || _model.IsOpen ? null : new ApiKeyHistory(Store, parts.Time),
        };
        _engine = new SqlEngine(
            _model.Engine with { Budget = parts.Memory, Warn = text => Log.Warned(logger, text) }, Store, CsvDetection.DetectAsync);
        parts.Resources.Add(_engine.FindShortage);
        TableService service = new(new TableServiceParts(Store, _engine, _model.Tables, parts.Time, parts.Entropy, parts.Work)
        {
            Memory = parts.Memory,
            Jobs = parts.Store?.Jobs.All ?? new JobList(TimeProvider.System, logger),
            AskNodesAsync = _client is null && parts.AskNodesAsync is { } ask ? token => ask(_model.Tables.NodeId, token) : null,
            IdentifyBucketAsync = own is null ? new RemoteBucketId(_client!, _model.Bucket, parts.Time).ReadAsync : own.IdentifyAsync,
            GetCacheSecret = () => _gate.Keys.Secret.Derive("result cache"),
            WriterBytes = _engine.WriterBytes,
            AllowWiderTablesAsync = (subject, token) => parts.Store?.Documents.AllowWiderSettingsAsync(subject, token) ?? default,
            AllowSqlDefinitionsAsync = (subject, token) => RequireAsync(parts.Store, StoreFeature.SqlDefinitions, subject, token),
            AllowFullCatalogAsync = (subject, token) => RequireAsync(parts.Store, StoreFeature.FullCatalog, subject, token),
            AllowPostgresTablesAsync = (subject, token) => RequireAsync(parts.Store, StoreFeature.PostgresTables, subject, token),
            AllowFullExactTablesAsync =
                (subject, token) => RequireAsync(parts.Store, StoreFeature.FullExactTables, subject, token),
            AllowFencesAsync = (subject, token) => RequireAsync(parts.Store, StoreFeature.TablePurges, subject, token),
            AllowMappingsAsync = (subject, token) => RequireAsync(parts.Store, StoreFeature.SourceMappings, subject, token),
            Sources = parts.Sources is null ? null : parts.Sources with
            {
                AllowAsync = token => RequireAsync(parts.Store, StoreFeature.KafkaSources, "Kafka sources", token),
            },
        });
        service.Events.Flushed += metrics.CountFlush;
        service.Events.Noted += sentence => Log.Noted(logger, sentence);
        service.Events.Warned += text => Log.Warned(logger, text);
        service.Events.Failed += (step, failure) =>
        {
            metrics.CountFailure();
            Log.StepFailed(logger, failure is TableException ? null : failure, step, failure.Message);
        };
        NodeHealth health = new(service, parts.Resources) { Obstacle = FindObstacle(parts.Memory.Limit) };
        _calls = new TableCalls(service, Store, _model, health, metrics)
        {
            Gate = _gate,
            Loads = new LoadCalls(service, new FileImport(service, _engine), _engine, metrics),
            Logger = logger,
            BodyShare = parts.Memory.LargeRequests,
            StoreAddress = _model.Store?.Endpoint is { } external ? new(external) : parts.StoreAddress,
        };
        _rest = new RestEndpoint(_calls);
        Ports = new TablePorts(parts, _calls, https);
    }

    /// <summary>The routes for the store's own ports, where its users sign.</summary>
    public TableRoutes Routes => new(
        RestEndpoint.FindRight,
        (context, request) => _rest.HandleAsync(context, _client is null ? request : request with { StoreAddress = null }),
        audit => _calls.Audit = audit,
        _gate.UseUsers)
    {
        FindProblemAsync = _calls.Node.FindProblemAsync,
    };

    /// <summary>True once requests are served; false if the store or the memory is not fit for tables, or after disposal.</summary>
    public Task<bool> Started { get; private set; } = Task.FromResult(false);

    public string NodeId => _model.Tables.NodeId;

    public IEnumerable<string> RestAddresses => Ports.Rest?.Addresses ?? [];

    internal TablePorts Ports { get; }

    internal ITableStore Store { get; }

    internal TableService Service => _calls.Service;

    /// <summary>Opens the ports, and does not wait for a store over S3.</summary>
    /// <exception cref="IOException">A port is taken, and the process serves nothing but tables.</exception>
    public async Task StartAsync()
    {
        _model.Notes.ToList().ForEach(sentence => Log.Noted(_calls.Logger, sentence));
        _model.Ignored.Concat(_model.IsOpen ? [NodeCalls.OpenWarning] : []).ToList().ForEach(each => Log.Warned(_calls.Logger, each));
        await Ports.OpenAsync(_rest); // (1)
        Started = ServeAsync();
    }

    /// <summary>Writes the lines of the start summary.</summary>
    /// <param name="output">Standard output.</param>
    /// <param name="isSecretShown">A secret is shown at this start anyhow. Otherwise only a terminal gets the key, and no log does.</param>
    /// <param name="credentialsFile">Where the root password is; null if it is not in that file.</param>
    public void WriteSummary(TextWriter output, bool isSecretShown, string? credentialsFile)
    {
        if (_calls.Health.Obstacle is { } obstacle)
        {
            output.WriteLine($"  Tables        not served. {obstacle}");
            return;
        }

        string? rest = TablePorts.AddressOf(Ports.Rest);
        output.WriteLine($"  Tables        {rest ?? "no REST port"}  (gRPC {TablePorts.AddressOf(Ports.Grpc) ?? "none"}, "
            + $"metrics {TablePorts.AddressOf(Ports.Metrics) ?? "none"})");
        if (TablePorts.AddressOf(Ports.Postgres) is { } postgres)
        {
            output.WriteLine($"  PostgreSQL    {postgres.Replace("http:", "postgresql:", StringComparison.Ordinal)}/cairn");
        }

        string keyArguments = _model.Store is { } store ? $" --tables-store {store.Endpoint}"
            : credentialsFile is null ? ""
            : $" --credentials-file '{credentialsFile}'";
        keyArguments += _model.File is { } file ? $" --tables-config '{file.Replace("'", "'\\''", StringComparison.Ordinal)}'" : "";
        string key = _model.IsOpen ? ""
            : _model.Keys.Count > 0 ? " -H \"X-API-Key: $API_KEY\""
            : _gate.Keys.IsTurnedOff ? " -u \"$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY\""
            : isSecretShown || !Console.IsOutputRedirected ? $" -H 'X-API-Key: {_gate.Keys.Secret.ApiKey}'"
            : $" -H \"X-API-Key: $(cairn tables key{keyArguments})\"";
        if (rest is not null)
        {
            output.WriteLine($"    curl{key} {rest}/v1/data -d '{FirstRow}'");
        }
    }

    /// <summary>Call this after a change of the root password, before the identities record the settings.</summary>
    public void FollowRootPassword() => _gate.FollowSecret();

    /// <summary>Reports the node as unhealthy from now on. It still serves.</summary>
    public void Leave() => _calls.Health.Leave();

    /// <summary>Stops accepting, and lets requests in flight finish; those that take longer are cut off.</summary>
    public Task DrainAsync(TimeSpan limit) => Ports.DrainAsync(limit);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Started;
        await Ports.DisposeAsync();
        await _calls.Service.DisposeAsync();
        await _engine.DisposeAsync();
        _client?.Dispose();
        _stop.Dispose();
    }

    private static async ValueTask<string?> RequireAsync(
        ObjectStore? store, StoreFeature feature, string subject, CancellationToken cancellationToken) =>
        store is not null && await store.RequireAsync(feature, cancellationToken) is { } obstacle
            ? $"Not every node can read {subject} yet. {obstacle}"
            : null;

    private static string? FindObstacle(MemoryLimit limit) => limit.Bytes >= MemoryBudget.MinBytesWithTables
        ? null
        : $"Tables need at least {MemoryBudget.MinBytesWithTables >> 20} MiB of memory, but this node has {limit}. Give it more memory.";

    private static TableOptions Name(TableHostParts parts)
    {
        ListenAddress? rest = parts.Model.Rest;
        string address = $"{parts.StoreAddress?.Url.Host ?? Environment.MachineName}:{rest?.Port}";
        string id = parts.Model.Tables.NodeId;
        return parts.Model.Tables with
        {
            NodeId = id.Length > 0 ? id : string.Concat((parts.NodeName ?? address).Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-')),
            Address = rest is null ? "" : address,
        };
    }

    private async Task<bool> ServeAsync()
    {
        if (_calls.Health.Obstacle is { } obstacle)
        {
            Log.StoreRefused(_calls.Logger, obstacle);
            return false;
        }

        try
        {
            await (_client is null ? Task.CompletedTask : CheckStoreAsync()); // (2)
        }
        catch (TableException failure)
        {
            Log.StoreRefused(_calls.Logger, failure.Message);
            return false;
        }
        catch (OperationCanceledException)
        {
            return false;
        }

        _calls.Service.Start(); // (3)
        _inventories?.Tables = new InventoryTables(_calls.Service);
        _calls.Health.NoteStarted();
        return true;
    }

    private async Task CheckStoreAsync()
    {
        string? told = null;
        while (true)
        {
            try
            {
                await _calls.Service.CheckStoreAsync(_stop.Token);
                await (_gate.History?.RecordAsync(_gate.Keys, _stop.Token) ?? Task.CompletedTask);
                await (_gate.Remote?.StartAsync() ?? Task.CompletedTask);
                return;
            }
            catch (TableException failure) when (failure.Error == TableError.Unavailable)
            {
                if (told != failure.Message)
                {
                    Log.Waiting(_calls.Logger, told = failure.Message);
                }
            }

            await Task.Delay(StorePause, _stop.Token);
        }
    }
}
