using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Cairn.Client.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Cairn.UnitTests.Client;

/// <summary>
/// An HTTP server that gives each request the next response of a script, and then repeats the last one.
/// </summary>
internal sealed class ScriptedServer : IAsyncDisposable
{
    private readonly WebApplication _server;
    private int _count;

    private ScriptedServer(RequestDelegate[] script, X509Certificate2? certificate)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration()
            .UseSockets(sockets => sockets.CreateBoundListenSocket = BindWithSmallBuffer)
            .UseUrls(certificate is null ? "http://127.0.0.1:0" : "https://127.0.0.1:0")
            .ConfigureKestrel(
                kestrel => kestrel.ConfigureHttpsDefaults(https => https.ServerCertificate = certificate));
        _server = builder.Build();
        _server.Run(call =>
        {
            Requests.Enqueue($"{call.Request.Method} {call.Request.Path}{call.Request.QueryString}");
            return script[Math.Min(Interlocked.Increment(ref _count), script.Length) - 1](call);
        });
    }

    /// <summary>The method, the path and the query of each request.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>Options with three attempts and no backoff.</summary>
    public S3ClientOptions Options => new()
    {
        Endpoint = new Uri(_server.Urls.Single()),
        AccessKey = "a",
        SecretKey = "s",
        MaxAttempts = 3,
        RetryDelay = TimeSpan.Zero,
    };

    public static Task<ScriptedServer> StartAsync(params RequestDelegate[] script) => StartAsync(script, null);

    public static async Task<ScriptedServer> StartAsync(RequestDelegate[] script, X509Certificate2? certificate)
    {
        ScriptedServer server = new(script, certificate);
        await server._server.StartAsync();
        return server;
    }

    public static RequestDelegate Respond(
        int status, string body, params (string Name, string Value)[] headers) => call =>
    {
        call.Response.StatusCode = status;
        call.Response.ContentLength = body.Length;
        foreach ((string name, string value) in headers)
        {
            call.Response.Headers[name] = value;
        }

        return call.Response.WriteAsync(body);
    };

    public static RequestDelegate Refuse(int status, string code, params (string Name, string Value)[] headers) =>
        Respond(status, $"<Error><Code>{code}</Code></Error>", headers);

    public static Task HangUpAsync(HttpContext call)
    {
        call.Abort();
        return Task.CompletedTask;
    }

    /// <remarks>
    /// The delay is finite so that a timer keeps the request reachable. Nothing else refers to a connection whose input buffer is
    /// full, so the garbage collector would close its socket, and the client would see a reset instead of silence.
    /// </remarks>
    public static Task StaySilentAsync(HttpContext call) => Task.Delay(TimeSpan.FromDays(1), call.RequestAborted);

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    /// <remarks>
    /// The kernel would otherwise enlarge the buffer to several MiB. A client cannot see a slow script read what has already
    /// arrived, so the length of the silence after an upload would depend on chance.
    /// </remarks>
    private static Socket BindWithSmallBuffer(EndPoint address)
    {
        Socket socket = SocketTransportOptions.CreateDefaultBoundListenSocket(address);
        socket.ReceiveBufferSize = 128 << 10;
        return socket;
    }
}
