using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>A second address of a store, at which the test can delay each request or act before it. It starts closed.</summary>
internal sealed class Relay : IAsyncDisposable
{
    private static readonly string[] Methods = ["GET", "HEAD", "PUT", "POST", "DELETE"];

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Uri _store;
    private readonly Task _accepting;
    private volatile TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Relay(Uri store)
    {
        _store = store;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public Uri Address => new($"http://{_listener.LocalEndpoint}");

    public Func<Task> BeforeWriteAsync { get; init; } = () => Task.CompletedTask;

    public void Open() => _opened.TrySetResult();

    /// <summary>Holds reads back until the relay opens. Writes fail instead, so that none arrives long after it was sent.</summary>
    public void Close() => _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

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
        await server.ConnectAsync(_store.Host, _store.Port, _stop.Token);
        await Task.WhenAny(
            EndQuietlyAsync(ForwardAsync(client.GetStream(), server.GetStream())),
            EndQuietlyAsync(server.GetStream().CopyToAsync(client.GetStream(), _stop.Token)));
    }

    /// <remarks>A client waits for each response, so a request always begins a read.</remarks>
    private async Task ForwardAsync(Stream client, Stream server)
    {
        byte[] buffer = new byte[32 << 10];
        while (await client.ReadAsync(buffer, _stop.Token) is > 0 and var count)
        {
            string start = Encoding.ASCII.GetString(buffer, 0, Math.Min(count, 8));
            string? method = Array.Find(Methods, name => start.StartsWith(name + " /", StringComparison.Ordinal));
            if (method is "GET" or "HEAD")
            {
                await _opened.Task.WaitAsync(_stop.Token);
            }
            else if (method is not null)
            {
                if (!_opened.Task.IsCompleted)
                {
                    return;
                }

                await BeforeWriteAsync();
            }

            await server.WriteAsync(buffer.AsMemory(0, count), _stop.Token);
        }
    }
}
