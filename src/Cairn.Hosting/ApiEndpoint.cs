using System.Net;
using Cairn.Admin.Calls;
using Cairn.Admin.Health;
using Cairn.Admin.Minio;
using Cairn.Admin.Operations;
using Cairn.Admin.Routing;
using Cairn.Admin.Routing.Sessions;
using Cairn.Admin.Status;
using Cairn.Admin.Sts;
using Cairn.Admin.Sts.OpenId;
using Cairn.Admin.TableAccess;
using Cairn.Admin.WebConsole;
using Cairn.Cluster.Questions;
using Cairn.Delivery.Replication;
using Cairn.Http.Audit;
using Cairn.Http.Authentication;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Hosting;
using Cairn.Http.Targets;
using Cairn.Http.Tracing;
using Cairn.Objects.Jobs;
using Cairn.S3.Pipeline;
using Cairn.S3.Requests;
using Cairn.S3.Routing;
using Cairn.S3.Websites;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace Cairn.Hosting;

/// <summary>The one way in: hands each request to health, the admin APIs, metrics, the token service or S3.</summary>
/// <remarks>
/// Invariant: what none of the others claims is for S3, where everything that is not known is refused. Concurrency:
/// any number of requests.
/// </remarks>
public sealed class ApiEndpoint
{
    /// <summary>Identifies the node's own requests in the audit log, where they have the access key of root.</summary>
    private const string OwnUserAgent = "cairn-node";

    private readonly SignatureClock _clock;
    private readonly ServingState _serving;
    private readonly TrustedProxies _proxies;
    private readonly HealthEndpoint _health;
    private readonly RequestPipeline _requests;
    private readonly S3Endpoint _s3;
    private readonly WebsiteEndpoint _websites;
    private readonly AdminEndpoint _admin;
    private readonly AdminEndpoint _minio;
    private readonly StsEndpoint _sts;
    private readonly MetricsEndpoint _metrics;
    private readonly CatalogEndpoint _catalog;
    private readonly ClusterRoutes? _sites;
    private readonly ConsoleEndpoint _console;
    private readonly S3Services _services;
    private readonly ILoggerFactory _logs;

