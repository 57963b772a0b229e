using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Sessions;
using Cairn.FunctionalTests.WebConsole;
using Cairn.Primitives.SigV4;
using Cairn.Tables.Storage;
using Cairn.TablesApi.Configuration;
using Cairn.Telemetry.Audit;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static Cairn.FunctionalTests.Tables.TablesWithTopic;

namespace Cairn.FunctionalTests.Tables;

/// <summary>Who may use the routes of Kafka sources, and where their secrets must not appear.</summary>
public sealed class SourceAccessTests(S3Server server)
{
    // These are the statuses of the requests in Routes.
    private const string Everything = "200 200 200 200 200 200";
    private const string Manages = "403 200 200 200 200 200";
    private const string Reads = "403 200 200 403 403 403";
    private const string Nothing = "403 403 403 403 403 403";
    private const string MustSignInToAdd = "401 200 200 200 200 200";

    private const string Targets = """{"Effect":"Allow","Action":"admin:SetBucketTarget"}""";
    private const string AllTables = """{"Effect":"Allow","Action":"s3tables:*","Resource":"*"}""";
    private const string SomeTables = "arn:aws:s3tables:::bucket/*/table/default/*";

    private static readonly (string, string) Open = ("MINIODB_SERVER_AUTH_ENABLED", "false");

    private static readonly (string Method, string Path)[] Routes =
    [
        ("PUT", "sources/shop"), ("GET", "sources"), ("GET", "sources/shop"), ("POST", "sources/shop/pause"),
        ("POST", "sources/shop/resume"), ("DELETE", "sources/shop"),
    ];

    [Theory]
    [InlineData($"{AllTables},{Targets}", Everything)]
    [InlineData(AllTables, Manages)]
    [InlineData("""{"Effect":"Allow","Action":"admin:*Tables"}""", Manages)]
    [InlineData("""{"Effect":"Allow","Action":"admin:*"},{"Effect":"Deny","Action":"admin:*Target"}""", Manages)]
    [InlineData($$"""{{Targets}},{"Effect":"Allow","Action":["admin:ReadTables","admin:WriteTables"]}""", Reads)]
    [InlineData($$"""{{Targets}},{"Effect":"Allow","Action":"s3tables:*","Resource":"{{SomeTables}}"}""", Nothing)]
    [InlineData(Targets, Nothing)]
    public async Task A_policy_has_the_same_effect_however_its_user_signs_in(string statements, string expected)
    {
        await using TablesWithTopic tables = await StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(server, statements);
        await ExpectOnBothPortsAsync(tables, user, expected);

        var session = await StsRequests.AssumeRoleAsync(
            server.Address, S3Server.AccessKey, S3Server.SecretKey, $$"""{"Statement":[{{statements}}]}""");
        (string, string) key = Key($"{session.AccessKeyId}:{session.SecretAccessKey}");
        Assert.Equal(expected, await TryAsync(tables, key, ("X-Amz-Security-Token", session.SessionToken)));
    }

    [Fact]
    public async Task Another_account_has_no_access()
    {
        await using TablesWithTopic tables = await StartAsync(server);
        using TestTenant tenant = await TestTenant.AddAsync(server);
        await ExpectOnBothPortsAsync(tables, tenant.Root, Nothing);
    }

    [Fact]
    public async Task The_S3_port_has_no_routes_of_sources()
    {
        await using TablesWithTopic tables = await StartAsync(server);
        foreach (string root in new[] { ConsoleRoot, "/_iceberg/v1/" })
        {
            RawRequest request = new RawRequest("PUT", root + "sources/shop").WithText(Body.Replace('\'', '"'));
            Assert.Equal(404, (await new RawS3(tables.S3, server.Signer).SendAsync(request)).Status);
        }
    }

