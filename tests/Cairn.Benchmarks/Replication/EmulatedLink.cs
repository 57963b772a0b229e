using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Cairn.Benchmarks.Replication;

/// <summary>TCP proxies on loopback that delay each direction by half a round trip, and a new connection by a whole one.</summary>
/// <remarks>All connections share one rate for each direction. No packet is lost, which flatters a single connection.</remarks>
internal sealed class EmulatedLink(TimeSpan roundTrip) : IDisposable
{
    /// <summary>How far a sender may be ahead of the link, like the buffer of a router.</summary>
    private static readonly TimeSpan Backlog = TimeSpan.FromMilliseconds(20);

    private readonly List<TcpListener> _listeners = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Lock _lock = new();
    private readonly TimeSpan[] _freeAt = new TimeSpan[2];
    private long _carried;

    public double BytesPerSecond { get; set; } = double.PositiveInfinity;

    /// <summary>While this is set, a connection is closed as soon as it carries anything.</summary>
    public bool IsCut { get; set; }

    /// <summary>Nothing is forwarded until this task has completed.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    /// <summary>The bytes sent in both directions.</summary>
    public long Carried => Interlocked.Read(ref _carried);

    /// <summary>Returns the address at which the other end of the link reaches a port of this end, which is 0 or 1.</summary>
    public string Expose(int end, int port)
    {
        TcpListener listener = new(IPAddress.Loopback, 0);
        _listeners.Add(listener);
        listener.Start();
        _ = AcceptAsync(listener, end, port);
        return $"{listener.LocalEndpoint}";
    }

    /// <summary>Stops accepting connections. An open connection ends when either side closes it.</summary>
    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private async Task AcceptAsync(TcpListener listener, int end, int port)
    {
        while (true)
        {
            _ = ForwardAsync(await listener.AcceptTcpClientAsync(), end, port);
        }
    }

    private async Task ForwardAsync(TcpClient accepted, int end, int port)
    {
        using TcpClient near = accepted, far = new() { NoDelay = true, ReceiveBufferSize = 128 << 10 };
        (near.NoDelay, near.ReceiveBufferSize) = (true, far.ReceiveBufferSize);
        await Task.Delay(roundTrip);
        await far.ConnectAsync(IPAddress.Loopback, port);
        await Task.WhenAny(CopyAsync(near.GetStream(), far.GetStream(), end), CopyAsync(far.GetStream(), near.GetStream(), 1 - end));
    }

    private async Task CopyAsync(NetworkStream from, NetworkStream to, int end)
    {
        var line = Channel.CreateUnbounded<(TimeSpan SentAt, byte[] Bytes)>();
        _ = ReadAsync();
        await foreach ((TimeSpan sentAt, byte[] bytes) in line.Reader.ReadAllAsync())
        {
            await Gate;
            await WaitUntilAsync(sentAt + (roundTrip / 2));
            await to.WriteAsync(bytes);
        }

        async Task ReadAsync()
        {
            byte[] buffer = new byte[64 << 10];
            try
            {
                while (await from.ReadAsync(buffer) is > 0 and int count && !IsCut)
                {
                    TimeSpan sentAt = Reserve(end, count);
                    line.Writer.TryWrite((sentAt, buffer[..count]));
                    await WaitUntilAsync(sentAt - Backlog);
                }
            }
            finally
            {
                line.Writer.Complete();
            }
        }
    }

    /// <returns>When the last of these bytes has left for that end.</returns>
    private TimeSpan Reserve(int end, int count)
    {
        lock (_lock)
        {
            _carried += count;
            TimeSpan now = _clock.Elapsed;
            return _freeAt[end] = (now > _freeAt[end] ? now : _freeAt[end]) + TimeSpan.FromSeconds(count / BytesPerSecond);
        }
    }

    private async ValueTask WaitUntilAsync(TimeSpan time)
    {
        // A timer can fire early, which would flatter the result.
        while (time - _clock.Elapsed is { Ticks: > 0 } left)
        {
            await Task.Delay((int)Math.Ceiling(left.TotalMilliseconds));
        }
    }
}
