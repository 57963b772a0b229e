using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Cairn.Cluster.Sockets;
using Cairn.Primitives.Resources;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Http.Hosting;

/// <summary>Gives each connection that Kestrel accepts a <see cref="ConnectionSlot"/>, which requests find among their features.</summary>
/// <remarks>
/// Purpose: connection middleware would be too late. Kestrel keeps accepting while the middleware waits for a thread, and a socket stays
/// open after the middleware has returned, until its client has read the last response.
/// </remarks>
internal sealed class LimitedTransport(IConnectionListenerFactory sockets, ConnectionLimit limit) : IConnectionListenerFactory
{
    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await sockets.BindAsync(endpoint, cancellationToken), limit);

    private sealed class Listener(IConnectionListener inner, ConnectionLimit limit) : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (await inner.AcceptAsync(cancellationToken) is { } connection)
            {
                Socket socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
                IPAddress? peer = (connection.RemoteEndPoint as IPEndPoint)?.Address;
                if (limit.TryAdmit(peer, connection.Abort, () => SocketProgress.Read(socket)) is { } slot)
                {
                    connection.Features.Set(slot);
                    return new Connection(connection, slot);
                }

                connection.Abort();
                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    private sealed class Connection(ConnectionContext inner, ConnectionSlot slot) : ConnectionContext
    {
        public override string ConnectionId { get => inner.ConnectionId; set => inner.ConnectionId = value; }

        public override IFeatureCollection Features => inner.Features;

        public override IDictionary<object, object?> Items { get => inner.Items; set => inner.Items = value; }

        public override IDuplexPipe Transport { get => inner.Transport; set => inner.Transport = value; }

        public override CancellationToken ConnectionClosed { get => inner.ConnectionClosed; set => inner.ConnectionClosed = value; }

        public override EndPoint? LocalEndPoint { get => inner.LocalEndPoint; set => inner.LocalEndPoint = value; }

        public override EndPoint? RemoteEndPoint { get => inner.RemoteEndPoint; set => inner.RemoteEndPoint = value; }

        public override void Abort(ConnectionAbortedException abortReason) => inner.Abort(abortReason);

        public override async ValueTask DisposeAsync()
        {
            using (slot)
            {
                await inner.DisposeAsync();
            }

            await base.DisposeAsync();
        }
    }
}