    [Fact]
    public async Task API_keys_their_tokens_and_vended_credentials_cannot_name_a_broker()
    {
        await using TablesWithTopic tables = await StartAsync(server);
        await tables.Node.ExpectAsync(403, Put, Body);
        Assert.Empty(tables.Opened);
        JsonNode token = await tables.Node.CallAsync("POST /v1/auth/token", $"{{'api_key': '{TestTables.AdminKey}'}}");
        Assert.Equal(Manages, await TryAsync(tables, Key($"{token["access_token"]}")));
        Assert.Equal(Manages, await TryAsync(tables, Key(TestTables.AdminKey)));
        Assert.Equal(Reads, await TryAsync(tables, Key(TestTables.WriteKey)));
        Assert.Equal(Reads, await TryAsync(tables, Key(TestTables.ReadKey)));

        const string Load = "GET /iceberg/v1/namespaces/default/tables/orders";
        (string, string) delegation = ("X-Iceberg-Access-Delegation", "vended-credentials");
        JsonNode config = (await tables.Node.ExpectAsync(200, Load, null, Root, delegation))["config"]!;
        (string, string) key = Key($"{config["s3.access-key-id"]}:{config["s3.secret-access-key"]}");
        Assert.Equal(Nothing, await TryAsync(tables, key, ("X-Amz-Security-Token", $"{config["s3.session-token"]}")));

        await using TablesWithTopic derived = await StartAsync(server, []);
        Assert.Equal(Manages, await TryAsync(derived, Key(new NodeSecret(S3Server.SecretKey).ApiKey)));
    }

    [Theory]
    [InlineData(false, Manages)]
    [InlineData(true, MustSignInToAdd)]
    public async Task An_open_node_asks_for_credentials_to_name_a_broker(bool isSeparate, string withToken)
    {
        await using TablesWithTopic tables =
            await StartAsync(server, isSeparate ? [Open, .. TestTables.OverS3(server.Address)] : [Open]);
        JsonNode token = await tables.Node.ExpectAsync(200, "POST /v1/auth/token", "{}", Anonymous);
        Assert.Equal(withToken, await TryAsync(tables, Key($"{token["access_token"]}")));
        Assert.Equal(MustSignInToAdd, await TryAsync(tables, Anonymous));
        Assert.Equal(MustSignInToAdd, await TryAsync(tables, Key($"{S3Server.AccessKey}:wrong")));
    }

    [Fact]
    public async Task A_separate_node_accepts_its_store_credentials_only_for_naming_a_broker()
    {
        await using TablesWithTopic tables =
            await StartAsync(server, [.. TestTables.Keys, .. TestTables.OverS3(server.Address)]);
        Assert.Equal(MustSignInToAdd, await TryAsync(tables, Key(TestTables.AdminKey)));
        Assert.Equal("200 401 401 401 401 401", await TryAsync(tables, Root));
        string basic = Convert.ToBase64String(Encoding.UTF8.GetBytes(Root.Item2));
        await tables.Node.ExpectAsync(200, Put, Body, ("Authorization", $"Basic {basic}"));
        await tables.Node.ExpectAsync(200, Put, Body, ("Authorization", $"Bearer {Root.Item2}"));
        await tables.Node.ExpectAsync(401, $"{Put}?api_key={Uri.EscapeDataString(Root.Item2)}", Body, Anonymous);
        tables.Produce("{}");
        await tables.WaitForMetricAsync("rows_total", 1);
    }

