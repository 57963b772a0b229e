using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cairn.Http.Hosting;
using Cairn.TestSupport.Links;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Api.Http;

public sealed class TlsRecordWriterTests
{
    [Fact]
    public async Task Full_records_are_sent_in_batches_and_wait_for_a_slow_client()
    {
        Pipe socket = new();
        TlsRecordWriter writer = new(socket.Writer);
        byte[] records = new byte[32 << 10];
        for (int count = 1; count < 8; count++)
        {
            await writer.WriteAsync(records, TestContext.Current.CancellationToken);
            Assert.False(socket.Reader.TryRead(out _));
        }

        Task last = writer.WriteAsync(records, TestContext.Current.CancellationToken).AsTask();
        Assert.False(last.IsCompleted);
        Assert.True(socket.Reader.TryRead(out ReadResult batch));
        Assert.Equal(256 << 10, batch.Buffer.Length);
        socket.Reader.AdvanceTo(batch.Buffer.End);
        await last;
    }

    [Fact]
    public async Task A_short_record_such_as_an_alert_is_sent_without_a_flush()
    {
        Pipe socket = new();
        TlsRecordWriter writer = new(socket.Writer);
        await writer.WriteAsync(new byte[20_000], TestContext.Current.CancellationToken);
        await writer.WriteAsync(new byte[24], TestContext.Current.CancellationToken);
        Assert.True(socket.Reader.TryRead(out ReadResult sent));
        Assert.Equal(20_024, sent.Buffer.Length);
    }

    [Theory]
    [InlineData(HttpProtocols.Http1)]
    [InlineData(HttpProtocols.Http2)]
    public async Task The_client_receives_each_write_of_a_response_before_the_next_one(HttpProtocols protocol)
    {
        int[] sizes = [1, 16 << 10, 20_000, 32 << 10, 64 << 10, 256 << 10, 1_000_003, 32 << 10];
        byte[] content = new byte[sizes.Max()];
        new Random(1).NextBytes(content);
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        using SemaphoreSlim received = new(0);
        using TestCertificates authority = new();
        string folder = authority.Issue("node", "127.0.0.1");
        using X509Certificate2 certificate = X509Certificate2.CreateFromPemFile($"{folder}/node.crt", $"{folder}/node.key");
        using ReservedAddress address = ReservedAddress.Take("test", new(IPAddress.Loopback, 0), new() { ServerCertificate = certificate });
        await using HttpEndpoint endpoint = await HttpEndpoint.StartAsync(
            address, RespondAsync, NullLoggerFactory.Instance,
            new() { Prepare = listen => listen.Protocols = protocol, OwnsProcess = false });

        using SocketsHttpHandler handler = new() { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => certificate.Equals(shown);
        using HttpClient client = new(handler) { DefaultRequestVersion = HttpVersion.Version20 };
        await using Stream body = await client.GetStreamAsync(new Uri(endpoint.Addresses.Single()), limit.Token);
        foreach (int size in sizes)
        {
            byte[] piece = new byte[size];
            await body.ReadExactlyAsync(piece, limit.Token);
            Assert.Equal(content[..size], piece);
            received.Release();
        }

        async Task RespondAsync(HttpContext context)
        {
            context.Response.ContentLength = sizes.Sum();
            foreach (int size in sizes)
            {
                await context.Response.Body.WriteAsync(content.AsMemory(0, size), limit.Token);
                await received.WaitAsync(limit.Token);
            }
        }
    }
}
