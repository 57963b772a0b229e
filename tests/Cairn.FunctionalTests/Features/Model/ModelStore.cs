using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Sites;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Recovery;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Cairn.SystemTests.Harness;
using Cairn.TablesApi.Configuration;
using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>A store that runs as <c>cairn server</c> does, and what the model knows of its bucket.</summary>
internal sealed class ModelStore : IAsyncDisposable
{
    public const string ProbeBucket = "probes";

    /// <summary>The ports for S3, for other sites, and for other nodes.</summary>
    private const int PortsPerNode = 3;

    private static readonly TimeSpan SiteHeartbeat = TimeSpan.FromMilliseconds(250);

    private readonly FeatureRun _run;
    private readonly string _name;
    private readonly int _firstPort;
    private IAsyncDisposable[] _nodes = [];
    private int _machine;
    private int _probes;

    public ModelStore(FeatureRun run, string name, StoreKind kind = StoreKind.Node)
    {
        _run = run;
        _name = name;
        Kind = kind;
        _firstPort = FreePorts.Pick(PortsPerNode * NodeCount);
        Address = new Uri($"http://127.0.0.1:{_firstPort}");
        Root = new S3ClientOptions { Endpoint = Address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey, Time = Clock };
        Owner = Root;
        Inbound = new Relay(Address);
        Connect(Root);
    }

    public StoreKind Kind { get; }

    /// <summary>The address of the first node.</summary>
    public Uri Address { get; }

    /// <summary>The port at which the first node listens for other sites.</summary>
    public int SitePort => _firstPort + 1;

    /// <summary>Further settings of the nodes.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>The address to which the other store replicates.</summary>
    public Relay Inbound { get; }

    public ServiceModel? Tables { get; set; }

    public int DriveCount { get; set; } = 1;

    public string[] Drives => [.. Enumerable.Range(1, DriveCount).Select(number => Path.Combine(Folder, $"drive{number}"))];

    public string Folder => Path.Combine(_run.Folder, $"{_name}{_machine}");

    public ShiftedClock Clock { get; } = new();

    public Node Node => (Node)_nodes[0];

    public S3ClientOptions Root { get; }

    /// <summary>The root of the account that owns the bucket.</summary>
    public S3ClientOptions Owner { get; private set; }

    public S3Client Client { get; private set; } = null!;

    public AdminClient Admin { get; private set; } = null!;

    /// <summary>The bucket after the last step.</summary>
    public BucketView View { get; set; } = BucketView.Empty;

    public Outbox Outbox { get; } = new();

    public SiteChanges SiteChanges { get; } = new();

    private int NodeCount => Kind == StoreKind.Cluster ? 3 : 1;

    public async Task CreateAsync()
    {
        await StartAsync();
        await Client.CreateBucketAsync(ProbeBucket, default);
        await Client.CreateBucketAsync(FeatureRun.Bucket, default);
    }

    public async Task StartAsync(Func<ServerModel, ServerModel>? change = null)
    {
        DriveCount = Math.Max(DriveCount, NodeCount);
        Array.ForEach(Drives, drive => Directory.CreateDirectory(drive));
        _nodes = await Task.WhenAll(Enumerable.Range(0, NodeCount).Select(node => Task.Run(() => StartNodeAsync(node, change))));
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        await Waiting.UntilAsync(async () => Kind == StoreKind.Node
            ? null
            : (await Record.ExceptionAsync(() => http.GetStringAsync(new Uri(Address, "minio/health/cluster"))))?.Message);
    }

    public Task StopAsync() => Task.WhenAll(Interlocked.Exchange(ref _nodes, []).Select(node => node.DisposeAsync().AsTask()));

    /// <summary>Gives the stopped node empty drives and an empty state folder.</summary>
    public void ReplaceMachine() => _machine++;

    public void Connect(S3ClientOptions owner)
    {
        Client?.Dispose();
        Admin ??= new AdminClient(Root);
        Owner = owner;
        Client = new S3Client(owner);
    }

    /// <summary>Release 0.4.0 cannot copy a migrated version whose ETag is not its MD5, as that of an encrypted one is not.</summary>
    public bool CanCopy(SeenVersion version) => Kind != StoreKind.Released || !version.HasForeignId || version.Encryption.Length == 0;

