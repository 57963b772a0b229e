using Cairn.Client.Admin;
using Cairn.Client.S3;
using Microsoft.AspNetCore.Http;
using Xunit;
using static Cairn.UnitTests.Client.ScriptedServer;

namespace Cairn.UnitTests.Client;

/// <summary>Which requests the clients repeat, and what they make of a request that had already succeeded.</summary>
public sealed class RetryTests
{
    private static readonly S3Upload Upload = new("b", "k", "1");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(200, "<?xml version=\"1.0\"?>\n  <Error><Code>InternalError</Code></Error>", true)]
    [InlineData(200, "  <?xml version=\"1.0\"?><Error><Code>SlowDown</Code></Error>", true)]
    [InlineData(200, "<?xml version=\"1.0\"?>   ", true)]
    [InlineData(200, "", true)]
    [InlineData(409, "<Error><Code>ConditionalRequestConflict</Code></Error>", true)]
    [InlineData(200, "<Error><Code>AccessDenied</Code></Error>", false)]
    public async Task Copies_and_completions_are_repeated_after_a_transient_error(int status, string body, bool isRepeated)
    {
        RequestDelegate success = Respond(200, " <?xml version=\"1.0\"?><Result/>");
        await using ScriptedServer server = await StartAsync(
            isRepeated ? [Respond(status, body), success, Respond(status, body), success] : [Respond(status, body)]);
        using S3Client client = new(server.Options);
        Exception? copy = await Record.ExceptionAsync(() => client.CopyObjectAsync(("b", "k"), ("b", "copy"), [], Token));
        Exception? completion = await Record.ExceptionAsync(() => client.CompleteUploadAsync(Upload, ["00"], Token));
        Assert.Equal((isRepeated, isRepeated, isRepeated ? 4 : 2), (copy is null, completion is null, server.Requests.Count));
    }

    [Fact]
    public async Task By_default_a_request_is_sent_once()
    {
        await using ScriptedServer server = await StartAsync(Refuse(503, "SlowDown"));
        using S3Client client = new(new() { Endpoint = server.Options.Endpoint, AccessKey = "a", SecretKey = "s" });
        await Assert.ThrowsAsync<S3Exception>(() => client.ListBucketsAsync(Token));
        Assert.Single(server.Requests);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_repeated_completion_succeeds_only_if_the_object_has_its_parts(bool hasParts)
    {
        string part = S3Client.ComputeETag("part"u8);
        string eTag = $"\"{S3Client.ComputeETag(hasParts ? Convert.FromHexString(part) : [])}-1\"";
        await using ScriptedServer server =
            await StartAsync(HangUpAsync, Refuse(404, "NoSuchUpload"), Respond(200, "", ("etag", eTag)));
        using S3Client client = new(server.Options);
        Exception? failure = await Record.ExceptionAsync(() => client.CompleteUploadAsync(Upload, [$"\"{part}\""], Token));
        Assert.Equal(hasParts ? null : "NoSuchUpload", failure is S3Exception refusal ? refusal.Code : failure?.Message);
    }

    [Theory]
    [InlineData(500, "InternalError", true)]
    [InlineData(503, "SlowDown", false)]
    public async Task A_failed_condition_says_whether_an_earlier_attempt_may_be_its_cause(int status, string code, bool may)
    {
        await using ScriptedServer server = await StartAsync(Refuse(status, code), Refuse(412, "PreconditionFailed"));
        using S3Client client = new(server.Options);
        S3Exception refusal = await Assert.ThrowsAsync<S3Exception>(
            () => client.PutObjectAsync("b", "k", new byte[1], [new("if-none-match", "*")], Token));
        Assert.Equal(("PreconditionFailed", may), (refusal.Code, refusal.MayHaveTakenEffect));
    }

    [Fact]
    public async Task A_deletion_that_finds_nothing_succeeds_only_if_it_is_a_repetition()
    {
        await using ScriptedServer server = await StartAsync(Refuse(502, "BadGateway"), Refuse(404, "NoSuchKey"));
        using S3Client client = new(server.Options);
        await client.DeleteIfMatchAsync("b", "k", "1", Token);
        await Assert.ThrowsAsync<S3Exception>(() => client.DeleteIfMatchAsync("b", "k", "1", Token));
    }

    [Fact]
    public async Task A_stream_is_sent_again_from_where_it_began()
    {
        using MemoryStream received = new();
        await using ScriptedServer server =
            await StartAsync(Refuse(503, "SlowDown"), call => call.Request.Body.CopyToAsync(received));
        using S3Client client = new(server.Options);
        await client.PutObjectAsync("b", "k", new MemoryStream([1, 2, 3]) { Position = 1 }, 2, Token);
        Assert.Equal([2, 3], received.ToArray());
    }

    [Theory]
    [InlineData("1", "bytes 2-3/4", "abcd")]
    [InlineData("2", "bytes 2-3/4", null)]
    [InlineData("1", "bytes 0-1/4", null)]
    public async Task A_download_continues_only_with_the_next_bytes_of_its_object(string eTag, string range, string? expected)
    {
        await using ScriptedServer server = await StartAsync(
            Respond(200, "ab", ("etag", "1"), ("content-length", "4")),
            Respond(206, "cd", ("etag", eTag), ("content-range", range)));
        using S3Client client = new(server.Options);
        using S3Object found = await client.GetPartAsync("b", "k", partNumber: 1, [], Token);
        using StreamReader content = new(found.Content);
        if (expected is null)
        {
            await Assert.ThrowsAsync<IOException>(() => content.ReadToEndAsync(Token));
        }
        else
        {
            Assert.Equal(expected, await content.ReadToEndAsync(Token));
        }

        Assert.Equal(["GET /b/k?partNumber=1", "GET /b/k"], server.Requests);
    }

    [Fact]
    public async Task Only_the_keys_that_failed_for_a_transient_reason_are_deleted_again()
    {
        string repeated = "";
        await using ScriptedServer server = await StartAsync(
            Respond(200, "<DeleteResult><Error><Key>busy</Key><Code>SlowDown</Code></Error>"
                + "<Error><Key>locked</Key><Code>AccessDenied</Code></Error></DeleteResult>"),
            async call =>
            {
                using StreamReader body = new(call.Request.Body);
                repeated = await body.ReadToEndAsync();
                await call.Response.WriteAsync("<DeleteResult/>");
            });
        using S3Client client = new(server.Options);
        Assert.Equal([new("locked", "AccessDenied")], await client.DeleteObjectsAsync("b", ["busy", "locked", "gone"], Token));
        Assert.EndsWith("</Quiet><Object><Key>busy</Key></Object></Delete>", repeated, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_admin_client_repeats_reads_but_no_changes()
    {
        await using ScriptedServer server = await StartAsync(Respond(429, ""));
        using AdminClient admin = new(server.Options);
        await Assert.ThrowsAsync<AdminException>(() => admin.RestartAsync(Token));
        await Assert.ThrowsAsync<AdminException>(() => admin.GetClusterAsync(Token));
        Assert.Equal(["POST", "GET", "GET", "GET"], server.Requests.Select(request => request.Split(' ')[0]));
    }
}
