using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Admin.Calls;
using Cairn.Admin.Sts.OpenId;
using Cairn.Hosting;
using Cairn.Http.Calls;
using Cairn.Http.Hosting;
using Cairn.Objects.Engine;
using Cairn.Objects.Events;
using Cairn.Objects.Store;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Cairn.Telemetry.Audit;
using Cairn.Testing;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

[assembly: AssemblyFixture(typeof(Cairn.FunctionalTests.Hosting.S3Server))]

namespace Cairn.FunctionalTests.Hosting;

/// <summary>The same node that <c>cairn server</c> starts, on four temporary drives. Tests share it, each with its own bucket.</summary>
/// <remarks>
/// With CAIRN_TEST_DRIVES=memory it is the node of Cairn.Testing instead. That run omits the tests that have the trait drives=files.
/// </remarks>
public sealed class S3Server : IAsyncLifetime
{
    public const string AccessKey = "functionaltestkey";
    public const string SecretKey = "functional test secret / with + odd = characters";
    public const string Domain = "s3.cairn.test";

    /// <summary>New objects use the first one.</summary>
    internal static readonly string[] MasterKeyNames = ["test-key", "older/key", "spare-key"];

    private const int SecretKeyBytes = 32;

    private readonly ConcurrentQueue<HttpEndpoint> _endpoints = [];
    private readonly string _root = Directory.CreateTempSubdirectory("cairn-functional-").FullName;
    private IAsyncDisposable _node = null!;
    private int _lastBucket;

    /// <summary>Where the API listens.</summary>
    public Uri Address { get; private set; } = null!;

    public SigV4Signer Signer { get; } = new(AccessKey, SecretKey, "us-east-1");

    /// <summary>AWS's own client, path style.</summary>
    public AmazonS3Client Client { get; private set; } = null!;

    /// <summary>Raw requests, signed unless a test says otherwise.</summary>
    public RawS3 Raw { get; private set; } = null!;

    internal ObjectStore Store => Parts.Store;

    internal IdentityStore Identities => Parts.Credentials.Identities!;

    internal string NodeName => Parts.Cluster.OwnNode;

    internal Client.S3.S3ClientOptions OwnApi => ((Node)_node).OwnApi.Options;

    internal string MasterKeyFile => Path.Combine(_root, "master-keys");

    private ApiParts Parts { get; set; } = null!;

    public ValueTask InitializeAsync() => InitializeAsync([]);

    /// <summary>Starts the node with event targets.</summary>
    public async ValueTask InitializeAsync(IReadOnlyList<IEventTarget> targets)
    {
        await File.WriteAllLinesAsync(
            MasterKeyFile,
            MasterKeyNames.Select(name => $"{name}:{Convert.ToBase64String(RandomNumberGenerator.GetBytes(SecretKeyBytes))}"));
        Dictionary<string, string> variables = new()
        {
            ["CAIRN_ADDRESS"] = "127.0.0.1:0",
            ["CAIRN_CONSOLE_ADDRESS"] = "off",
            ["CAIRN_ROOT_USER"] = AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = SecretKey,
            ["CAIRN_REGION"] = "us-east-1",
            ["CAIRN_DOMAIN"] = Domain,
            ["CAIRN_MASTER_KEY_FILE"] = MasterKeyFile,
            ["CAIRN_LIFECYCLE_DAY_SECONDS"] = "2",
        };
        ServerOptions options = ServerOptions.Read([$"{_root}/drive{{1...4}}"], _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));

        // The tests of tables start their own host, with a bucket and settings of their own.
        model = model! with { EventTargets = targets, Tables = null };
        if (Environment.GetEnvironmentVariable("CAIRN_TEST_DRIVES") == "memory")
        {
            Address = await ListenAsync(async context => await ((MemoryNode)_node).TryHandleAsync(context, isForConsole: false));
            MemoryNodeModel memory = new(new(AccessKey, SecretKey), model.S3, MasterKeyNames) { HasConsole = true, RecordsRequests = true };
            MemoryNode node = await MemoryNode.StartAsync(memory, Address, CancellationToken.None);
            (_node, Parts) = (node, node.Parts);
        }
        else
        {
            Node node = await Node.StartAsync(model, model.RootCredential!, NullLoggerFactory.Instance, CancellationToken.None);
            (_node, Parts, Address) = (node, node.Parts, new Uri(node.Addresses.First()));
        }

