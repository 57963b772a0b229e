using System.Net;
using System.Net.Sockets;
using Cairn.Cluster.Security;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Sockets;

/// <summary>Connects to other nodes over TCP.</summary>
public sealed class TcpTransport(ClusterSecurity security, TcpOptions options) : INodeTransport
{
    public async ValueTask<IFrameConnection> ConnectAsync(NodeAddress address, CancellationToken cancellationToken)
    {
        Socket? socket = null;
        try
        {
            // This fails if the process has run out of file descriptors. That is temporary, so it is handled like any
            // other connection failure.
            socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            NodeSockets.Configure(socket);
            IPAddress[] found = await ResolveAsync(address, cancellationToken);
            await socket.ConnectAsync(found, address.Port, cancellationToken);
            NetworkStream stream = new(socket, ownsSocket: true);
            SecuredStream secured = await security.ConnectAsync(stream, address, cancellationToken);
            return new StreamConnection(secured, address.ToString(), options.MaxQueuedBytes)
            {
                HasPlainShards = options.HasPlainShards,
            };
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            socket?.Dispose();
            throw new TransportException(TransportFault.Unreachable, $"{address} cannot be reached: {e.Message}", e);
        }
        catch
        {
            socket?.Dispose();
            throw;
        }
    }

    // Nothing is cached, so the next attempt finds a host that has a new address.
    private async ValueTask<IPAddress[]> ResolveAsync(NodeAddress address, CancellationToken cancellationToken)
    {
        string host = options.MovedHosts.Locate(address.Host);
        if (IPAddress.TryParse(host, out IPAddress? literal))
        {
            return [literal];
        }

        try
        {
            IPAddress[] found = await Dns.GetHostAddressesAsync(host, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            return found.Length > 0 ? found : throw new SocketException((int)SocketError.NoData);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            string reason = e is SocketException { SocketErrorCode: not SocketError.TryAgain } ? e.Message : "DNS does not respond in time";
            throw new TransportException(
                TransportFault.Unreachable,
                $"{address} cannot be reached: the name {host} cannot be resolved ({reason}). Check DNS or /etc/hosts. "
                + "This node keeps trying.",
                e);
        }
    }
}
