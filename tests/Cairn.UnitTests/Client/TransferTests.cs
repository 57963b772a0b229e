using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Cairn.Client.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.UnitTests.Client;

/// <summary>Checks which requests a transfer sends, against a server that only records them. Timeouts are not tested.</summary>
public sealed class TransferTests
{
    private readonly ConcurrentQueue<string> _requests = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0L, 0)]
    [InlineData(7L, 7)]
    [InlineData(9L, 8)]
    [InlineData(80_001L, 9)]
    public void Parts_have_the_preferred_size_unless_the_object_is_too_small_or_too_large(long sizeBytes, int partBytes) =>
        Assert.Equal(partBytes, Transfer.ComputePartBytes(sizeBytes, preferredBytes: 8));

    [Theory]
    [InlineData(0, "", "put:")]
    [InlineData(3, "abc", "put:abc")]
    [InlineData(5, "abc de", "create part1:abc part2:de complete")]
    public async Task Only_an_object_of_several_parts_uses_a_multipart_upload(int sizeBytes, string parts, string requests)
    {
        await SendAsync(sizeBytes, parts);

        Assert.Equal(requests, string.Join(' ', _requests));
    }

    [Theory]
    [InlineData(3, "bad", "put:bad")]
    [InlineData(3, "odd", "put:odd")]
    [InlineData(9, "abc bad def", "create part1:abc part2:bad abort")]
    public async Task A_wrong_ETag_fails_the_transfer(int sizeBytes, string parts, string requests)
    {
        await Assert.ThrowsAsync<InvalidDataException>(() => SendAsync(sizeBytes, parts));

        Assert.Equal(requests, string.Join(' ', _requests));
    }

    [Fact]
    public async Task An_ETag_of_another_form_is_accepted_on_request_but_a_wrong_digest_is_not()
    {
        await SendAsync(3, "odd", acceptsOtherETags: true);
        await SendAsync(6, "abc odd", acceptsOtherETags: true);
        await Assert.ThrowsAsync<InvalidDataException>(() => SendAsync(3, "bad", acceptsOtherETags: true));

        Assert.Equal("put:odd create part1:abc part2:odd complete put:bad", string.Join(' ', _requests));
    }

    [Theory]
    [InlineData(3, "", "")]
    [InlineData(2, "abc", "")]
    [InlineData(3, "abc d", "")]
    [InlineData(6, "abc de", "create part1:abc part2:de abort")]
    public async Task A_source_of_the_wrong_size_creates_no_object(int sizeBytes, string parts, string requests)
    {
        await Assert.ThrowsAsync<InvalidDataException>(() => SendAsync(sizeBytes, parts));

        Assert.Equal(requests, string.Join(' ', _requests));
    }

    /// <summary>Sends each word as a part.</summary>
    private async Task SendAsync(int sizeBytes, string words, bool acceptsOtherETags = false)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using WebApplication server = builder.Build();
        server.Run(new RequestDelegate(RespondAsync));
        await server.StartAsync(Token);

        using S3Client client = new(new S3ClientOptions { Endpoint = new Uri(server.Urls.Single()), AccessKey = "a", SecretKey = "s" });
        IAsyncEnumerable<ReadOnlyMemory<byte>> parts = words.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(word => new ReadOnlyMemory<byte>(Encoding.UTF8.GetBytes(word)))
            .ToAsyncEnumerable();
        Transfer transfer = new(client, "bucket", _ => Timeout.InfiniteTimeSpan) { AcceptsOtherETags = acceptsOtherETags };
        await transfer.SendAsync("key", [], sizeBytes, parts, Token);
    }

    /// <summary>Records the request. The body "bad" gets a wrong ETag, and "odd" gets one that is not an MD5 digest.</summary>
    private async Task RespondAsync(HttpContext context)
    {
        using StreamReader reader = new(context.Request.Body);
        string body = await reader.ReadToEndAsync(context.RequestAborted);
        IQueryCollection query = context.Request.Query;
        _requests.Enqueue(context.Request.Method switch
        {
            "PUT" => query.ContainsKey("partNumber") ? $"part{query["partNumber"]}:{body}" : $"put:{body}",
            "POST" => query.ContainsKey("uploads") ? "create" : "complete",
            _ => "abort",
        });
        context.Response.Headers.ETag = body == "odd"
            ? "\"opaque-1\""
            : $"\"{S3Client.ComputeETag(Encoding.UTF8.GetBytes(body == "bad" ? "other" : body))}\"";
        if (context.Request.Method == "POST")
        {
            await context.Response.WriteAsync("<Result><UploadId>1</UploadId></Result>", context.RequestAborted);
        }
    }
}
