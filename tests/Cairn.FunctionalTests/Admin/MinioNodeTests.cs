using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Hosting;
using Cairn.Http.Calls;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

/// <summary>Method: the requests that mc was recorded to send, and the fields of the answers that it reads.</summary>
public sealed class MinioNodeTests(S3Server server)
{
    private const string TraceQuery = "batch-expire=false&err=true&healing=false&internal=false&os=false&s3=true&threshold=0s";

    [Fact]
    public async Task Info_and_background_heal_describe_the_same_drives()
    {
        JsonNode info = JsonNode.Parse((await server.Raw.SendAsync(Request("GET", "info", "metrics=false"))).Body)!;
        JsonNode heal = JsonNode.Parse((await server.Raw.SendAsync(Request("POST", "background-heal/status", ""))).Body)!;
        JsonNode[] drives = [.. info["servers"]!.AsArray().SelectMany(node => node!["drives"]!.AsArray()).OfType<JsonNode>()];
        Assert.Equal(
            ("Erasure", drives.Length), ((string?)info["backend"]!["backendType"], (int)info["backend"]!["totalDrivesPerSet"]![0]!));
        Assert.Equal(
            drives.Select(drive => (string?)drive["uuid"]), heal["sets"]![0]!["disks"]!.AsArray().Select(drive => (string?)drive!["uuid"]));
    }

    [Theory]
    [InlineData("GET", "pools/list", "", "", 501, "'pools/list'. 'cairn admin layout'")]
    [InlineData("GET", "top/locks", "", "", 501, "'top/locks'")]
    [InlineData("GET", "trace", "s3=false&storage=true", "", 501, "--spans")]
    [InlineData("GET", "trace", "s3=true&threshold=soon", "", 400, "threshold")]
    [InlineData("POST", "service", "action=freeze&dry-run=false&type=2", "", 501, "'freeze'")]
    [InlineData("POST", "heal/media", "forceStop=true", "{}", 501, "--force-stop")]
    [InlineData("POST", "heal/media", "", """{"dryRun":true}""", 501, "--dry-run")]
    [InlineData("POST", "heal/media", "", """{"remove":true}""", 501, "--remove")]
    [InlineData("POST", "heal/media", "", """{"scanMode":"deep"}""", 400, "scanMode")]
    [InlineData("POST", "heal/media", "clientToken=other", "", 400, "token")]
    [InlineData("POST", "heal/no-such-bucket/dir", "", "{}", 404, "bucket")]
    public async Task What_is_lacking_is_refused_by_name(string method, string path, string query, string body, int status, string named)
    {
        RawResponse got = await server.Raw.SendAsync(Request(method, path, query).WithText(body));
        Assert.Equal(status, got.Status);
        Assert.Contains(named, (string?)JsonNode.Parse(got.Body)!["Message"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("true", 200, false)]
    [InlineData("perhaps", 400, false)]
    [InlineData("false", 200, true)]
    public async Task Only_a_restart_that_is_no_dry_run_restarts(string dryRun, int status, bool isRestarted)
    {
        ServingState serving = new();
        RawS3 node = new(await server.StartAsync(new S3Options(), serving), server.Signer);
        RawResponse got = await node.SendAsync(Request("POST", "service", $"action=restart&dry-run={dryRun}&type=2"));
        Assert.Equal((status, isRestarted), (got.Status, serving.RestartRequested.IsCompleted));
    }

    [Fact]
    public async Task The_trace_is_a_line_for_each_request_and_cannot_steer_a_terminal()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        Uri address = await server.StartAsync(new S3Options());
        RawS3 node = new(address, server.Signer);
        using System.Net.Sockets.TcpClient client = new(address.Host, address.Port);
        using StreamReader answer = new(client.GetStream());
        await answer.BaseStream.WriteAsync(node.Encode(Request("GET", "trace", TraceQuery), out _), limit.Token);
        string line = (await answer.ReadLineAsync(limit.Token))!;
        Assert.Equal("HTTP/1.1 200 OK", line);

        await node.GetAsync("/");
        await node.GetAsync("/no-such-bucket/a%1Bb");
        while (!line.Contains('{', StringComparison.Ordinal))
        {
            line = (await answer.ReadLineAsync(limit.Token))!;
        }

        JsonNode entry = JsonNode.Parse(line)!;
        Assert.Equal(
            (4, "s3.GetObject", "/no-such-bucket/a%1Bb", 404),
            ((int)entry["type"]!, (string?)entry["funcname"], (string?)entry["path"], (int)entry["http"]!["response"]!["statuscode"]!));
    }

    private static RawRequest Request(string method, string path, string query) =>
        new(method, "/minio/admin/v3/" + path) { Query = query, Signer = new SigV4Signer(S3Server.AccessKey, S3Server.SecretKey, "") };
}
