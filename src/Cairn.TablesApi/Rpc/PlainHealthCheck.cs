using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Cairn.TablesApi.Calls;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Cairn.TablesApi.Rpc;

/// <summary>Answers a balancer's HTTP/1 check on the gRPC port, and hands every other connection on untouched.</summary>
/// <remarks>
/// Purpose: MinIODB's HAProxy file checks this port with plain HTTP, and Kestrel serves both versions on one port only with TLS.
/// The first byte decides: HTTP/2 begins with "PRI" and TLS with 0x16, a check with GET, HEAD or OPTIONS.
/// </remarks>
internal static class PlainHealthCheck
{
    private const int MaxRequestBytes = 8 << 10;

    /// <summary>Ends connections that are held open for nothing.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static async Task ServeAsync(ConnectionContext connection, NodeHealth health, ConnectionDelegate next)
    {
        try
        {
            if (await ReadRequestAsync(connection) is { } request)
            {
                await connection.Transport.Output.WriteAsync(await AnswerAsync(request.Split(' ', '?'), health));
                return;
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException)
        {
            // The client went away or stayed silent, or the node stops.
            return;
        }

        await next(connection);
    }

    /// <returns>The head of an HTTP/1 request; null if the connection speaks something else, of which nothing was consumed.</returns>
    private static async Task<string?> ReadRequestAsync(ConnectionContext connection)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default);
        limit.CancelAfter(Patience);
        PipeReader input = connection.Transport.Input;
        while (true)
        {
            ReadResult read = await input.ReadAsync(limit.Token);
            ReadOnlySequence<byte> bytes = read.Buffer;
            if (bytes.FirstSpan is not [(byte)'G' or (byte)'H' or (byte)'O', ..])
            {
                input.AdvanceTo(bytes.Start);
                return null;
            }

            string text = Encoding.ASCII.GetString(bytes.Slice(0, Math.Min(bytes.Length, MaxRequestBytes)));
            input.AdvanceTo(bytes.Start, bytes.End);
            if (read.IsCompleted || text.Length == MaxRequestBytes || text.Contains("\r\n\r\n", StringComparison.Ordinal))
            {
                return text;
            }
        }
    }

    private static async Task<byte[]> AnswerAsync(string[] words, NodeHealth health)
    {
        (string status, string body) = words is not [_, "/api/v1/health" or "/v1/health", ..]
            ? ("404 Not Found", """{"error":"This is the gRPC port. Only /api/v1/health is served over HTTP/1 here."}""")
            : await health.FindProblemAsync() is null ? ("200 OK", """{"status":"healthy"}""")
            : ("503 Service Unavailable", """{"status":"unhealthy"}""");
        return Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\nContent-Type: application/json\r\nContent-Length: {body.Length}\r\n"
            + $"Connection: close\r\n\r\n{(words[0] == "HEAD" ? "" : body)}");
    }
}
