using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.WebConsole;
using Cairn.Primitives.SigV4;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Rest;
using Cairn.TablesApi.Rpc.Contract;
using Cairn.Telemetry.Audit;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>Who gets at tables: keys, tokens, nobody, and users of the store.</summary>
public sealed class TableAccessTests(S3Server server)
{
    private const string Row = "{'table': 't', 'payload': {}}";
    private const string MayRead = """{"Effect":"Allow","Action":"admin:ReadTables"}""";

    [Fact]
    public async Task Only_health_and_tokens_need_no_key()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        foreach (Route route in RouteTable.Rows.Where(
            route => route.Path != "health" && !route.Path.StartsWith("auth/", StringComparison.Ordinal)))
        {
            string line = $"{route.Method} /api/v1/{Regex.Replace(route.Path, "[{}]", "")}";
            await node.ExpectAsync(401, line, null, ("X-Forwarded-For", "127.0.0.1"));
            await node.ExpectAsync(401, line, null, ("X-API-Key", "a.wrong.key"));
        }

        Assert.Equal(401, (int)(await node.ExpectAsync(401, "GET /iceberg/v1/config", null, ("X-API-Key", "")))["error"]!["code"]!);
        await node.ExpectAsync(200, $"GET /v1/tables?api_key={TestTables.ReadKey}", null, ("Accept", "*/*"));
        await node.ExpectAsync(200, "GET /v1/tables", null, Bearer(TestTables.ReadKey));
    }

    [Fact]
    public async Task Readers_do_not_write_and_writers_do_not_manage()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        await node.ExpectAsync(200, "POST /v1/data", Row, Bearer(TestTables.WriteKey));
        string[] writes =
            ["POST /v1/data", "PUT /v1/data", "DELETE /v1/data/t/a", "POST /v1/tables", "POST /iceberg/v1/namespaces/default/tables/t"];
        string[] changes =
        [
            "DELETE /v1/tables/t", "POST /v1/tables/t/schema", "PUT /v1/tables/t/config", "POST /v1/metadata/restore",
            "DELETE /iceberg/v1/namespaces/default/tables/t", "POST /iceberg/v1/tables/rename",
        ];
        foreach (string line in writes.Concat(changes))
        {
            await node.ExpectAsync(403, line, "{}", Bearer(changes.Contains(line) ? TestTables.WriteKey : TestTables.ReadKey));
        }

        await node.ExpectAsync(403, "POST /v1/query", "{'sql': 'DELETE FROM t WHERE true'}", Bearer(TestTables.ReadKey));
        await node.ExpectAsync(200, "GET /iceberg/v1/namespaces/default/tables/t", null, Bearer(TestTables.ReadKey));
    }

    [Fact]
    public async Task Tokens_rotate_and_end_on_all_nodes()
    {
        await using TestTables one = await TestTables.StartAsync(server);
        await using TestTables two = await TestTables.StartAsync(
            server, [.. TestTables.Keys, .. TestTables.OverS3(server.Address)], one.Bucket);
        await using TestTables rekeyed = await TestTables.StartAsync(server, [("CAIRN_TABLES_API_KEYS", "another-key")], one.Bucket);
        await one.ExpectAsync(401, "POST /v1/auth/token", "{'api_key': 'wrong', 'api_secret': 'wrong'}");
        JsonNode first = await one.CallAsync("POST /v1/auth/token", $"{{'api_key': '{TestTables.ReadKey}'}}");
        string token = (string)first["access_token"]!;
        Assert.Equal((3600, "Bearer"), ((int)first["expires_in"]!, (string?)first["token_type"]));
        await two.ExpectAsync(403, "POST /v1/data", Row, Bearer(token));
        await two.ExpectAsync(401, "GET /v1/tables", null, Bearer((string)first["refresh_token"]!));
        await two.ExpectAsync(401, "GET /v1/tables", null, Bearer(token[..(token.LastIndexOf('.') + 1)]));
        await rekeyed.ExpectAsync(401, "GET /v1/tables", null, Bearer(token));

        JsonNode second = await two.CallAsync("POST /v1/auth/refresh", $"{{'refresh_token': '{first["refresh_token"]}'}}");
        await one.ExpectAsync(401, "POST /v1/auth/refresh", $"{{'refresh_token': '{first["refresh_token"]}'}}");
        await two.ExpectAsync(200, "GET /v1/tables", null, Bearer((string)second["access_token"]!));
        await one.CallAsync("DELETE /v1/auth/token", $"{{'token': '{token}'}}");
        await two.ExpectAsync(401, "GET /v1/tables", null, Bearer((string)second["access_token"]!));
        await two.ExpectAsync(401, "POST /v1/auth/refresh", $"{{'refresh_token': '{second["refresh_token"]}'}}");

        const string Grant = "grant_type=client_credentials&client_id=spark&client_secret=";
        await one.ExpectAsync(401, "POST /iceberg/v1/oauth/tokens", Grant + "wrong");
        token = (string)(await one.CallAsync("POST /iceberg/v1/oauth/tokens", Grant + TestTables.ReadKey))["access_token"]!;
        await two.ExpectAsync(200, "GET /iceberg/v1/config", null, Bearer(token));
    }

    [Fact]
    public async Task Without_named_keys_the_derived_one_counts()
    {
        await using TestTables node = await TestTables.StartAsync(server, []);
        await node.ExpectAsync(401, "GET /v1/tables");
        await node.ExpectAsync(401, "GET /v1/tables", null, Bearer(new NodeSecret("another password").ApiKey));
        using StringWriter summary = new();
        node.Host.WriteSummary(summary, isSecretShown: true, credentialsFile: null);
        await node.ExpectAsync(200, "POST /v1/data", Row, Bearer(Regex.Match(summary.ToString(), "X-API-Key: (\\w+)").Groups[1].Value));
    }

    [Fact]
    public async Task Beside_a_store_a_configuration_without_keys_does_not_open_the_tables()
    {
        await using TestTables node = await TestTables.StartAsync(server, [("MINIODB_BUFFER_SIZE", "10000")]);
        JsonNode refusal = await node.ExpectAsync(401, "GET /v1/tables", null, ("Accept", "*/*"));
        Assert.Contains("auth_enabled: false", refusal.ToJsonString());
    }

    [Theory]
    [InlineData("Resource", "*", 200)]
    [InlineData("Resource", "arn:aws:s3:::cairn-tables/*", 200)]
    [InlineData("Resource", "arn:aws:s3:::cairn-tables/tables/one/*", 403)]
    [InlineData("Resource", "arn:aws:s3:::photos/*", 403)]
    [InlineData("NotResource", "arn:aws:s3:::cairn-tables/tables/one/*", 403)]
    public async Task A_resource_that_leaves_out_some_tables_does_not_open_them(string element, string resource, int status)
    {
        await using TestTables node = await TestTables.StartAsync(server);
        Uri address = await server.StartAsync(new(), change: parts => parts with { Tables = node.Host.Routes });
        using TestUser user = await TestUser.AddWithAsync(
            server, $$"""{"Effect":"Allow","Action":"admin:ReadTables","{{element}}":"{{resource}}"}""");
        Assert.Equal(status, (await new RawS3(address, user.Signer).GetAsync("/_iceberg/v1/namespaces")).Status);
    }

    [Fact]
    public async Task Another_account_cannot_create_the_bucket_of_the_tables()
    {
        string name = TestUser.NewName("reserved");
        Uri address = await server.StartAsync(new() { TablesBucket = name });
        using TestTenant tenant = await TestTenant.AddAsync(server);
        Assert.Equal("BucketAlreadyExists", (await new RawS3(address, tenant.Root.Signer).PutAsync($"/{name}", "")).Code);
        Assert.Equal(200, (await new RawS3(address, server.Signer).PutAsync($"/{name}", "")).Status);
    }

    [Fact]
    public async Task Open_tables_warn_and_refuse_web_pages()
    {
        await using TestTables node = await TestTables.StartAsync(server, [("MINIODB_SERVER_AUTH_ENABLED", "false")]);
        await node.ExpectAsync(200, "POST /v1/data", Row, ("Accept-Language", "*"), ("Sec-Fetch-Mode", "cors"));
        Assert.Contains("MINIODB_SERVER_API_KEYS", (await node.ExpectAsync(200, "GET /v1/status", null, ("Accept", "*/*"))).ToJsonString());
        foreach (var header in new[] { ("Origin", "http://page.test"), ("Sec-Fetch-Site", "cross-site"), ("Accept-Language", "en") })
        {
            await node.ExpectAsync(403, "POST /v1/data", Row, header);
            await node.ExpectAsync(403, "GET /v1/tables", null, header);
        }
    }

    [Fact]
    public async Task The_console_serves_tables_by_the_actions_of_a_session_and_audits_statements()
    {
        const string Root = "/cairn/admin/v1/tables/";
        await using TestTables node = await TestTables.StartAsync(server);
        string file = Path.GetTempFileName();
        await using (AuditLog audit = AuditLog.Open(new AuditOptions { File = file }, TimeProvider.System, NullLogger.Instance)!)
        {
            Uri console = await server.StartConsoleAsync(audit: audit, change: parts => parts with { Tables = node.Host.Routes });
            using TestUser reader = await TestUser.AddWithAsync(server, MayRead), other = await TestUser.AddAsync(server, "writeonly");
            using Browser nobody = new(console), root = await Browser.SignInAsync(console),
                reading = await Browser.SignInAsync(console, reader.AccessKey, reader.SecretKey),
                unrelated = await Browser.SignInAsync(console, other.AccessKey, other.SecretKey);
            foreach ((Browser browser, string path, string body, int status) in new[]
            {
                (root, "data", """{"table": "t", "payload": {"card": "4111"}}""", 200), (nobody, "data/query", "{}", 401),
                (unrelated, "data/query", "{}", 403), (reading, "data", "{}", 403), (root, "auth/token", "{}", 404),
                (reading, "data/query", """{"sql": "SELECT 1", "dry_run": true}""", 200),
                (reading, "data/query", """{"sql": "DELETE FROM t WHERE true"}""", 403),
            })
            {
                using HttpResponseMessage answer = await browser.SendAsync(HttpMethod.Post, Root + path, new StringContent(body));
                Assert.Equal((path, body, status), (path, body, (int)answer.StatusCode));
            }

            Assert.Equal(
                HttpStatusCode.Forbidden, await root.StatusOfAsync(HttpMethod.Get, Root + "tables", ("Origin", "http://page.test")));
            Assert.Equal(HttpStatusCode.OK, await reading.StatusOfAsync(HttpMethod.Get, Root + "tables"));
        }

        string records = await File.ReadAllTextAsync(file);
        File.Delete(file);
        Assert.Contains("DELETE FROM t WHERE true", records);
        Assert.Contains("WriteTables", records);
        Assert.DoesNotContain("card", records);
    }

    [Fact]
    public async Task Calls_by_REST_and_gRPC_are_audited_without_their_keys_and_rows()
    {
        string file = Path.GetTempFileName();
        await using (AuditLog audit = AuditLog.Open(new AuditOptions { File = file }, TimeProvider.System, NullLogger.Instance)!)
        {
            await using TestTables node = await TestTables.StartAsync(server);
            await server.StartConsoleAsync(audit: audit, change: parts => parts with { Tables = node.Host.Routes });
            await node.CallAsync("GET /v1/health");
            await node.CallAsync($"POST /v1/data?api_key={TestTables.AdminKey}", "{'table': 't', 'payload': {'card': 1}}");
            await node.ExpectAsync(403, "POST /v1/query", "{'sql': 'DELETE FROM t'}", Bearer(TestTables.ReadKey));
            await new AuthService.AuthServiceClient(node.Channel).GetTokenAsync(new() { ApiKey = TestTables.AdminKey });
            MinIODBService.MinIODBServiceClient client = new(node.Channel);
            await client.GetTableAsync(new() { TableName = "t" }, [new("x-api-key", TestTables.ReadKey)]);
            await Assert.ThrowsAsync<RpcException>(() => client.DeleteTableAsync(new() { TableName = "t" }).ResponseAsync);
            await node.Host.DrainAsync(TimeSpan.FromMinutes(1));
        }

        string[] lines = await File.ReadAllLinesAsync(file);
        File.Delete(file);
        Assert.Equal(
            [
                "DeleteTable 401 {} False", "GetTable 200 {'table_name':'t'} True", "GetToken 200 {} False",
                "QueryData 403 {'sql':'DELETE FROM t'} True", "WriteData 200 {'table':'t'} True",
            ],
            lines.Select(line => JsonNode.Parse(line)!).Select(record => $"{record["api"]!["name"]} {record["api"]!["statusCode"]} "
                + $"{record["api"]!["parameters"]!.ToJsonString().Replace('"', '\'')} {record["accessKey"] is not null}").Order());
        Assert.DoesNotMatch("card|key-of", string.Concat(lines));
    }

    [Theory]
    [InlineData("s3")]
    [InlineData("s3tables")]
    public async Task The_catalog_on_the_S3_port_takes_signatures_by_the_same_actions(string service)
    {
        await using TestTables node = await TestTables.StartAsync(server);
        Uri address = await server.StartAsync(new(), change: parts => parts with { Tables = node.Host.Routes });
        using TestUser reader = await TestUser.AddWithAsync(server, MayRead);
        using TestTenant tenant = await TestTenant.AddAsync(server);
        RawS3 raw = new(address, new SigV4Signer(S3Server.AccessKey, S3Server.SecretKey, "us-east-1", service));
        SigV4Signer ofReader = new(reader.AccessKey, reader.SecretKey, "us-east-1", service);
        RawRequest list = new("GET", "/_iceberg/v1/namespaces");
        RawRequest create = new RawRequest("POST", list.Path).WithText("""{"namespace": ["sales"]}""");
        Assert.Equal(403, (await raw.SendAsync(list with { IsSigned = false })).Status);
        Assert.Equal(403, (await raw.SendAsync(list with { Signer = new(reader.AccessKey, "wrong", "us-east-1", service) })).Status);
        Assert.Equal(403, (await raw.SendAsync(create with { Signer = ofReader })).Status);
        Assert.Equal(403, (await raw.SendAsync(list with { Signer = tenant.Root.Signer })).Status);
        Assert.Equal(403, (await raw.SendAsync(create with { PayloadHash = "UNSIGNED-PAYLOAD" })).Status);
        Assert.Equal(400, (await raw.SendAsync(create with { PayloadHash = new string('0', 64) })).Status);
        Assert.Equal(200, (await raw.SendAsync(create)).Status);
        Assert.Contains("sales", (await raw.SendAsync(list with { Signer = ofReader })).Text);
        Assert.Equal(501, (await server.Raw.SendAsync(list)).Status);
    }

    private static (string, string) Bearer(string token) => ("Authorization", "Bearer " + token);
}
