using System.Security.Cryptography.X509Certificates;
using Cairn.Http.Hosting;
using Cairn.Primitives.Scheduling;
using Microsoft.AspNetCore.Http;

namespace Cairn.Testing;

/// <summary>An S3 server for tests. It runs in this process, listens on a loopback port, and keeps its data in memory.</summary>
/// <remarks>Any number of servers can run at once, and all members are safe to call from several threads.</remarks>
public sealed partial class CairnServer : IAsyncDisposable
{
    private readonly MemoryNodeModel _model;
    private readonly LoopbackCertificate? _certificate;
    private readonly AsyncLock _gate = new();
    private readonly List<HttpEndpoint> _listeners = [];
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile MemoryNode? _node;

    private CairnServer(MemoryNodeModel model, LoopbackCertificate? certificate, Uri endpoint, Uri? consoleEndpoint)
    {
        _model = model;
        _certificate = certificate;
        Endpoint = endpoint;
        ConsoleEndpoint = consoleEndpoint;
    }

    /// <summary>The address of the S3, STS and admin APIs, such as <c>http://127.0.0.1:41234/</c>. Use path-style requests.</summary>
    public Uri Endpoint { get; }

    /// <summary>The address of the web console, or null if <see cref="CairnServerOptions.ConsolePort"/> was not set.</summary>
    public Uri? ConsoleEndpoint { get; }

    /// <summary>The self-signed certificate, or null unless <see cref="CairnServerOptions.UseTls"/> is set.</summary>
    /// <remarks>Each call returns a new copy, without the private key. A reset keeps the certificate.</remarks>
    public X509Certificate2? Certificate => _certificate?.CopyPublicPart();

    /// <summary>The access key of the root user.</summary>
    public string AccessKey => _model.Root.AccessKey;

    /// <summary>The secret key of the root user.</summary>
    public string SecretKey => _model.Root.SecretKey;

    /// <summary>The region to sign requests for.</summary>
    public string Region => _model.S3.Region;

    /// <summary>A snapshot of the latest 100,000 requests, in the order of their responses.</summary>
    /// <remarks>A request is listed before its client gets the response. Health checks and the console's requests are omitted.</remarks>
    /// <exception cref="InvalidOperationException"><see cref="CairnServerOptions.RecordRequests"/> is false.</exception>
    public IReadOnlyList<RecordedRequest> Requests => Node.Requests?.ToArray()
        ?? throw new InvalidOperationException("This server does not record requests. Set RecordRequests to true when you start it.");

    private MemoryNode Node => _node ?? throw new ObjectDisposedException(nameof(CairnServer));

    /// <summary>Starts a server. When the task completes, the buckets and everything in the init file exist.</summary>
    /// <param name="configure">Changes the default settings.</param>
    /// <param name="cancellationToken">Cancels the start, which then leaves nothing running.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    /// <exception cref="InvalidDataException">The init file cannot be read or applied.</exception>
    /// <exception cref="IOException">A port is in use.</exception>
    public static Task<CairnServer> StartAsync(Action<CairnServerOptions>? configure = null, CancellationToken cancellationToken = default)
    {
        CairnServerOptions options = new();
        configure?.Invoke(options);
        return IsolatedScheduler.Run(() => OpenAsync(options, cancellationToken)).Unwrap();
    }

    /// <summary>Creates a handler for an <see cref="HttpClient"/> that sends requests to this server.</summary>
    /// <returns>A handler that uses no proxy. With TLS, it trusts only <see cref="Certificate"/>.</returns>
    public SocketsHttpHandler CreateHttpHandler()
    {
        ObjectDisposedException.ThrowIf(_node is null, this);
        return new() { UseProxy = false, SslOptions = { CertificateChainPolicy = _certificate?.CreateTrust() } };
    }

    /// <summary>Applies a fault to the authorized S3 requests that match it. If several faults match, the oldest one applies.</summary>
    /// <param name="fault">The fault and the requests that it affects.</param>
    /// <returns>An object that removes the fault when it is disposed.</returns>
    /// <exception cref="ArgumentException">The fault names an unknown operation, or its number of times is not positive.</exception>
    public IDisposable InjectFault(S3Fault fault) => Node.Faults.Add(fault);

    /// <summary>Empties <see cref="Requests"/>, for example after a test has uploaded its sample data.</summary>
    public void ClearRequests() => Node.Requests?.Clear();

    /// <summary>Discards all data, users, faults and recorded requests, and then applies the options again.</summary>
    /// <remarks>The addresses and the root credentials stay the same. Running requests get one second before they are aborted.</remarks>
    /// <param name="cancellationToken">Cancels the reset. A reset that is canceled or fails changes nothing.</param>
    /// <exception cref="InvalidDataException">The init file can no longer be applied.</exception>
    public Task ResetAsync(CancellationToken cancellationToken = default) => IsolatedScheduler.Run(async () =>
    {
        using AsyncLock.Holder held = await _gate.AcquireAsync(cancellationToken);
        MemoryNode previous = Node;
        _node = await MemoryNode.StartAsync(_model, Endpoint, cancellationToken);
        await previous.DisposeAsync();
    }).Unwrap();

    /// <summary>Aborts running requests, closes the ports and discards all data.</summary>
    public ValueTask DisposeAsync() => new(IsolatedScheduler.Run(CloseAsync).Unwrap());

    private static async Task<CairnServer> OpenAsync(CairnServerOptions options, CancellationToken cancellationToken)
    {
        MemoryNodeModel model = MemoryNodeModel.From(options);
        LoopbackCertificate? certificate = options.UseTls ? new() : null;
        using ReservedAddress api = Loopback.Reserve(nameof(options.Port), options.Port, certificate);
        using ReservedAddress? console = options.ConsolePort is { } port ? Loopback.Reserve(nameof(options.ConsolePort), port) : null;
        CairnServer server = new(
            model, certificate, Loopback.UriOf(api), console is null ? null : Loopback.UriOf(console));
        try
        {
            // The first start in a process mostly loads and compiles code, which two threads do faster than one.
            await Task.WhenAll(Task.Run(() => server.ListenAsync(api, console), cancellationToken), StartNodeAsync());
            server._started.SetResult();
            return server;
        }
        catch
        {
            server._started.SetResult();
            await server.CloseAsync();
            throw;
        }

        async Task StartNodeAsync() => server._node = await MemoryNode.StartAsync(model, server.Endpoint, cancellationToken);
    }

    private async Task ListenAsync(ReservedAddress api, ReservedAddress? console)
    {
        _listeners.Add(await Loopback.ListenAsync(api, context => HandleAsync(context, isForConsole: false), _model.Logs));
        if (console is not null)
        {
            _listeners.Add(await Loopback.ListenAsync(console, context => HandleAsync(context, isForConsole: true), _model.Logs));
        }
    }

    private async Task HandleAsync(HttpContext context, bool isForConsole)
    {
        await _started.Task;

        // A reset may close the node after it was read here. Its successor is already in place by then.
        while (_node is { } node)
        {
            if (await node.TryHandleAsync(context, isForConsole))
            {
                return;
            }
        }

        context.Abort();
    }

    private async Task CloseAsync()
    {
        using AsyncLock.Holder held = await _gate.AcquireAsync(CancellationToken.None);
        await using MemoryNode? node = _node;
        _node = null;
        foreach (HttpEndpoint listener in _listeners)
        {
            await listener.DisposeAsync();
        }

        _listeners.Clear();
        _certificate?.Dispose();
    }
}