    /// <summary>Reads the bucket, and fails if anything has changed that the permit does not cover.</summary>
    public async Task<Difference> ExpectAsync(Permit permit)
    {
        Difference difference = new(View, await new BucketReader(_run, this, FeatureRun.Bucket).ReadAsync(View, permit));
        View = difference.After;
        if (difference.Keys.Length > 0)
        {
            _run.Log($"      {this}: {difference}");
        }

        difference.Check(_name, permit);
        Outbox.Note(difference, permit.Origin);
        SiteChanges.Note(difference, permit.Origin);
        return difference;
    }

    public async Task SetAsync(string setting, string document)
    {
        await Client.PutBucketSettingAsync(FeatureRun.Bucket, setting, Encoding.UTF8.GetBytes(document), default);
        await ExpectAsync(new Permit { MayChangeSettings = true, Reread = key => key.Length == 0 });
    }

    /// <summary>Sends a request of the bucket's owner.</summary>
    /// <returns>The error code, or null on success.</returns>
    public async Task<string?> TrySendAsync(S3Request request)
    {
        try
        {
            using HttpResponseMessage response = await Client.SendRequestAsync(request, default);
            return null;
        }
        catch (S3Exception refusal)
        {
            return refusal.Code;
        }
    }

    /// <summary>Waits until the change log has all earlier changes, by following a new change into it.</summary>
    public async Task AwaitLogAsync()
    {
        using S3Client root = new(Root);
        string key = $"{++_probes}";
        long position = (await Admin.FollowAsync("model", ProbeBucket, default)).Position;
        await root.PutObjectAsync(ProbeBucket, key, ReadOnlyMemory<byte>.Empty, default);
        await Waiting.UntilAsync(async () =>
        {
            ChangesReport page = await Admin.GetChangesAsync("model", ProbeBucket, position, default);
            position = page.Position;
            return page.Changes.Any(change => change.Key == key) ? null : $"{this}: a write does not reach the change log.";
        });
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        Admin.Dispose();
        await Inbound.DisposeAsync();
        await StopAsync();
    }

    public override string ToString() => _name;

    private async Task<IAsyncDisposable> StartNodeAsync(int node, Func<ServerModel, ServerModel>? change)
    {
        Dictionary<string, string> variables = new(Variables)
        {
            ["STATE_DIRECTORY"] = Path.Combine(Folder, $"state{node}"),
            ["CAIRN_ADDRESS"] = $"127.0.0.1:{_firstPort + (node * PortsPerNode)}",
            ["CAIRN_CONSOLE_ADDRESS"] = "off",
            ["CAIRN_ROOT_USER"] = Root.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = Root.SecretKey,
            ["CAIRN_MASTER_KEY_FILE"] = _run.MasterKeys.Path,
            ["CAIRN_CLUSTER_SECRET"] = "cluster-secret-0123456789",
            ["CAIRN_PLAIN_CUSTOMER_KEYS"] = "on",
        };
        if (variables.ContainsKey("CAIRN_SITE"))
        {
            variables["CAIRN_SITE_PORT"] = $"{SitePort + (node * PortsPerNode)}";
        }

        if (Kind == StoreKind.Released)
        {
            return ReleasedNode.Start(Drives, variables);
        }

        string[] drives = Kind == StoreKind.Node
            ? Drives
            : [.. Drives.Select((path, owner) => $"http://127.0.0.1:{_firstPort + (owner * PortsPerNode)}{path}")];
        var options = ServerOptions.Read(drives, _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));
        model = model! with
        {
            MachineTime = Clock,
            SchedulesLifecycle = false,
            Tables = Tables,
            S3 = model.S3 with { TablesBucket = SmallStore.TablesBucket, LifecycleDay = LifecycleFeature.Day },
            Site = model.Site is { } site
                ? site with { Options = site.Options with { Heartbeat = SiteHeartbeat, LocalBuckets = [SmallStore.TablesBucket] } }
                : null,
        };
        return await Node.StartAsync(change?.Invoke(model) ?? model, model.RootCredential!, _run.NodeLog, default);
    }
}
