using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Cairn.Http.Hosting;

/// <summary>An HTTP server that has no address, so that only code in this process can connect to it.</summary>
/// <remarks>
/// Each connection is a pair of unnamed sockets. Unlike pipes in memory, they close and abort exactly as a network connection does.
/// Concurrency: any number of connections.
/// </remarks>
public sealed class InProcessEndpoint : IAsyncDisposable
{
    // AF_UNIX and SOCK_STREAM | SOCK_CLOEXEC on Linux. Child processes must not inherit a connection.
    private const int UnixDomain = 1;
    private const int UninheritedStream = 1 | 0x80000;

    private readonly Channel<ConnectionContext> _connections = Channel.CreateUnbounded<ConnectionContext>();
    private readonly SocketConnectionContextFactory _sockets;
    private readonly KestrelServer _server;

    private InProcessEndpoint(ILoggerFactory logs)
    {
        Listener listener = new(_connections);
        KestrelServerOptions options = new KestrelServerOptions().ConfigureForS3();
        options.Listen(listener.EndPoint, listen => listen.Protocols = HttpProtocols.Http1);
        _sockets = new(new SocketConnectionFactoryOptions(), logs.CreateLogger<SocketConnectionContextFactory>());
        _server = new KestrelServer(Options.Create(options), listener, logs);
    }

    public static async Task<InProcessEndpoint> StartAsync(RequestDelegate handler, ILoggerFactory logs)
    {
        InProcessEndpoint endpoint = new(logs);
        await endpoint._server.StartAsync(new RequestApplication(handler), CancellationToken.None);
        return endpoint;
    }

    /// <summary>Opens a connection, which the caller disposes.</summary>
    /// <exception cref="IOException">The server has stopped, or the process has too many open files.</exception>
    public async ValueTask<Stream> ConnectAsync()
    {
        int[] pair = new int[2];
        if (CreateSocketPair(UnixDomain, UninheritedStream, 0, pair) != 0)
        {
            throw new IOException($"The node cannot connect to itself: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        NetworkStream client = new(new Socket(new SafeSocketHandle(pair[0], ownsHandle: true)), ownsSocket: true);
        ConnectionContext server = _sockets.Create(new Socket(new SafeSocketHandle(pair[1], ownsHandle: true)));
        if (_connections.Writer.TryWrite(server))
        {
            return client;
        }

        await client.DisposeAsync();
        await server.DisposeAsync();
        throw new IOException("The node is stopping.");
    }

    /// <summary>Aborts the requests that are still in flight.</summary>
    public async ValueTask DisposeAsync()
    {
        await _server.StopAsync(new CancellationToken(canceled: true));
        _server.Dispose();
        _sockets.Dispose();
    }

    [DllImport("libc", EntryPoint = "socketpair", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int CreateSocketPair(int domain, int type, int protocol, [Out] int[] pair);

    private sealed class Listener(Channel<ConnectionContext> connections) : IConnectionListenerFactory, IConnectionListener
    {
        /// <summary>Kestrel requires an address, but nothing is bound to it.</summary>
        public EndPoint EndPoint { get; } = new IPEndPoint(IPAddress.None, 0);

        public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken) => new(this);

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken) =>
            await connections.Reader.WaitToReadAsync(cancellationToken) ? await connections.Reader.ReadAsync(cancellationToken) : null;

        public ValueTask UnbindAsync(CancellationToken cancellationToken) => DisposeAsync();

        public ValueTask DisposeAsync()
        {
            connections.Writer.TryComplete();
            return ValueTask.CompletedTask;
        }
    }
}