    public ApiEndpoint(ApiParts parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        StoreIdentities.Configure(parts);
        (_serving, _proxies, _logs) = (parts.Serving, parts.Options.TrustedProxies, parts.Logs);
        _clock = parts.SignatureClock ?? new SignatureClock(parts.Time);
        S3Services services = _services = CreateServices(parts, _clock);
        if (services.Audit is { } audit)
        {
            parts.Tables?.UseAudit(audit.End);
        }

        ReadinessCheck readiness = new(parts.Store, parts.Cluster, parts.Serving, parts.Time) { Resources = parts.Resources };
        _health = new HealthEndpoint(parts.Store, parts.Cluster, parts.Serving, services.Hosts, readiness, parts.Site);
        _requests = new RequestPipeline(services, parts.Logs.CreateLogger<RequestPipeline>());
        _s3 = new S3Endpoint(services.Hosts);
        _websites = new WebsiteEndpoint(_requests, _s3, parts.Options.WebsiteDomains);
        ClusterJobs jobs = parts.Cluster.Jobs ?? new ClusterJobs(parts.Store, parts.Cluster.OwnNode, static () => [], parts.Time);
        ClusterQuestions questions = parts.Cluster.Questions ?? new ClusterQuestions(parts.Cluster.OwnNode, parts.Time);
        ClusterReport cluster = new(parts.Cluster, parts.Store, parts.Serving);
        OpenIdProviders providers = new(parts.OpenId, parts.Time, parts.Logs.CreateLogger<OpenIdProviders>());
        SessionCookie cookie = new($"cairn-{parts.Cluster.Deployment}");
        RemoteTargets targets = new RemoteTargets(parts.Store, parts.Credentials.Identities, parts.Time).Start();
        AdminServices administration = new(parts.Store, jobs, cluster, readiness, parts.Serving, parts.Cluster.Administration)
        {
            Logs = parts.Logs,
            Questions = questions,
            Targets = targets,
            Tables = parts.Tables,
            Uploads = new UserUploads(_requests, _s3),
            Site = parts.Site,
            Identities = parts.Credentials.Identities,
            PublicAddress = parts.PublicAddress,
            SignIn = new ConsoleSignIn(parts.Credentials, parts.Ldap, cookie, parts.Time) { Providers = providers.All },
            StoreName = parts.StoreName,
            Rotation = new MasterKeyRotation(parts.Store, parts.Time),
            Metrics = new MetricSource(services.Meter, parts.Store, jobs, cluster, readiness, parts.Time)
            {
                Memory = parts.Memory,
                Allowances = services.Allowances,
                Audit = parts.Audit,
                Targets = targets,
                Site = parts.Site,
                CertificateEnd = parts.CertificateEnd,
                ClusterCertificateEnd = parts.Cluster.CertificateEnd,
            },
        };
        AutoDrain.Start(administration, parts.Cluster.AutoDrainAfter, parts.Time);
        _metrics = new MetricsEndpoint(services.Hosts, administration, parts.Credentials, parts.AreMetricsOpen);
        TopicHandlers.Register(parts, administration, services.Tracer!, services.Meter.KeyUses);
        _admin = new AdminEndpoint(services.Hosts, administration, AdminTable.Protocol);
        _minio = new AdminEndpoint(services.Hosts, administration, MinioTable.Protocol);
        parts.Tables?.UseUsers(new TableSignIn(services, administration).Users);
        _catalog = new CatalogEndpoint(services.Hosts, administration);
        _sites = parts.Site is null ? null : new ClusterRoutes(services.Hosts, administration, parts);
        Telemetry = new NodeTelemetry(parts, administration);
        _sts = new StsEndpoint(services.Hosts, parts.Credentials.Identities is { } identities
            ? new StsServices(identities, providers, parts.Ldap)
            : null);
        S3Services ofConsole = services with
        {
            Authenticator = new Authenticator(parts.Options, parts.Credentials, _clock) { Cookie = cookie },
        };
        _console = new ConsoleEndpoint(
            new RequestPipeline(ofConsole, parts.Logs.CreateLogger<RequestPipeline>()),
            administration,
            parts.ConsolePage,
            parts.Options.ConsoleRoot);
    }

    /// <summary>The host starts and disposes it.</summary>
    public NodeTelemetry Telemetry { get; }

    /// <summary>Wraps the protocol that serves a client's request. Null in production.</summary>
    public Func<IRequestEndpoint, IRequestEndpoint>? Intercept { get; init; }

    /// <summary>Answers one request.</summary>
    public Task HandleAsync(HttpContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        _proxies.Apply(context);

        // A connection that is kept would be cut when a node that leaves has gone, maybe under the next request.
        if (_serving.IsLeaving || IsWaitingForNothing(context))
        {
            context.Response.OnStarting(static state => CloseAfter((HttpContext)state), context);
        }

        if (_health.Matches(context.Request))
        {
            return _health.HandleAsync(context);
        }

        return RefuseDuringStartup(context)
            ?? (_serving.Admission.IsCompleted ? RouteAsync(context) : RouteAfterAdmissionAsync(context));
    }

    /// <summary>Answers one request that came to the port for metrics, where there is nothing else.</summary>
    public Task HandleMetricsAsync(HttpContext context) => _requests.HandleAsync(context, _metrics);

    /// <summary>Answers one request that came to the port of the web console.</summary>
    public Task HandleConsoleAsync(HttpContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        _proxies.Apply(context);
        return RefuseDuringStartup(context) ?? _console.HandleAsync(context);
    }

    /// <summary>Answers one request that came to the port for static websites.</summary>
    public Task HandleWebsiteAsync(HttpContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        _proxies.Apply(context);
        if (_serving.IsLeaving)
        {
            context.Response.OnStarting(static state => CloseAfter((HttpContext)state), context);
        }

        return RefuseDuringStartup(context) ?? _websites.HandleAsync(context);
    }

