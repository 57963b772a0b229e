using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Recovery;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Cairn.SystemTests.Harness;
using Cairn.TablesApi.Configuration;
using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>The node of <c>cairn server</c> in the test's process, and what the model knows of its bucket.</summary>
internal sealed class ModelStore : IAsyncDisposable
{
    public const string ProbeBucket = "probes";

    private readonly FeatureRun _run;
    private readonly string _name;
    private Node? _node;
    private int _machine;
    private int _probes;

    public ModelStore(FeatureRun run, string name)
    {
        _run = run;
        _name = name;
        Address = new Uri($"http://127.0.0.1:{FreePorts.Pick()}");
        Root = new S3ClientOptions { Endpoint = Address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey, Time = Clock };
        Owner = Root;
        Inbound = new Relay(Address);
        Connect(Root);
    }

    public Uri Address { get; }

    /// <summary>The address to which the other store replicates.</summary>
    public Relay Inbound { get; }

    public ServiceModel? Tables { get; set; }

    public int DriveCount { get; set; } = 1;

    public string[] Drives => [.. Enumerable.Range(1, DriveCount).Select(number => Path.Combine(Folder, $"drive{number}"))];

    public string Folder => Path.Combine(_run.Folder, $"{_name}{_machine}");

    public ShiftedClock Clock { get; } = new();

    public Node Node => _node!;

    public S3ClientOptions Root { get; }

    /// <summary>The root of the account that owns the bucket.</summary>
    public S3ClientOptions Owner { get; private set; }

    public S3Client Client { get; private set; } = null!;

    public AdminClient Admin { get; private set; } = null!;

    /// <summary>The bucket after the last step.</summary>
    public BucketView View { get; set; } = BucketView.Empty;

    public Outbox Outbox { get; } = new();

    public async Task CreateAsync()
    {
        await StartAsync();
        await Client.CreateBucketAsync(ProbeBucket, default);
        await Client.CreateBucketAsync(FeatureRun.Bucket, default);
    }

    public async Task StartAsync(Func<ServerModel, ServerModel>? change = null)
    {
        Array.ForEach(Drives, drive => Directory.CreateDirectory(drive));
        Dictionary<string, string> variables = new()
        {
            ["STATE_DIRECTORY"] = Path.Combine(Folder, "state"),
            ["CAIRN_ADDRESS"] = Address.Authority,
            ["CAIRN_CONSOLE_ADDRESS"] = "off",
            ["CAIRN_ROOT_USER"] = Root.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = Root.SecretKey,
            ["CAIRN_MASTER_KEY_FILE"] = _run.MasterKeys.Path,
            ["CAIRN_PLAIN_CUSTOMER_KEYS"] = "on",
        };
        var options = ServerOptions.Read(Drives, _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));
        model = model! with
        {
            MachineTime = Clock,
            SchedulesLifecycle = false,
            Tables = Tables,
            S3 = model.S3 with { TablesBucket = SmallStore.TablesBucket, LifecycleDay = LifecycleFeature.Day },
        };
        _node = await Node.StartAsync(change?.Invoke(model) ?? model, model.RootCredential!, _run.NodeLog, default);
    }

    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _node, null) is { } node)
        {
            await node.DisposeAsync();
        }
    }

    /// <summary>Gives the stopped node empty drives and an empty state folder.</summary>
    public void ReplaceMachine() => _machine++;

    public void Connect(S3ClientOptions owner)
    {
        Client?.Dispose();
        Admin ??= new AdminClient(Root);
        Owner = owner;
        Client = new S3Client(owner);
    }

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
}
