using System.Diagnostics;
using System.IO.Pipelines;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Xunit;
using static Cairn.UnitTests.Client.ScriptedServer;

namespace Cairn.UnitTests.Client;

/// <summary>A request ends if its server makes no progress, and only then.</summary>
public sealed class StallTests
{
    /// <summary>For requests that are expected to stall, so a busy machine does not change the outcome.</summary>
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);

    /// <summary>For requests that must not stall. It is many times the pause between their steps.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Step = Long / 30;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_kind_of_request_to_a_silent_server_ends()
    {
        await using ScriptedServer server = await StartAsync(StaySilentAsync);
        using S3Client client = new(server.Options with { StallTimeout = Short });
        using AdminClient admin = new(server.Options with { StallTimeout = Short });
        Task[] requests =
        [
            client.ListBucketsAsync(Token),
            client.PutObjectAsync("b", "k", new byte[20 << 20], Token),
            client.PutObjectAsync("b", "k", new MemoryStream(new byte[10]), 10, Token),
            client.CopyObjectAsync(("b", "k"), ("b", "copy"), [], Token),
            client.ProbeAsync("/health/ready", Token),
            admin.GetClusterAsync(Token),
            admin.RestartAsync(Token),
        ];
        foreach (Task request in requests)
        {
            Assert.IsType<TimeoutException>(
                (await Assert.ThrowsAsync<HttpRequestException>(() => request)).GetBaseException());
        }
    }

    [Fact]
    public async Task A_stalled_request_is_repeated_and_a_stalled_download_resumes()
    {
        await using ScriptedServer server = await StartAsync(
            StaySilentAsync,
            async call =>
            {
                await Respond(200, "ab", ("etag", "1"), ("content-length", "4"))(call);
                await StaySilentAsync(call);
            },
            Respond(206, "cd", ("etag", "1"), ("content-range", "bytes 2-3/4")));
        using S3Client client = new(server.Options with { StallTimeout = Long });
        using S3Object found = await client.GetObjectAsync("b", "k", range: null, Token);
        using StreamReader content = new(found.Content);
        Assert.Equal("abcd", await content.ReadToEndAsync(Token));
    }

    [Fact]
    public async Task Slow_servers_slow_callers_and_queued_requests_do_not_time_out()
    {
        await using ScriptedServer server = await StartAsync(RespondSlowlyAsync);
        S3ClientOptions options = server.Options with { StallTimeout = Long, MaxAttempts = 1 };
        using S3Client client = new(options);
        using S3Client narrow = new(options with { MaxConnections = 1 });
        Pipe pipe = new();
        await Task.WhenAll(
            client.PutObjectAsync("b", "slow", new byte[5 << 20], Token),
            client.PutObjectAsync("b", "fast", pipe.Reader.AsStream(), 1, Token),
            ProduceLateAsync(),
            ConsumeLateAsync(),
            narrow.DeleteObjectAsync("b", "slow", Token),
            narrow.DeleteObjectAsync("b", "fast", Token));

        async Task ProduceLateAsync()
        {
            await Task.Delay(Long * 1.3, Token);
            await pipe.Writer.WriteAsync(new byte[1], Token);
            await pipe.Writer.CompleteAsync();
        }

        async Task ConsumeLateAsync()
        {
            using S3Object found = await client.GetObjectAsync("b", "fast", range: null, Token);
            await Task.Delay(Long * 1.3, Token);
            await found.Content.ReadExactlyAsync(new byte[1 << 20], Token);
        }
    }

    [Fact]
    public async Task Cancellation_is_not_reported_as_a_stall()
    {
        using CancellationTokenSource stop = new();
        await using ScriptedServer server = await StartAsync(async call =>
        {
            await stop.CancelAsync();
            await StaySilentAsync(call);
        });
        using S3Client client = new(server.Options);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.ListBucketsAsync(stop.Token));
        Assert.Single(server.Requests);
    }

    /// <summary>
    /// The key "slow" takes longer than the timeout, either to read the body or to send keep-alive whitespace.
    /// </summary>
    private static async Task RespondSlowlyAsync(HttpContext call)
    {
        call.Features.Get<IHttpMinRequestBodyDataRateFeature>()!.MinDataRate = null;
        byte[] buffer = new byte[128 << 10];
        long startedAt = Stopwatch.GetTimestamp();
        for (int step = 1; step <= 40 && call.Request.Path == "/b/slow"; step++)
        {
            // The steps follow a schedule, so that the delays of a busy machine do not add up while the buffers are drained.
            TimeSpan pause = (Step * step) - Stopwatch.GetElapsedTime(startedAt);
            await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero);
            if (call.Request.Method == "PUT")
            {
                await call.Request.Body.ReadExactlyAsync(buffer);
            }
            else
            {
                await call.Response.WriteAsync(" ");
            }
        }

        await call.Request.Body.CopyToAsync(Stream.Null);
        await call.Response.Body.WriteAsync(new byte[call.Request.Method == "GET" ? 1 << 20 : 0]);
    }
}