    /// <summary>Creates the handler for the node's own requests. It knows only the given credential, and treats it as root.</summary>
    public RequestDelegate CreateOwnHandler(Credential credential)
    {
        Authenticator authenticator = new(_services.Options, new CredentialDirectory(credential), _clock);
        RequestPipeline requests = new(_services with { Authenticator = authenticator }, _logs.CreateLogger<RequestPipeline>());
        return context =>
        {
            // The requests never leave the machine, so they satisfy a bucket policy that requires TLS.
            context.Request.IsHttps = true;
            context.Request.Headers.UserAgent = OwnUserAgent;
            context.Connection.RemoteIpAddress = IPAddress.Loopback;
            return requests.HandleAsync(context, Choose(context));
        };
    }

    private Task RouteAsync(HttpContext context) =>
        _sites?.Matches(context) == true ? HandleSitesAsync(_sites, context) : HandleProtocolAsync(context);

    private async Task RouteAfterAdmissionAsync(HttpContext context)
    {
        await _serving.Admission;
        await RouteAsync(context);
    }

    private Task HandleProtocolAsync(HttpContext context)
    {
        IRequestEndpoint protocol = Choose(context);
        return _requests.HandleAsync(context, Intercept?.Invoke(protocol) ?? protocol);
    }

    private IRequestEndpoint Choose(HttpContext context) =>
        _admin.Matches(context) ? _admin
        : _minio.Matches(context) ? _minio
        : _metrics.Matches(context) ? _metrics
        : _sts.Matches(context) ? _sts
        : _catalog.Matches(context) ? _catalog
        : _s3;

    /// <summary>Responds with status 503 if startup work excludes clients. Otherwise returns null.</summary>
    private Task? RefuseDuringStartup(HttpContext context) => _serving.Startup is { RefusesClients: true } startup
        ? _requests.HandleAsync(context, new RefusedEndpoint(Choose(context), S3Error.ServiceUnavailable.Because(startup.Reason)))
        : null;

    private static (string Api, IApiOperation Row)[] ListOperations() =>
    [
        .. OperationTable.Rows.Select(row => ("s3", (IApiOperation)row)),
        .. StsTable.Rows.Select(row => ("sts", (IApiOperation)row)),
        .. AdminTable.Rows.Concat(SessionTable.Rows).Concat(TableOperations.Rows).Select(row => ("admin", (IApiOperation)row)),
        .. MinioTable.Rows.Select(row => ("minio", (IApiOperation)row)),
        .. MetricsTable.Rows.Select(row => ("metrics", (IApiOperation)row)),
    ];

    private async Task HandleSitesAsync(ClusterRoutes sites, HttpContext context) =>
        await _requests.HandleAsync(context, await sites.ChooseAsync(context) ?? _s3);

    // An empty body with "Expect: 100-continue" gets no 100 here, which RFC 9110 (10.1.1) leaves to the server. botocore 1.29
    // keeps what it got in its place for the next such request of the connection, and hangs there until it gives up.
    private static bool IsWaitingForNothing(HttpContext context) =>
        context.Request.Headers.Expect.Count > 0
        && context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false };

    private static Task CloseAfter(HttpContext context)
    {
        context.Response.Headers.Connection = "close";
        return Task.CompletedTask;
    }

    private static S3Services CreateServices(ApiParts parts, SignatureClock clock) => new(
        parts.Options,
        parts.Store,
        parts.Store.Sizing,
        parts.Time,
        new Authenticator(parts.Options, parts.Credentials, clock),
        new HostStyle(parts.Options.Domains))
    {
        Memory = parts.Memory,
        Allowances = parts.Credentials.Identities?.Allowances,
        FindTableNameAsync = parts.FindTableNameAsync,
        Listeners = new BucketListeners(parts.Serving, parts.Credentials.Identities),
        Tracer = new RequestTracer(parts.Cluster.OwnNode, parts.Cluster.Layout, parts.Time),
        Meter = new RequestMeter(parts.Time, ListOperations()),
        Audit = parts.Audit is null ? null : new AuditTrail(parts.Audit, parts.Cluster.Deployment, parts.Cluster.OwnNode, parts.Time),
    };
}
