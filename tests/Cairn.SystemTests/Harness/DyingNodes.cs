using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Cairn.SystemTests.Harness;

/// <summary>Servers that are ready, and close the connection instead of answering as soon as they have read a write.</summary>
internal sealed class DyingNodes : IDisposable
{
    private readonly ConcurrentQueue<string> _writes = [];
    private readonly List<TcpListener> _listeners = [];

    public DyingNodes(int count)
    {
        for (int node = 0; node < count; node++)
        {
            var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            _listeners.Add(listener);
            _ = AcceptAsync(listener);
        }
    }

    public IReadOnlyList<TestEndpoint> Endpoints =>
        [.. _listeners.Select(listener => new TestEndpoint(new Uri($"http://{listener.LocalEndpoint}"), "", ""))];

    /// <summary>The first lines of all writes that arrived, at whichever node.</summary>
    public IReadOnlyCollection<string> Writes => _writes;

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private async Task AcceptAsync(TcpListener listener)
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await listener.AcceptTcpClientAsync());
            }
        }
        catch (Exception ended) when (ended is SocketException or InvalidOperationException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(TcpClient connection)
    {
        using (connection)
        {
            using var reader = new StreamReader(connection.GetStream());
            while (await reader.ReadLineAsync() is { Length: > 0 } first)
            {
                int length = 0;
                while (await reader.ReadLineAsync() is { Length: > 0 } header)
                {
                    string[] pair = header.Split(':');
                    length = pair[0].Equals("Content-Length", StringComparison.OrdinalIgnoreCase)
                        ? int.Parse(pair[1], CultureInfo.InvariantCulture)
                        : length;
                }

                if (length > 0)
                {
                    await reader.ReadBlockAsync(new char[length]);
                }

                if (!first.StartsWith("GET ", StringComparison.Ordinal))
                {
                    _writes.Enqueue(first);
                    return;
                }

                await connection.GetStream().WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
            }
        }
    }
}
