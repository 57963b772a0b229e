using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Cairn.Client.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.UnitTests.Client;

/// <summary>Checks which requests a transfer sends, to a server that records them and knows no checksums.</summary>
public sealed class TransferTests
{
    private readonly ConcurrentQueue<string> _requests = new();

    private readonly ConcurrentQueue<string> _warnings = new();
    private Func<Task> _onCreate = () => Task.CompletedTask;
    private bool _acceptsOtherETags;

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

    [Fact]
    public async Task An_upload_is_aborted_if_it_is_canceled_while_it_is_being_created()
    {
        using CancellationTokenSource stop = new();
        _onCreate = stop.CancelAsync;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => RunAsync(transfer => transfer.SendAsync("key", [], 5, Split("abc de"), stop.Token)));

        Assert.Equal("create abort", string.Join(' ', _requests));
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData("abcde", "refused put:abcde put:abcde")]
    [InlineData("abc de", "refused create part1:abc part2:de complete create part1:abc part2:de complete")]
    public async Task A_preferred_checksum_is_offered_once_and_a_required_one_fails(string parts, string requests)
    {
        await RunAsync(async transfer =>
        {
            await SendWith(Transfer.PreferredChecksumHeader);
            await SendWith(Transfer.PreferredChecksumHeader);
            await Assert.ThrowsAsync<S3Exception>(() => SendWith(S3Checksum.AlgorithmHeader));

            Task SendWith(string header) => transfer.SendAsync("key", [new(header, "SHA512")], 5, Split(parts), Token);
        });

        Assert.Equal($"{requests} refused", string.Join(' ', _requests));
        Assert.Contains("SHA512", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 16L << 30, 128 << 20)]
    [InlineData(null, 768L << 20, 128 << 20)]
    [InlineData(null, 192L << 20, 32 << 20)]
    [InlineData(null, 1L, 8 << 20)]
    [InlineData(1000L, 16L << 30, 8 << 20)]
    [InlineData(1_000_000_000_000L, 1L, 200_000_001)]
    [InlineData(long.MaxValue, 1L, 1 << 30)]
    public void The_parts_of_a_stream_depend_on_its_expected_size_or_on_the_memory(
        long? expected, long memory, int partBytes) =>
        Assert.Equal(partBytes, ParallelTransfer.ComputeStreamPartBytes(expected, memory));

    [Fact]
    public async Task A_stream_has_equal_parts_and_fails_when_it_needs_too_many()
    {
        using PartReader reader = new((buffer, _) => new ValueTask<int>(buffer.Length), partBytes: 3);
        List<(int Number, int Length)> parts = [];

        InvalidDataException failure = await Assert.ThrowsAsync<InvalidDataException>(async () =>
        {
            while (parts.Count <= Transfer.MaxParts)
            {
                await reader.UseNextAsync(AddAsync, Token);
            }
        });

        Assert.Equal(Enumerable.Range(1, Transfer.MaxParts).Select(number => (number, 3)), parts);
        Assert.Contains("--expected-size", failure.Message, StringComparison.Ordinal);

        Task AddAsync(int number, ReadOnlyMemory<byte> part)
        {
            parts.Add((number, part.Length));
            return Task.CompletedTask;
        }
    }

    /// <summary>Returns each word as a part.</summary>
    private static IAsyncEnumerable<ReadOnlyMemory<byte>> Split(string words) => words
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(word => new ReadOnlyMemory<byte>(Encoding.UTF8.GetBytes(word)))
        .ToAsyncEnumerable();

    private Task SendAsync(int sizeBytes, string words, bool acceptsOtherETags = false)
    {
        _acceptsOtherETags = acceptsOtherETags;
        return RunAsync(transfer => transfer.SendAsync("key", [], sizeBytes, Split(words), Token));
    }

    private async Task RunAsync(Func<Transfer, Task> send)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using WebApplication server = builder.Build();
        server.Run(new RequestDelegate(RespondAsync));
        await server.StartAsync(Token);

        using S3Client client = new(new S3ClientOptions { Endpoint = new Uri(server.Urls.Single()), AccessKey = "a", SecretKey = "s" });
        await send(new Transfer(client, "bucket") { AcceptsOtherETags = _acceptsOtherETags, Warn = _warnings.Enqueue });
    }

    /// <summary>Records the request. The body "bad" gets a wrong ETag, and "odd" gets one that is not an MD5 digest.</summary>
    private async Task RespondAsync(HttpContext context)
    {
        using StreamReader reader = new(context.Request.Body);
        string body = await reader.ReadToEndAsync(context.RequestAborted);
        if (context.Request.Headers.Keys.Any(name => name.Contains("checksum", StringComparison.Ordinal)))
        {
            _requests.Enqueue("refused");
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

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
        if (query.ContainsKey("uploads"))
        {
            await _onCreate();
        }

        if (context.Request.Method == "POST")
        {
            await context.Response.WriteAsync("<Result><UploadId>1</UploadId></Result>", context.RequestAborted);
        }
    }
}
