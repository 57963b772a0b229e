using System.Text;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Sessions;
using Cairn.MinioCiphers;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.FunctionalTests.Audit;

/// <summary>
/// Method: a server that writes its audit log to a file; requests of all outcomes, and then the lines of that file.
/// </summary>
public sealed class AuditLogTests(S3Server server) : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-audit-").FullName;
    private AuditLog _log = null!;
    private RawS3 _raw = null!;
    private string _bucket = null!;
    private int _sent;

    private string LogPath => Path.Combine(_folder, "audit");

    public async ValueTask InitializeAsync()
    {
        _bucket = await server.NewBucketAsync();
        _log = AuditLog.Open(
            new AuditOptions { File = LogPath }, TimeProvider.System, NullLogger.Instance)!;
        _raw = new RawS3(await server.StartAsync(new S3Options(), audit: _log), server.Signer);
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_request_is_told_with_who_what_from_where_and_how_it_ended()
    {
        RawResponse put = await SendAsync(new RawRequest("PUT", $"/{_bucket}/a/b%C3%BC")
        {
            Headers = [("User-Agent", "tester/1"), ("X-Forwarded-For", "10.1.2.3")],
        }.WithText("12345"));
        RawResponse got = await GetAsync($"/{_bucket}/a/b%C3%BC");
        Assert.Equal((200, "12345"), (got.Status, got.Text));

        JsonElement[] lines = await EndAsync();
        JsonElement api = lines[0].GetProperty("api");
        Assert.Equal(
            ("PutObject", _bucket, "a/b\u00FC", "OK", 200, 5, 0),
            (Text(api, "name"), Text(api, "bucket"), Text(api, "object"), Text(api, "status"),
                api.GetProperty("statusCode").GetInt32(), api.GetProperty("rx").GetInt32(), api.GetProperty("tx").GetInt32()));
        Assert.Equal(
            (put.Header("x-amz-request-id"), "127.0.0.1", "10.1.2.3", "tester/1", S3Server.AccessKey),
            (Text(lines[0], "requestID"), Text(lines[0], "remotehost"), Text(lines[0], "forwardedFor"),
                Text(lines[0], "userAgent"), Text(lines[0], "accessKey")));
        JsonElement decision = lines[0].GetProperty("decision");
        Assert.Equal((true, "Root"), (decision.GetProperty("allowed").GetBoolean(), Text(decision, "reason")));
        Assert.True(long.Parse(Text(api, "timeToResponseInNS")!, System.Globalization.CultureInfo.InvariantCulture) > 0);
        Assert.Equal(("GetObject", 5), (
            Text(lines[1].GetProperty("api"), "name"), lines[1].GetProperty("api").GetProperty("tx").GetInt32()));
    }

    [Fact]
    public async Task A_temporary_key_is_told_with_who_got_it()
    {
        RawResponse answer = await SendAsync(
            StsRequests.Form("Action=AssumeRole&RoleSessionName=job-1", S3Server.AccessKey, S3Server.SecretKey));
        JsonElement line = Assert.Single(await EndAsync());
        Assert.Equal(
            ("AssumeRole", answer.Find("AccessKeyId"), S3Server.AccessKey),
            (Text(line.GetProperty("api"), "name"), Text(line.GetProperty("api"), "issuedAccessKey"), Text(line, "accessKey")));
        Assert.DoesNotContain(answer.Find("SecretAccessKey")!, line.GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refused_and_failed_requests_are_there_with_their_codes()
    {
        await SendAsync(new RawRequest("GET", $"/{_bucket}/secret") { IsSigned = false });
        await SendAsync(new RawRequest("GET", $"/{_bucket}/secret")
        {
            Signer = new SigV4Signer("stranger", "unknown", "us-east-1"),
        });
        await SendAsync(new RawRequest("GET", $"/{_bucket}/secret")
        {
            Signer = new SigV4Signer(S3Server.AccessKey, "wrong", "us-east-1"),
        });
        await GetAsync($"/{_bucket}/none");
        await SendAsync(new RawRequest("GET", "/%zz") { IsSigned = false });
        JsonElement[] lines = await EndAsync();
        Assert.Equal(
            [
                ("GetObject", "AccessDenied", null),
                ("GetObject", "InvalidAccessKeyId", "stranger"),
                ("GetObject", "SignatureDoesNotMatch", S3Server.AccessKey),
                ("GetObject", "NoSuchKey", S3Server.AccessKey),
                (null, "InvalidURI", null),
            ],
            lines.Select(line => (
                Text(line.GetProperty("api"), "name"), Text(line.GetProperty("api"), "status"), Text(line, "accessKey"))));
        Assert.Equal("NothingAllows", Text(lines[0].GetProperty("decision"), "reason"));
        Assert.All(lines[1..3], line => Assert.False(line.TryGetProperty("decision", out _)));
        Assert.All(lines[..3], line => Assert.False(line.TryGetProperty("identity", out _)));
    }

    [Fact]
    public async Task No_secret_of_a_request_is_written()
    {
        const string secret = "c2VjcmV0LXNlY3JldC1zZWNyZXQtc2VjcmV0IQ==";
        string link = _raw.Presign(new RawRequest("GET", $"/{_bucket}/key"), TimeSpan.FromMinutes(1));
        string signature = link[(link.IndexOf("X-Amz-Signature=", StringComparison.Ordinal) + "X-Amz-Signature=".Length)..];
        await SendAsync(new RawRequest("GET", $"/{_bucket}/key") { Query = link, IsSigned = false });
        await SendAsync(new RawRequest("PUT", $"/{_bucket}/key")
        {
            Headers =
            [
                ("x-amz-server-side-encryption-customer-key", secret), ("x-amz-security-token", secret), ("Cookie", secret),
            ],
        });
        await SendAsync(new RawRequest("GET", $"/{_bucket}/key")
        {
            IsSigned = false,
            UnsignedHeaders = [("Authorization", $"AWS4-HMAC-SHA256 Credential={secret}, SignedHeaders=host, Signature={secret}")],
        });
        await SendAsync(new RawRequest("GET", $"/{_bucket}/key")
        {
            IsSigned = false,
            UnsignedHeaders = [("Authorization", $"Bearer {secret}")],
        });
        string text = await EndWithTextAsync();
        Assert.Equal(4, text.Count(c => c == '\n'));
        Assert.DoesNotContain(secret[..16], text, StringComparison.Ordinal);
        Assert.DoesNotContain(signature[..16], text, StringComparison.Ordinal);
        Assert.DoesNotContain("X-Amz", text, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Text_of_a_client_cannot_write_lines_of_its_own()
    {
        await PutAsync($"/{_bucket}/a%0A%7B%22version%22%3A%221%22%7D%0A%E2%80%AE%22b", "x");
        await SendAsync(new RawRequest("GET", $"/{_bucket}/{new string('k', 5_000)}")
        {
            UnsignedHeaders = [("User-Agent", new string('u', 9_000))],
        });
        string text = await EndWithTextAsync();
        Assert.Equal(2, text.Count(c => c == '\n'));
        Assert.DoesNotContain('\u202E', text);
        JsonElement[] lines = Parse(text);
        Assert.Equal("a\n{\"version\":\"1\"}\n\u202E\"b", Text(lines[0].GetProperty("api"), "object"));
        Assert.Equal(
            (1024, 1024), (Text(lines[1].GetProperty("api"), "object")!.Length, Text(lines[1], "userAgent")!.Length));
    }

    [Fact]
    public async Task Each_deleted_key_is_named()
    {
        string document = string.Concat(
            Enumerable.Range(0, 999).Select(number => $"<Object><Key>{new string('k', 900)}{number}</Key></Object>"));
        RawRequest request = new RawRequest("POST", $"/{_bucket}") { Query = "delete" }
            .WithText($"<Delete><Object><Key>a</Key><VersionId>nothing</VersionId></Object>{document}</Delete>");
        string md5 = Convert.ToBase64String(System.Security.Cryptography.MD5.HashData(request.Body));
        RawResponse response = await SendAsync(request with { Headers = [("Content-MD5", md5)] });
        Assert.Equal(200, response.Status);
        JsonElement api = Assert.Single(await EndAsync()).GetProperty("api");
        JsonElement[] objects = [.. api.GetProperty("objects").EnumerateArray()];
        Assert.Equal(("DeleteObjects", 1000), (Text(api, "name"), objects.Length));
        Assert.Equal(
            ("a", "nothing", true), (Text(objects[0], "objectName"), Text(objects[0], "versionId"), Text(objects[0], "error") is not null));
        Assert.False(objects[1].TryGetProperty("error", out _));
    }

    [Fact]
    public async Task A_client_that_went_away_is_there_with_what_it_got()
    {
        const int size = 40 << 20;
        await SendAsync(new RawRequest("PUT", $"/{_bucket}/large") { Body = new byte[size] });
        using (RawConnection connection = await _raw.ConnectAsync())
        {
            await connection.SendAsync(_raw.Encode(new RawRequest("GET", $"/{_bucket}/large"), out _));
            Assert.Equal(200, await connection.ReceiveHeadAsync());
        }

        await WaitForLinesAsync(2);
        JsonElement api = (await EndAsync())[1].GetProperty("api");
        Assert.Equal(("GetObject", "ClientDisconnected"), (Text(api, "name"), Text(api, "status")));
        Assert.InRange(api.GetProperty("tx").GetInt32(), 1, size - 1);
    }

    [Fact]
    public async Task Administration_is_recorded_with_its_operation()
    {
        await GetAsync(AdminPaths.Root + AdminPaths.Cluster);
        await SendAsync(new RawRequest("POST", AdminPaths.Root + "unheard-of") { IsSigned = false });
        await SendAsync(new RawRequest("POST", AdminPaths.Root + AdminPaths.LayoutPlan) { Query = "user=alice&secretKey=hidden" }
            .WithText("{\"drain\":[\"node9\"],\"secretKey\":\"hidden\"}"));
        JsonElement[] lines = await EndAsync();
        JsonElement known = lines[0].GetProperty("api");
        Assert.Equal(
            ("GetCluster", "GET", AdminPaths.Root + AdminPaths.Cluster, "OK"),
            (Text(known, "name"), Text(known, "method"), Text(known, "path"), Text(known, "status")));
        Assert.True(known.GetProperty("tx").GetInt32() > 100);
        JsonElement unknown = lines[1].GetProperty("api");
        Assert.Equal(
            (null, AdminPaths.Root + "unheard-of", "AccessDenied"),
            (Text(unknown, "name"), Text(unknown, "path"), Text(unknown, "status")));
        Assert.Equal(
            "{\"user\":\"alice\",\"drain\":[\"node9\"]}", lines[2].GetProperty("api").GetProperty("parameters").GetRawText());
    }

    [Fact]
    public async Task Making_a_user_is_recorded_without_the_secret_key()
    {
        string name = "audited-" + Guid.NewGuid().ToString("N")[..8];
        const string secret = "never-to-be-written";
        await SendAsync(new RawRequest("POST", AdminPaths.Root + AdminPaths.Users)
            .WithText($$"""{"name":"{{name}}","secretKey":"{{secret}}","policies":["readonly"]}"""));
        RawResponse added = await SendAsync(new RawRequest("PUT", "/minio/admin/v3/add-user")
        {
            Query = "accessKey=" + name,
            Signer = new SigV4Signer(S3Server.AccessKey, S3Server.SecretKey, ""),
            Body = SealedBody.Seal(Encoding.UTF8.GetBytes($$"""{"secretKey":"{{secret}}","status":"enabled"}"""), S3Server.SecretKey),
        });
        Assert.Equal(200, added.Status);
        string text = await EndWithTextAsync();
        Assert.DoesNotContain(secret, text, StringComparison.Ordinal);
        Assert.Equal(
            [$$"""{"name":"{{name}}","policies":["readonly"]}""", $$"""{"accessKey":"{{name}}","status":"enabled"}"""],
            Parse(text).Select(line => line.GetProperty("api").GetProperty("parameters").GetRawText()));
    }

    [Fact]
    public async Task Administration_with_a_string_that_is_no_text_is_refused_and_recorded()
    {
        const string path = AdminPaths.Root + AdminPaths.LayoutPlan;
        RawResponse ignored = await SendAsync(new RawRequest("POST", path).WithText("""{"drain":["node9"],"user":"\uD800"}"""));
        RawResponse nested = await SendAsync(new RawRequest("POST", path).WithText("""{"members":["a",{"\uDC00":1}]}"""));
        Assert.Equal((400, 400), (ignored.Status, nested.Status));
        Assert.Contains("surrogate", ignored.Text, StringComparison.Ordinal);
        Assert.All(await EndAsync(), line => Assert.Equal(
            ("InvalidRequest", "{}"),
            (Text(line.GetProperty("api"), "status"), line.GetProperty("api").GetProperty("parameters").GetRawText())));
    }

    [Fact]
    public async Task A_change_of_limits_is_recorded_with_its_values()
    {
        using TestTenant tenant = await TestTenant.AddAsync(server);
        string limits = $$"""{"account":"{{tenant.Id}}","requestsPerSecond":5,"bytesPerSecond":0,"storedBytes":0}""";
        Assert.Equal(204, (await SendAsync(new RawRequest("POST", "/cairn/admin/v1/limits").WithText(limits))).Status);
        Assert.Contains(limits, await EndWithTextAsync());
    }

    private static string? Text(JsonElement element, string name) =>
        element.TryGetProperty(name, out JsonElement value) ? value.GetString() : null;

    private static JsonElement[] Parse(string text) =>
        [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line))];

    private Task<RawResponse> GetAsync(string path) => SendAsync(new RawRequest("GET", path));

    private Task<RawResponse> PutAsync(string path, string body) => SendAsync(new RawRequest("PUT", path).WithText(body));

    /// <summary>Waits for the record too: it follows the answer, and the next request must not overtake it.</summary>
    private async Task<RawResponse> SendAsync(RawRequest request)
    {
        RawResponse response = await _raw.SendAsync(request);
        await WaitForLinesAsync(++_sent);
        return response;
    }

    private async Task WaitForLinesAsync(int lines)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while ((await File.ReadAllTextAsync(LogPath, Encoding.UTF8)).Count(c => c == '\n') < lines)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(5), limit.Token);
        }
    }

    private async Task<JsonElement[]> EndAsync() => Parse(await EndWithTextAsync());

    private async Task<string> EndWithTextAsync()
    {
        await _log.DisposeAsync();
        return await File.ReadAllTextAsync(LogPath, Encoding.UTF8);
    }
}
