using System.Net;
using System.Net.Sockets;
using Cairn.Cluster.Sockets;
using Cairn.Primitives.Resources;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Cairn.Http.Hosting;

/// <summary>Kestrel on an address for clients: that of the S3 API, that of the console, or that for metrics.</summary>
/// <remarks>
/// Invariants: HTTP/1.1 by default, because with HTTP/2 all uploads of a client share the window of one connection. The limits on
/// what one connection may hold bound memory, since any number of clients may be slow at once.
/// </remarks>
public sealed class HttpEndpoint : IAsyncDisposable
{
    /// <summary>
    /// From the last connection that is made to its first request: the round trip of a client at some distance, and time
    /// for a busy node to see it.
    /// </summary>
    private static readonly TimeSpan LastRequestTime = TimeSpan.FromMilliseconds(200);

    private readonly IHost _host;
    private readonly IServer _server;
    private readonly List<Socket> _listening;

    private HttpEndpoint(IHost host, IServer server, List<Socket> listening)
    {
        _host = host;
        _server = server;
        _listening = listening;
    }

    /// <summary>Where clients reach it, with the port the system chose where none was given.</summary>
    public IReadOnlyCollection<string> Addresses =>
        [.. _server.Features.Get<IServerAddressesFeature>()?.Addresses ?? []];

    /// <summary>Begins to accept connections.</summary>
    public static async Task<HttpEndpoint> StartAsync(
        ReservedAddress reserved, RequestDelegate handler, ILoggerFactory logs, EndpointOptions? endpoint = null)
    {
        ArgumentNullException.ThrowIfNull(reserved);
        endpoint ??= new EndpointOptions();
        if (endpoint.OwnsProcess)
        {
            // Servers disagree on whether a bare line feed ends a line, so a proxy might see two requests where this server sees one.
            // Kestrel has only a switch for this, which affects every server in the process.
            AppContext.SetSwitch("Microsoft.AspNetCore.Server.Kestrel.DisableHttp1LineFeedTerminators", isEnabled: true);
        }

        // The host is built for its container alone, and never started: Kestrel finds its buffers, its TLS services and
        // its counters there, and falls back to poorer ones, or fails, without.
        List<Socket> listening = [];
        IHost host = new HostBuilder()
            .ConfigureWebHost(
                web => web.UseKestrelCore()
                    .UseKestrelHttpsConfiguration()
                    .UseSockets(options =>
                    {
                        options.CreateBoundListenSocket = address => Bind(listening, reserved, address);
                        options.MaxReadBufferSize = endpoint.ReadAheadBytes;
                    })
                    .ConfigureKestrel(options => Listen(options.ConfigureForS3(), reserved.Address, reserved.Https, endpoint.Prepare)),
                options => options.SuppressEnvironmentConfiguration = true)
            .ConfigureServices(services => services
                .AddSingleton(logs)
                .AddSingleton<IMemoryPoolFactory<byte>, ConnectionBuffersFactory>())
            .ConfigureServices(services => LimitConnections(services, endpoint.Connections))
            .Build();
        try
        {
            IServer server = host.Services.GetRequiredService<IServer>();
            await server.StartAsync(new RequestApplication(handler), CancellationToken.None);
            return new HttpEndpoint(host, server, listening);
        }
        catch
        {
            listening.ForEach(static socket => socket.Dispose());
            host.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Stops accepting, answers who had connected, and lets requests in flight finish; those that take longer are cut off.
    /// </summary>
    public async Task DrainAsync(TimeSpan limit)
    {
        _listening.ForEach(ListeningSocket.StopConnecting);
        await Task.Delay(LastRequestTime);
        using var deadline = new CancellationTokenSource(limit);
        await _server.StopAsync(deadline.Token);
    }

    public async ValueTask DisposeAsync()
    {
        // Disposing the host would stop the server too, but would block a thread meanwhile.
        await _server.StopAsync(new CancellationToken(canceled: true));
        _host.Dispose();
    }

    private static void LimitConnections(IServiceCollection services, ConnectionLimit? limit)
    {
        if (limit is null)
        {
            return;
        }

        services.RemoveAll<IConnectionListenerFactory>();
        services.AddSingleton<SocketTransportFactory>();
        services.AddSingleton<IConnectionListenerFactory>(
            provider => new LimitedTransport(provider.GetRequiredService<SocketTransportFactory>(), limit));
    }

    private static void Listen(
        KestrelServerOptions options, ListenAddress address, HttpsConnectionAdapterOptions? https, Action<ListenOptions>? prepare)
    {
        void Configure(ListenOptions listen)
        {
            listen.Protocols = HttpProtocols.Http1;
            prepare?.Invoke(listen);
            if (https is not null)
            {
                listen.Use(TlsRecordWriter.AttachAsync);
                listen.UseHttps(https);
            }
        }

        if (address.Host is { } host)
        {
            options.Listen(host, address.Port, Configure);
        }
        else
        {
            options.ListenAnyIP(address.Port, Configure);
        }
    }

    private static Socket Bind(List<Socket> listening, ReservedAddress reserved, EndPoint address)
    {
        Socket socket = reserved.SocketFor(address);
        listening.Add(socket);
        return socket;
    }
}
