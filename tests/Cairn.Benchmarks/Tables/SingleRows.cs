using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Cairn.Benchmarks.Tables;

/// <summary>Clients that write one row at a time, each on a connection of its own.</summary>
/// <remarks>One thread serves them all. They share the processors with the node, and a thread for each would take more of those.</remarks>
internal static class SingleRows
{
    public const string Empty = "GET / HTTP/1.1\r\nHost: node\r\n\r\n";

    private const string Body = """{"table":"single","payload":{"city":"Oslo","celsius":4.5,"sensor":"north-7","ok":true}}""";

    public static string Row { get; } =
        $"POST /v1/data HTTP/1.1\r\nHost: node\r\nX-API-Key: {TablesNode.Key}\r\nContent-Length: {Body.Length}\r\n\r\n{Body}";

    /// <returns>Requests answered a second.</returns>
    public static double Measure(int port, string message, int clients, TimeSpan duration)
    {
        byte[] request = Encoding.ASCII.GetBytes(message), answer = new byte[4096];
        List<Socket> waiting = [.. Enumerable.Range(0, clients).Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp))], ready = [];
        (long began, int count) = (Stopwatch.GetTimestamp(), 0);
        foreach (Socket socket in waiting)
        {
            socket.NoDelay = true;
            socket.Connect(IPAddress.Loopback, port);
            socket.Send(request);
        }

        for (; waiting.Count > 0; count += ready.Count)
        {
            ready.Clear();
            ready.AddRange(waiting);
            Socket.Select(ready, null, null, Timeout.InfiniteTimeSpan);
            foreach (Socket socket in ready)
            {
                // The node sends a short answer in one piece.
                ReadOnlySpan<byte> text = answer.AsSpan(0, socket.Receive(answer));
                if (!text.StartsWith("HTTP/1.1 200"u8) || !text.EndsWith(message == Empty ? "\r\n\r\n"u8 : "}"u8))
                {
                    throw new InvalidOperationException(Encoding.UTF8.GetString(text));
                }

                if (Stopwatch.GetElapsedTime(began) < duration)
                {
                    socket.Send(request);
                }
                else
                {
                    waiting.Remove(socket);
                    socket.Dispose();
                }
            }
        }

        return count / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }
}
