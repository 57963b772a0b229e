using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Cairn.Http.Hosting;

/// <summary>An address for clients, bound before the node changes anything on its drives.</summary>
/// <remarks>
/// Purpose: a port that is taken must not leave new drives behind.
/// Invariant: nobody can connect before <see cref="HttpEndpoint"/> listens on it, which it does once the store serves.
/// </remarks>
public sealed class ReservedAddress : IDisposable
{
    private readonly Socket _socket;
    private bool _isGivenAway;

    private ReservedAddress(ListenAddress address, Socket socket)
    {
        Address = address;
        _socket = socket;
    }

    public ListenAddress Address { get; }

    /// <summary>The port, also where the system chose it.</summary>
    public int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    /// <summary>Null: plain HTTP.</summary>
    public HttpsConnectionAdapterOptions? Https { get; private init; }

    /// <summary>Takes an address.</summary>
    /// <param name="setting">What an operator has to change when it cannot be had.</param>
    /// <param name="address">Where to listen.</param>
    /// <param name="https">The certificate; null: plain HTTP.</param>
    /// <exception cref="IOException">Somebody else has the address, or this machine does not.</exception>
    public static ReservedAddress Take(string setting, ListenAddress address, HttpsConnectionAdapterOptions? https)
    {
        ArgumentNullException.ThrowIfNull(address);
        try
        {
            return new ReservedAddress(address, Bind(address)) { Https = https };
        }
        catch (SocketException failure)
        {
            throw new IOException(
                $"{setting}: {address} cannot be used ({failure.Message}); "
                + "stop the process that is using it, or choose another address",
                failure);
        }
    }

    /// <summary>The socket for an address that is to be listened on; the listener closes it.</summary>
    public Socket SocketFor(EndPoint address)
    {
        bool isReserved = address is IPEndPoint wanted && _socket.LocalEndPoint is IPEndPoint bound
            && wanted.Address.Equals(bound.Address) && (wanted.Port == 0 || wanted.Port == bound.Port);
        _isGivenAway |= isReserved;
        return isReserved ? _socket : SocketTransportOptions.CreateDefaultBoundListenSocket(address);
    }

    /// <summary>Gives up the address, unless it is listened on.</summary>
    public void Dispose()
    {
        if (!_isGivenAway)
        {
            _socket.Dispose();
        }
    }

    // As Kestrel does it: all interfaces are one socket for both families, where there are two.
    private static Socket Bind(ListenAddress address)
    {
        if (address.Host is { } host)
        {
            return SocketTransportOptions.CreateDefaultBoundListenSocket(new IPEndPoint(host, address.Port));
        }

        try
        {
            return SocketTransportOptions.CreateDefaultBoundListenSocket(new IPEndPoint(IPAddress.IPv6Any, address.Port));
        }
        catch (SocketException failure) when (failure.SocketErrorCode != SocketError.AddressAlreadyInUse)
        {
            return SocketTransportOptions.CreateDefaultBoundListenSocket(new IPEndPoint(IPAddress.Any, address.Port));
        }
    }
}