        Client = CreateClient(Address);
        Raw = new RawS3(Address, Signer);
    }

    /// <summary>Listens on another port, which stays open until the node stops.</summary>
    public async Task<Uri> ListenAsync(RequestDelegate handler, HttpProtocols protocols = HttpProtocols.Http1)
    {
        using ReservedAddress address = ReservedAddress.Take("address", new ListenAddress(IPAddress.Loopback, 0), https: null);
        HttpEndpoint endpoint = await HttpEndpoint.StartAsync(
            address, handler, NullLoggerFactory.Instance, new EndpointOptions { Prepare = listen => listen.Protocols = protocols });
        _endpoints.Enqueue(endpoint);
        return new Uri(endpoint.Addresses.First());
    }

    /// <summary>Serves the node's store on another port with other options, which is much faster than starting another node.</summary>
    public Task<Uri> StartAsync(
        S3Options options,
        ServingState? serving = null,
        HttpProtocols protocols = HttpProtocols.Http1,
        Action<HttpContext>? watch = null,
        AuditLog? audit = null,
        IReadOnlyList<OpenIdOptions>? openId = null,
        TimeProvider? identityTime = null,
        Func<ApiParts, ApiParts>? change = null,
        Func<ApiEndpoint, RequestDelegate>? port = null)
    {
        StoreEnvironment environment = new(identityTime ?? TimeProvider.System, new SystemEntropy(), new ThreadPoolScheduler());
        ApiParts parts = Parts with
        {
            Options = options,
            Serving = serving ?? new ServingState(),
            Credentials = new CredentialDirectory(
                new Credential(AccessKey, SecretKey),
                new IdentityStore(
                    Store.Documents,
                    environment,
                    new StoreKeyring(SecretKey, null, environment) { Iterations = 1 },
                    AccessKey)),
            Cluster = Parts.Cluster with { Questions = null, AutoDrainAfter = TimeSpan.Zero },
            Audit = audit,
            OpenId = openId ?? [],
        };
        ApiEndpoint endpoint = new(change?.Invoke(parts) ?? parts);
        RequestDelegate handler = port?.Invoke(endpoint) ?? endpoint.HandleAsync;
        return ListenAsync(
            context =>
            {
                watch?.Invoke(context);
                return handler(context);
            },
            protocols);
    }

    /// <summary>The port of the web console over the same store.</summary>
    public Task<Uri> StartConsoleAsync(
        TimeProvider? identityTime = null, AuditLog? audit = null, Func<ApiParts, ApiParts>? change = null) => StartAsync(
        new S3Options { Domains = [Domain] },
        identityTime: identityTime,
        audit: audit,
        change: change,
        port: endpoint => endpoint.HandleConsoleAsync);

    public static AmazonS3Client CreateClient(Uri address, Action<AmazonS3Config>? configure = null)
    {
        var config = new AmazonS3Config
        {
            ServiceURL = address.ToString(),
            ForcePathStyle = true,
            AuthenticationRegion = "us-east-1",
            MaxErrorRetry = 0,
            UseHttp = true,
        };
        configure?.Invoke(config);
        return new AmazonS3Client(new BasicAWSCredentials(AccessKey, SecretKey), config);
    }

    /// <summary>Decides whether access control lists count in a bucket.</summary>
    public async Task SetOwnershipAsync(string bucket, string value) => await Client.PutBucketOwnershipControlsAsync(
        new PutBucketOwnershipControlsRequest
        {
            BucketName = bucket,
            OwnershipControls = new OwnershipControls { Rules = [new OwnershipControlsRule { ObjectOwnership = value }] },
        });

    /// <summary>A new bucket that no other test knows.</summary>
    public async Task<string> NewBucketAsync()
    {
        string bucket = "bucket-" + Interlocked.Increment(ref _lastBucket);
        await Client.PutBucketAsync(bucket);
        return bucket;
    }

    /// <summary>All files of the drives.</summary>
    public string[] DriveFiles => Directory.GetFiles(_root, "*", SearchOption.AllDirectories);

    /// <summary>Counts the files of the drives that hold these bytes.</summary>
    public int CountFilesWith(byte[] bytes) => Directory.EnumerateFiles(_root, "*", SearchOption.AllDirectories).Count(path =>
    {
        if (Path.GetFileName(path) == "lock")
        {
            return false;
        }

        try
        {
            using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            byte[] content = new byte[file.Length];
            return content.AsSpan(0, file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false)).IndexOf(bytes) >= 0;
        }
        catch (FileNotFoundException)
        {
            // Another test, or a flush of the index, has removed it since the folder was listed.
            return false;
        }
    });

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        foreach (HttpEndpoint endpoint in _endpoints)
        {
            await endpoint.DisposeAsync();
        }

        await _node.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }
}
