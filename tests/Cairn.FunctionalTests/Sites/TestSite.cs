using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Objects.Sites;
using Cairn.Primitives.SigV4;
using Cairn.Security.Identities;
using Cairn.Server.Composition;
using Cairn.Server.Conversion;
using Cairn.Server.Options;
using Cairn.SystemTests.Harness;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.FunctionalTests.Sites;

/// <summary>A store of whole nodes in this process, which can become a site. Its ports survive a restart.</summary>
internal sealed class TestSite(string name, int nodeCount = 1) : IAsyncDisposable
{
    public const string Nobody = """{"Statement":[{"Effect":"Deny","Principal":"*","Action":"sts:*"}]}""";

    private static readonly int PortCount = Enum.GetValues<Port>().Length;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cairn-site-");
    private readonly int _firstPort = FreePorts.Pick(PortCount * nodeCount);
    private CancellationTokenSource _stop = new();
    private Node[] _nodes = [];
    private DateTimeOffset _mark = DateTimeOffset.UnixEpoch;
    private string? _markPrint;

    public enum Port
    {
        S3,
        Site,
        Cluster,
        Console,
        Tables,
        Grpc,
        Postgres,
    }

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public string Name => name;

    /// <summary>The settings for the next start.</summary>
    public Dictionary<string, string> Variables { get; } = new() { ["CAIRN_TABLES"] = "off" };

    /// <summary>Replaces the empty drive of a single node. MinIO's drives are converted if the variables allow it.</summary>
    public string? Drives { get; init; }

    public string MasterKey { get; init; } = "sites:MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

    public string RootPassword { get; private set; } = S3Server.SecretKey;

    /// <summary>Acts as root on the first node.</summary>
    public AdminClient Admin => field ??= Administer(S3Server.AccessKey, S3Server.SecretKey);

    private string PasswordFile => Path.Join(_folder.FullName, "password");

