using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Cairn.Cluster.Security;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Resources;

namespace Cairn.Cluster.Sockets;

/// <summary>
/// Listens on the cluster port. A peer must authenticate as a node before its connection reaches the layers above.
/// </summary>
/// <remarks>
/// Invariants: each handshake holds a connection slot, and is limited in time and in size. A connection whose handshake
/// fails is closed and counted, and the failure is logged once per peer and period.
/// Concurrency: one loop accepts connections, and the handshakes run concurrently.
/// </remarks>
public sealed class TcpNodeListener : INodeListener
{
    // The maximum number of authenticated connections that wait to be accepted. Further ones wait until their handshake
    // timeout.
    private const int MaxReady = 64;

    private readonly Socket _socket;
    private readonly ClusterSecurity _security;
    private readonly RefusalLog _refusals;
    private readonly TcpOptions _options;
    private readonly Channel<IFrameConnection> _ready = Channel.CreateBounded<IFrameConnection>(MaxReady);
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _accepting;
    private int _isDisposed;

    private TcpNodeListener(Socket socket, ClusterSecurity security, RefusalLog refusals, TcpOptions options)
    {
        _socket = socket;
        _security = security;
        _refusals = refusals;
        _options = options;
        EndPoint = (IPEndPoint)socket.LocalEndPoint!;
        _accepting = Task.Run(AcceptSocketsAsync);
    }

    /// <summary>
    /// The address that the listener is bound to. If port 0 was requested, it has the port that the system chose.
    /// </summary>
    public IPEndPoint EndPoint { get; }

    /// <exception cref="SocketException">The port is in use, or this process may not bind it.</exception>
    public static TcpNodeListener Listen(
        IPEndPoint endPoint, ClusterSecurity security, RefusalLog refusals, TcpOptions options)
    {
        ArgumentNullException.ThrowIfNull(endPoint);
        ArgumentNullException.ThrowIfNull(options);
        Socket socket = new(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endPoint.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(endPoint);
            socket.Listen(options.Backlog);
            return new TcpNodeListener(socket, security, refusals, options);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public async ValueTask<IFrameConnection?> AcceptAsync(CancellationToken cancellationToken)
    {
        while (await _ready.Reader.WaitToReadAsync(cancellationToken))
        {
            if (_ready.Reader.TryRead(out IFrameConnection? connection))
            {
                return connection;
            }
        }

        return null;
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        await _closing.CancelAsync();
        _socket.Dispose();
        await _accepting;
        _ready.Writer.TryComplete();
        while (_ready.Reader.TryRead(out IFrameConnection? connection))
        {
            await connection.DisposeAsync();
        }
    }

    private async Task AcceptSocketsAsync()
    {
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                Begin(await _socket.AcceptAsync(_closing.Token));
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException e)
            {
                // There are too many open files, or a queued connection was reset. Later connections may still succeed.
                _refusals.Note("the operating system", TransportFault.Refused, "a connection could not be accepted: " + e.Message);
                await Task.Delay(TimeSpan.FromMilliseconds(50));
            }
        }
    }

    private void Begin(Socket socket)
    {
        IPAddress peer;
        try
        {
            peer = ((IPEndPoint)socket.RemoteEndPoint!).Address;
        }
        catch (SocketException)
        {
            // The peer closed the connection before it was accepted.
            socket.Dispose();
            return;
        }

        if (_options.Connections.TryAdmit(peer, socket.Dispose) is { } slot)
        {
            _ = Task.Run(() => ShakeHandsAsync(socket, peer, slot));
            return;
        }

        socket.Dispose();
        _refusals.Note(peer.ToString(), TransportFault.Refused, "this node is at its limit of connections");
    }

    private async Task ShakeHandsAsync(Socket socket, IPAddress peer, ConnectionSlot slot)
    {
        using CancellationTokenSource limit = new(_options.HandshakeTimeout, _options.Time);
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token, limit.Token);
        StreamConnection? connection = null;
        try
        {
            NodeSockets.Configure(socket);
            SecuredStream secured = await _security.AcceptAsync(new NetworkStream(socket, ownsSocket: true), timeout.Token);

            // Release the slot, so that an authenticated connection is never evicted for a new one. The budget of file
            // descriptors has a separate reserve for connections between nodes.
            slot.Dispose();
            connection = new StreamConnection(secured, peer.ToString(), _options.MaxQueuedBytes)
            {
                HasPlainShards = _options.HasPlainShards,
            };
            await _ready.Writer.WriteAsync(connection, timeout.Token);
            connection = null;
        }
        catch (TransportException e)
        {
            _refusals.Note(peer.ToString(), e.Fault, e.Message);
            socket.Dispose();
        }
        catch (OperationCanceledException)
        {
            _refusals.Note(peer.ToString(), TransportFault.Slow, "the peer did not complete the handshake in time");
            socket.Dispose();
        }
        catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException or ChannelClosedException)
        {
            _refusals.Note(peer.ToString(), TransportFault.Malformed, "the peer aborted the handshake: " + e.Message);
            socket.Dispose();
        }
        finally
        {
            if (connection is not null)
            {
                await connection.DisposeAsync();
            }

            slot.Dispose();
        }
    }
}
