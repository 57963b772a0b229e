using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Cairn.SystemTests.Events;

namespace Cairn.SystemTests.Tables;

/// <summary>Stands before a mock broker, to add TLS and the responses that the mock cannot give.</summary>
internal sealed class KafkaProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly IPEndPoint _broker;
    private readonly SslServerAuthenticationOptions? _tls;
    private readonly Task _accepting;

    public KafkaProxy(MockKafka kafka, SslServerAuthenticationOptions? tls = null)
    {
        _broker = IPEndPoint.Parse(kafka.Address.Split(',')[0]);
        _tls = tls;
        _listener.Start();
        kafka.Advertise(((IPEndPoint)_listener.LocalEndpoint).Port);
        _accepting = AcceptAsync();
    }

    public string Address => $"{_listener.LocalEndpoint}";

    /// <summary>The API key and the body of each request.</summary>
    public ConcurrentQueue<(short Key, byte[] Body)> Requests { get; } = new();

    /// <summary>Receives the API key and the body of each response, and may change the body.</summary>
    public Action<short, byte[]>? Edit { get; set; }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ServeAsync(await _listener.AcceptSocketAsync(_stop.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        socket.NoDelay = true;
        await using NetworkStream plain = new(socket, ownsSocket: true);
        await using Stream client = _tls is null ? plain : new SslStream(plain);
        using TcpClient broker = new() { NoDelay = true };
        try
        {
            if (client is SslStream encrypted)
            {
                await encrypted.AuthenticateAsServerAsync(_tls!, _stop.Token);
            }

            await broker.ConnectAsync(_broker, _stop.Token);
            while (true)
            {
                byte[] request = await ForwardAsync(client, broker.GetStream(), _ => { });
                short key = BinaryPrimitives.ReadInt16BigEndian(request);
                Requests.Enqueue((key, request));
                await ForwardAsync(broker.GetStream(), client, response => Edit?.Invoke(key, response));
            }
        }
        catch (Exception failure) when (failure is IOException or AuthenticationException or OperationCanceledException)
        {
            // One side has closed the connection, or the test is over.
        }
    }

    private async Task<byte[]> ForwardAsync(Stream from, Stream to, Action<byte[]> edit)
    {
        byte[] size = new byte[sizeof(int)];
        await from.ReadExactlyAsync(size, _stop.Token);
        byte[] body = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
        await from.ReadExactlyAsync(body, _stop.Token);
        edit(body);
        await to.WriteAsync((byte[])[.. size, .. body], _stop.Token);
        return body;
    }
}
