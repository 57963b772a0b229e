using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Cairn.Benchmarks.Tables;

/// <summary>Clients that write one row at a time. Like those of cairn bench they cost little: a thread and a socket each.</summary>
internal static class SingleRows
{
    public const string Empty = "GET / HTTP/1.1\r\nHost: node\r\n\r\n";

    private const string Body = """{"table":"single","payload":{"city":"Oslo","celsius":4.5,"sensor":"north-7","ok":true}}""";

    public static string Row { get; } =
        $"POST /v1/data HTTP/1.1\r\nHost: node\r\nX-API-Key: {TablesNode.Key}\r\nContent-Length: {Body.Length}\r\n\r\n{Body}";

    /// <returns>Requests answered a second.</returns>
    public static double Measure(int port, string message, int clients, TimeSpan duration)
    {
        byte[] request = Encoding.ASCII.GetBytes(message);
        long began = Stopwatch.GetTimestamp();
        Task<int>[] running = [.. Enumerable.Range(0, clients).Select(_ => Task.Factory.StartNew(Write, TaskCreationOptions.LongRunning))];
        return running.Sum(client => client.Result) / Stopwatch.GetElapsedTime(began).TotalSeconds;

        int Write()
        {
            using Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            socket.Connect(IPAddress.Loopback, port);
            byte[] answer = new byte[4096];
            int rows = 0;
            for (; Stopwatch.GetElapsedTime(began) < duration; rows++)
            {
                socket.Send(request);
                // The node sends a short answer in one piece.
                ReadOnlySpan<byte> text = answer.AsSpan(0, socket.Receive(answer));
                if (!text.StartsWith("HTTP/1.1 200"u8) || !text.EndsWith(message == Empty ? "\r\n\r\n"u8 : "}"u8))
                {
                    throw new InvalidOperationException(Encoding.UTF8.GetString(text));
                }
            }

            return rows;
        }
    }
}
