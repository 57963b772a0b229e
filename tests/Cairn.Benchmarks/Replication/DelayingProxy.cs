using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Cairn.Benchmarks.Replication;

/// <summary>A TCP proxy on loopback that delays each direction by half a round trip, and a new connection by a whole one.</summary>
internal sealed class DelayingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly int _targetPort;
    private readonly TimeSpan _roundTrip;

    public DelayingProxy(int targetPort, TimeSpan roundTrip)
    {
        (_targetPort, _roundTrip) = (targetPort, roundTrip);
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Endpoint => $"http://{_listener.LocalEndpoint}";

    /// <summary>Nothing is forwarded until this task has completed.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    /// <summary>Stops accepting connections. An open connection ends when either side closes it.</summary>
    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task ForwardAsync(TcpClient accepted)
    {
        using TcpClient near = accepted, far = new() { NoDelay = true };
        near.NoDelay = true;
        await Task.Delay(_roundTrip);
        await far.ConnectAsync(IPAddress.Loopback, _targetPort);
        await Task.WhenAny(CopyAsync(near.GetStream(), far.GetStream()), CopyAsync(far.GetStream(), near.GetStream()));
    }

    private async Task CopyAsync(NetworkStream from, NetworkStream to)
    {
        var line = Channel.CreateUnbounded<(long ReadAt, byte[] Bytes)>();
        _ = ReadAsync();
        await foreach ((long readAt, byte[] bytes) in line.Reader.ReadAllAsync())
        {
            await Gate;

            // A timer can fire early, which would flatter the result.
            while ((_roundTrip / 2) - Stopwatch.GetElapsedTime(readAt) is { Ticks: > 0 } left)
            {
                await Task.Delay((int)Math.Ceiling(left.TotalMilliseconds));
            }

            await to.WriteAsync(bytes);
        }

        async Task ReadAsync()
        {
            byte[] buffer = new byte[16 << 10];
            try
            {
                while (await from.ReadAsync(buffer) is > 0 and int count)
                {
                    line.Writer.TryWrite((Stopwatch.GetTimestamp(), buffer[..count]));
                }
            }
            finally
            {
                line.Writer.Complete();
            }
        }
    }
}