    public static async Task AwaitAsync(
        Func<Task<bool>> holds, [CallerArgumentExpression(nameof(holds))] string text = "")
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (!await holds())
        {
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(3), $"This never became true: {text}");
            await Task.Delay(50, Token);
        }
    }

    /// <summary>Returns an address of the last node, which in a cluster is not the administrator's.</summary>
    public Uri At(Port port) => new($"http://{GetAddress(nodeCount - 1, port)}");

    public AdminClient Administer(string key, string secret) => new(new S3ClientOptions
    {
        Endpoint = new Uri($"http://{GetAddress(0, Port.S3)}"), AccessKey = key, SecretKey = secret,
    });

    public RawS3 As(string key, string secret) => new(At(Port.S3), new SigV4Signer(key, secret, "us-east-1"));

    public RawS3 AsRoot() => As(S3Server.AccessKey, RootPassword);

    /// <summary>Starts the store as a site. The first site is its own seed.</summary>
    public Task JoinAsync(TestSite seed)
    {
        Variables["CAIRN_FEDERATION"] = "on";
        Variables["CAIRN_SITE"] = name;
        Variables["CAIRN_SITE_SECRET"] = "site-secret-0123456789";
        Variables["CAIRN_SITE_SEEDS"] = seed.GetAddress(0, Port.Site);
        Variables["CAIRN_SITE_ADDRESS"] =
            string.Join(',', Enumerable.Range(0, nodeCount).Select(node => GetAddress(node, Port.Site)));
        return StartAsync();
    }

    /// <summary>Starts or restarts all nodes.</summary>
    public async Task StartAsync()
    {
        await StopAsync();
        await File.WriteAllTextAsync(PasswordFile, RootPassword, Token);
        _nodes =
            await Task.WhenAll(Enumerable.Range(0, nodeCount).Select(node => Task.Run(() => StartNodeAsync(node))));
        foreach (Node node in _nodes)
        {
            await AwaitAsync(async () => (await node.ReadQuorumStatusAsync(Token)).CanWrite);
            Assert.True(node.Tables is null || await node.Tables.Started);
        }

        await AwaitSettingsAsync();
    }

    /// <summary>Deletes the largest shard file of a stopped site.</summary>
    public void LoseLargestShard() =>
        _folder.EnumerateDirectories("shards", SearchOption.AllDirectories)
            .SelectMany(shards => shards.EnumerateFiles("*", SearchOption.AllDirectories)).MaxBy(file => file.Length)!.Delete();

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        _nodes = [];
        _stop.Dispose();
        _stop = new CancellationTokenSource();
    }

    /// <summary>Changes the password in its file, which the running nodes watch.</summary>
    public async Task SetRootPasswordAsync(string password)
    {
        RootPassword = password;
        await File.WriteAllTextAsync(PasswordFile + ".new", password, Token);
        File.Move(PasswordFile + ".new", PasswordFile, overwrite: true);
        await AwaitAsync(() => Task.FromResult(_nodes.All(node => node.Parts.Credentials.Root.SecretKey == password)));
        await AwaitSettingsAsync();
    }

    /// <summary>Waits until another site has handled all changes of identities that this one has made.</summary>
    public async Task ReachAsync(TestSite other)
    {
        // The mark is a group's time of creation. It is written directly, because root may have no access.
        IdentityItems items = new(_nodes[0].Parts.Store, _nodes[0].Parts.Credentials.Identities!);

        // The second mark arrives in a later exchange than the first, so the first exchange is then complete.
        for (int round = 0; round < 2; round++)
        {
            _mark = _mark.AddSeconds(1);
            string group = $$"""{"members":[],"policies":[],"created":"{{_mark:O}}"}""";
            (ItemOutcome outcome, _markPrint) =
                await items.PutAsync($"identities/000000000000/3-groups/{name}", group, _markPrint, Token);
            Assert.True(outcome == ItemOutcome.Done, $"The mark of {name} is {outcome}: was the last one overwritten?");
            foreach (IdentityStore identities in other._nodes.Select(node => node.Parts.Credentials.Identities!))
            {
                await AwaitAsync(async () =>
                    (await identities.ReadAsync(Token)).Directory?.State.Groups.GetValueOrDefault(
                        name)?.Created == _mark);
            }
        }
    }

    public Task PutRoleAsync(string role, string trust, params string[] policies) =>
        Admin.PutRoleAsync(new() { Name = role, Trust = JsonElement.Parse(trust), Policies = policies }, Token);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Admin.Dispose();
        _stop.Dispose();
        _folder.Delete(recursive: true);
    }

    private string GetAddress(int node, Port port) => $"127.0.0.1:{_firstPort + (node * PortCount) + (int)port}";

    /// <summary>Nodes record their settings in the background. This finishes that work.</summary>
    private async Task AwaitSettingsAsync()
    {
        foreach (Node node in _nodes)
        {
            await AwaitAsync(
                async () => (await node.Parts.Credentials.Identities!.RenewStoreKeyAsync(Token)).Problem is null);
        }
    }

    private async Task<Node> StartNodeAsync(int node)
    {
        Dictionary<string, string> variables = new(Variables)
        {
            ["CAIRN_ROOT_USER"] = S3Server.AccessKey,
            ["CAIRN_ROOT_PASSWORD_FILE"] = PasswordFile,
            ["CAIRN_MASTER_KEY"] = MasterKey,
            ["CAIRN_CLUSTER_SECRET"] = "cluster-secret-0123456789",
            ["CAIRN_ADDRESS"] = GetAddress(node, Port.S3),
            ["CAIRN_CONSOLE_ADDRESS"] = GetAddress(node, Port.Console),
            ["CAIRN_TABLES"] = node == nodeCount - 1 ? Variables["CAIRN_TABLES"] : "off",
        };
        if (variables.ContainsKey("CAIRN_SITE"))
        {
            variables["CAIRN_SITE_PORT"] = GetAddress(node, Port.Site).Split(':')[1];
        }

        if (variables["CAIRN_TABLES"] == "on")
        {
            variables["CAIRN_TABLES_ADDRESS"] = GetAddress(node, Port.Tables);
            variables["CAIRN_TABLES_GRPC_ADDRESS"] = GetAddress(node, Port.Grpc);
            variables["CAIRN_TABLES_POSTGRES_ADDRESS"] = GetAddress(node, Port.Postgres);
            variables["CAIRN_TABLES_METRICS_ADDRESS"] = "off";
        }

        string[] drives =
        [
            .. from owner in Enumerable.Range(0, nodeCount)
               let path = _folder.CreateSubdirectory($"node{owner}/drive").FullName
               select nodeCount == 1 ? Drives ?? path : $"http://{GetAddress(owner, Port.S3)}{path}",
        ];
        var options = ServerOptions.Read(drives, _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Equal("", string.Join('\n', ServerOptionsValidator.Validate(options, out ServerModel? model)));
        string[] worker = [Path.Combine(AppContext.BaseDirectory, "cairn"), "sql-worker"];
        TimeSpan heartbeat = TimeSpan.FromMilliseconds(100);
        var tables = TableServiceSettings.Read(_ => null, variables, isOwnProcess: false, out var problems);
        Assert.Empty(problems);
        tables = tables with { Engine = tables.Engine with { WorkerCommand = worker } };
        model = model! with
        {
            Site = model.Site is { } site
                ? site with { Options = site.Options with { Heartbeat = heartbeat, LocalBuckets = [tables.Bucket] } }
                : null,
            Tables = tables.IsEnabled == true ? tables : null,
        };
        if (Drives is not null)
        {
            model = await InPlaceStart.PrepareAsync(model, NullLoggerFactory.Instance, _stop.Token);
        }

        return await Node.StartAsync(model, model.RootCredential!, NullLoggerFactory.Instance, _stop.Token);
    }
}
