using System.Net;
using System.Net.Sockets;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>Accepts connections at an address of its own, and connects each of them to a port of this machine.</summary>
internal abstract class TcpRelay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly int _port;
    private readonly Task _accepting;

    protected TcpRelay(int port)
    {
        _port = port;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public Uri Address => new($"http://{_listener.LocalEndpoint}");

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    /// <summary>Copies one direction of a connection. When it returns, both directions end.</summary>
    protected abstract Task CopyAsync(Stream from, Stream to, bool isRequest, CancellationToken stop);

    private static async Task EndQuietlyAsync(Task transfer)
    {
        try
        {
            await transfer;
        }
        catch (Exception failure) when (failure is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // One side has closed its connection, or its node has stopped. The other side sees its own connection close.
        }
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        await EndQuietlyAsync(LoopAsync());
        await Task.WhenAll(connections);

        async Task LoopAsync()
        {
            while (true)
            {
                connections.Add(EndQuietlyAsync(ServeAsync(await _listener.AcceptTcpClientAsync(_stop.Token))));
            }
        }
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using TcpClient client = accepted, server = new() { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, _port, _stop.Token);
        await Task.WhenAny(
            EndQuietlyAsync(CopyAsync(client.GetStream(), server.GetStream(), isRequest: true, _stop.Token)),
            EndQuietlyAsync(CopyAsync(server.GetStream(), client.GetStream(), isRequest: false, _stop.Token)));
    }
}
