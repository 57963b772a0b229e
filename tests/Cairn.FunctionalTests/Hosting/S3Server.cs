using System.Net;
using System.Reflection;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Admin.Calls;
using Cairn.Admin.Sts.OpenId;
using Cairn.Http.Calls;
using Cairn.Http.Hosting;
using Cairn.Http.Targets;
using Cairn.Objects.Engine;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.Server.Http;
using Cairn.Telemetry.Audit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

[assembly: AssemblyFixture(typeof(Cairn.FunctionalTests.Hosting.S3Server))]

namespace Cairn.FunctionalTests.Hosting;

/// <summary>
/// One S3 API on a real Kestrel and a real store, shared by all tests; each takes a bucket of its own.
/// </summary>
public sealed class S3Server : IAsyncLifetime
{
    public const string AccessKey = "functionaltestkey";
    public const string SecretKey = "functional test secret / with + odd = characters";
    public const string Domain = "s3.cairn.test";

    private readonly List<WebApplication> _applications = [];
    private TempStore? _store;
    private int _lastBucket;

    /// <summary>Where the API listens.</summary>
    public Uri Address { get; private set; } = null!;

    public SigV4Signer Signer { get; } = new(AccessKey, SecretKey, "us-east-1");

    /// <summary>AWS's own client, path style.</summary>
    public AmazonS3Client Client { get; private set; } = null!;

    /// <summary>Raw requests, signed unless a test says otherwise.</summary>
    public RawS3 Raw { get; private set; } = null!;

    internal Cairn.Objects.Store.ObjectStore Store => _store!.Store;

    public async ValueTask InitializeAsync()
    {
        _store = await TempStore.StartAsync();
        Address = await StartAsync(new S3Options { Domains = [Domain] });
        Client = CreateClient(Address);
        Raw = new RawS3(Address, Signer);
    }

    /// <summary>Another API with other options over the same store, and something that sees each request before it.</summary>
    public async Task<Uri> StartAsync(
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
        StoreEnvironment environment = _store!.Environment with { Time = identityTime ?? TimeProvider.System };
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.ConfigureForS3();
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = protocols);
        });
        WebApplication application = builder.Build();
        if (watch is not null)
        {
            application.Use((context, next) =>
            {
                watch(context);
                return next(context);
            });
        }

        ApiParts parts = new()
        {
            Options = options,
            Serving = serving ?? new ServingState(),
            Store = _store.Store,
            Credentials = new CredentialDirectory(
                new Credential(AccessKey, SecretKey),
                new IdentityStore(_store.Store.Documents, environment, new StoreKeyring(SecretKey, null, environment), AccessKey)),
            Cluster = _store.Cluster,
            Audit = audit,
            OpenId = openId ?? [],
            Time = TimeProvider.System,
            Logs = NullLoggerFactory.Instance,
        };
        ApiEndpoint endpoint = new(change?.Invoke(parts) ?? parts);
        if (port is null)
        {
            application.Run(endpoint.HandleAsync);
        }
        else
        {
            application.Run(port(endpoint));
        }

        await application.StartAsync();
        _applications.Add(application);
        IServer server = application.Services.GetRequiredService<IServer>();
        return new Uri(server.Features.Get<IServerAddressesFeature>()!.Addresses.First());
    }

    /// <summary>The port of the web console over the same store.</summary>
    public Task<Uri> StartConsoleAsync(
        TimeProvider? identityTime = null, AuditLog? audit = null, Func<ApiParts, ApiParts>? change = null) => StartAsync(
        new S3Options { Domains = [Domain] },
        identityTime: identityTime,
        audit: audit,
        change: parts => (change?.Invoke(parts) ?? parts) with { ConsolePage = Assembly.Load("Cairn.Console") },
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
    public string[] DriveFiles => _store!.Files;

    /// <summary>Files of the drives that hold these bytes.</summary>
    public int CountFilesWith(byte[] bytes) => _store!.CountFilesWith(bytes);

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        foreach (WebApplication application in _applications)
        {
            await application.DisposeAsync();
        }

        await _store!.DisposeAsync();
    }
}