    [Fact]
    public async Task No_secret_reaches_a_response_a_log_or_the_bucket()
    {
        const string Secret = "top-secret-of-kafka";
        const string Valid = $"{Fields}, 'sasl_password': '{Secret}', 'client_tls_key': '{Secret}'";
        using TextLog seen = new();
        string file = Path.GetTempFileName();
        await using (AuditLog audit = AuditLog.Open(new() { File = file }, TimeProvider.System, NullLogger.Instance)!)
        {
            await using TablesWithTopic tables =
                await StartAsync(server, audit: audit, change: parts => parts with { Logs = seen });
            using Browser browser = await Browser.SignInAsync(tables.Console);
            foreach ((int status, string body) in new[]
            {
                (200, $"{{{Valid}}}"), (400, $"{{{Valid}"), (400, $"{{'tls': tru, {Valid}}}"),
                (400, $"{{'sasl_password': {Secret}}}"), (400, $"{{'table': {{{Valid}}}}}"),
                (400, $"{{{Valid}, 'user': 'me:{Secret}'}}"),
                (400, $"{{{Valid}, 'brokers': 'me:{Secret}@kafka.test'}}"),
            })
            {
                seen.Add($"{await tables.AddAsync(status, body)} {await tables.Node.ExpectAsync(403, Put, body)}");
                using HttpResponseMessage response = await browser.SendAsync(
                    HttpMethod.Put, ConsoleRoot + "sources/shop", new StringContent(body.Replace('\'', '"')));
                Assert.Equal(status, (int)response.StatusCode);
                seen.Add(await response.Content.ReadAsStringAsync());
            }

            tables.Topic.IsDown = true;
            await tables.WaitForMetricAsync("failing", 1);
            seen.Add($"{await tables.AddAsync(503, $"{{{Valid}}}")} {await tables.ScrapeAsync(Root)}");
            seen.Add($"{await tables.Node.CallAsync("GET /v1/sources")}");
            seen.Add($"{await tables.Node.CallAsync("GET /v1/status")}");
            ITableStore bucket = tables.Node.Host.Store;
            foreach (ListedObject item in (await bucket.ListAsync("", "", default)).Objects)
            {
                seen.Add(Encoding.UTF8.GetString((await bucket.ReadAsync(item.Key, default))?.Content ?? []));
            }
        }

        string[] records = await File.ReadAllLinesAsync(file);
        File.Delete(file);
        const string Accepted = """{"table":"orders","topic":"sales","endpoint":"kafka.test:9092"}""";
        Assert.Equal(2, records.Count(record => record.Contains(Accepted, StringComparison.Ordinal)));
        Assert.All(seen.Concat(records), text => Assert.DoesNotContain(Secret, text));
    }

    private static (string, string) Key(string key) => ("X-API-Key", key);

    private static async Task ExpectOnBothPortsAsync(TablesWithTopic tables, TestUser user, string expected)
    {
        Assert.Equal(expected, await TryAsync(tables, Key($"{user.AccessKey}:{user.SecretKey}")));
        SigV4Signer signer = new(user.AccessKey, user.SecretKey, "us-east-1", "s3tables");
        RawS3 signed = new(tables.Node.Http.BaseAddress!, signer);
        Assert.Equal(expected, await TryAsync(tables, async (method, path, body) =>
            (await signed.SendAsync(new RawRequest(method, "/v1/" + path).WithText(body))).Status));

        using Browser browser = await Browser.SignInAsync(tables.Console, user.AccessKey, user.SecretKey);
        Assert.Equal(expected, await TryAsync(tables, async (method, path, body) =>
        {
            using HttpResponseMessage response =
                await browser.SendAsync(new HttpMethod(method), ConsoleRoot + path, new StringContent(body));
            return (int)response.StatusCode;
        }));
    }

    private static Task<string> TryAsync(TablesWithTopic tables, params (string, string)[] headers) =>
        TryAsync(tables, async (method, path, body) =>
        {
            using HttpResponseMessage response = await tables.Node.SendAsync($"{method} /v1/{path}", body, headers);
            return (int)response.StatusCode;
        });

    /// <summary>Adds the source as root, and returns the statuses that another caller gets from all routes.</summary>
    private static async Task<string> TryAsync(TablesWithTopic tables, Func<string, string, string, Task<int>> send)
    {
        await tables.AddAsync();
        List<int> statuses = [];
        foreach ((string method, string path) in Routes)
        {
            statuses.Add(await send(method, path, method == "PUT" ? Body.Replace('\'', '"') : ""));
        }

        return string.Join(' ', statuses);
    }

    private sealed class TextLog : ConcurrentBag<string>, ILoggerFactory, ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => Add($"{formatter(state, exception)} {exception}");

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
