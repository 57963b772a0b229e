using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.Resources;
using Cairn.TablesApi.Hosting;
using Cairn.TablesApi.Rest;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>The lines of docs/tables/api.md, through HTTP. What SQL and folds do is tested with the tables themselves.</summary>
public sealed class RestContractTests(S3Server server)
{
    private const string ThreeRows =
        "{'table': 't', 'records': [{'id': 'a', 'payload': {'n': 1}}, {'id': 'b', 'payload': {'n': 2}}, {'id': 'c', 'payload': {'n': 3}}]}";

    private static readonly (string, string) Key = ("X-API-Key", TestTables.AdminKey);

    [Fact]
    public async Task Rows_are_written_read_changed_and_deleted_under_both_prefixes()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        JsonNode written = await node.CallAsync(
            "POST /api/v1/data/write",
                "{'table': 't', 'data': {'id': 'a', 'timestamp': '2024-01-18T10:30:00Z', 'payload': {'n': 1, 's': 'ä'}}}");
        Assert.Equal((true, "a"), ((bool)written["success"]!, (string?)written["id"]));
        Assert.StartsWith("node-", (string?)written["node_id"]);
        await node.CallAsync("POST /v1/data", "{'table': 't', 'id': 'b', 'payload': {'n': 2}}");
        await node.CallAsync("POST /api/v1/data/write/batch", "{'table': 't', 'records': [{'id': 'c', 'payload': {'n': 3}}]}");
        await node.CallAsync("POST /v1/data/batch", "{'table': 't', 'records': [{'id': 'd', 'payload': {'n': 4}}]}");
        Assert.NotEmpty((string)(await node.CallAsync("POST /v1/data", "{'payload': {'n': 5}}"))["id"]!);
        JsonNode row = await node.CallAsync("GET /api/v1/data/t/a");
        Assert.Equal(("ä", 18), ((string?)row["s"], ((DateTimeOffset)row["timestamp"]!).Day));

        await node.CallAsync("PUT /api/v1/data/t/a", "{'payload': {'n': 10}, 'partial': true}");
        await node.CallAsync("PUT /v1/data", "{'table': 't', 'id': 'b', 'payload': {'n': 20}}");
        Assert.Equal(1, (int)(await node.CallAsync("DELETE /api/v1/data/t/c"))["deleted_count"]!);
        Assert.Equal(1, (int)(await node.CallAsync("DELETE /v1/data", "{'table': 't', 'ids': ['d', 'x']}"))["deleted_count"]!);
        await node.ExpectAsync(404, "GET /v1/data/t/c");
        Assert.Equal("[{'n':10,'s':'ä'},{'n':20,'s':null}]", await node.QueryAsync("SELECT n::int AS n, s FROM t ORDER BY id"));
        Assert.Equal(1, (int)(await node.CallAsync("GET /v1/tables/default"))["stats"]!["record_count"]!);
    }

    [Fact]
    public async Task Bad_requests_name_their_cause_and_write_nothing()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        (int Status, string Line, string? Body, string Cause)[] requests =
        [
            (400, "POST /v1/data", "{'payload': {", "not valid JSON at line 1"),
            (400, "POST /v1/data", "{'tabel': 't', 'payload': {}}", "$.tabel"),
            (400, "POST /v1/data", "{'table': 7, 'payload': {}}", "$.table"),
            (400, "POST /v1/data", "{'table': '\\ud800', 'payload': {}}", "table"),
            (400, "POST /v1/data", "null", "null"),
            (400, "POST /v1/data", "{'payload': [1]}", "payload"),
            (400, "POST /v1/data", "{'id': 1, 'payload': {}}", "id must be a JSON string"),
            (400, "POST /v1/data", "{'timestamp': 'yesterday', 'payload': {}}", "timestamp"),
            (400, "POST /v1/data", "{'table': '../x', 'payload': {}}", "name"),
            (400, "POST /v1/data/batch", "{'records': []}", "1 to 10000"),
            (400, "POST /v1/data/batch", "{'records': [null]}", "record 0"),
            (413, "POST /v1/auth/token", new string(' ', 20_000), "larger"),
            (400, "POST /v1/query", "{}", "sql"),
            (400, "POST /v1/query", "{'sql': 'SELECT 1', 'limit': 10001}", "limit"),
            (400, "POST /v1/query", "{'sql': 'SELECT 1', 'format': 'arrow'}", "parquet"),
            (400, "POST /v1/query", "{'sql': 'SELECT 1', 'format': 'csv', 'limit': 1}", "LIMIT"),
            (400, "POST /v1/tables", "{'table_name': 't', 'columns': [{'name': 'a'}]}", "type"),
            (400, "POST /v1/metadata/restore", "{'dryrun': true}", "dry_run"),
            (400, "POST /v1/metadata/restore", "{'from_latest': false}", "backup_file"),
            (400, "DELETE /v1/tables/t?cascade=maybe", null, "cascade"),
            (404, "GET /v1/tables/t", null, "t"),
            (404, "GET /v2/tables", null, "openapi"),
            (405, "GET /v1/query", null, "POST"),
        ];
        foreach ((int status, string line, string? body, string cause) in requests)
        {
            Assert.Contains(cause, (string?)(await node.ExpectAsync(status, line, body))["error"]);
        }

        Assert.Equal(0, (int)(await node.CallAsync("GET /v1/tables"))["total"]!);
    }

    [Fact]
    public async Task Large_bodies_give_their_memory_back()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        string padded = "{}" + new string(' ', 15 << 20);
        for (int time = 0; time < 10; time++)
        {
            await node.ExpectAsync(400, "POST /v1/data", padded);
        }
    }

    [Fact]
    public async Task A_batch_names_bad_records_and_a_producer_writes_it_once()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        const string Batch = "{'table': 't', 'records': [{'payload': 1}, {'id': 'a', 'payload': {}}, {'id': '\\u0000', 'payload': {}}]}";
        JsonNode answer = await node.CallAsync("POST /v1/data/batch", Batch);
        Assert.Equal((false, 1), ((bool)answer["success"]!, (int)answer["records_count"]!));
        Assert.Equal(["record 0", "record 2"], answer["errors"]!.AsArray().Select(error => ((string)error!).Split(':')[0]));
        Assert.Equal("""[null,"a",null]""", answer["ids"]!.ToJsonString());

        string unreadable = ThreeRows.Replace("{'n': 2}", "2");
        foreach ((int status, string body, string sequence) in new[]
            { (400, unreadable, "1"), (200, ThreeRows, "1"), (200, ThreeRows, "1"), (409, ThreeRows, "3"), (400, ThreeRows, "two") })
        {
            await node.ExpectAsync(status, "POST /v1/data/batch", body, Key, ("Cairn-Producer", "p"), ("Cairn-Sequence", sequence));
        }

        Assert.Equal(4, (int)(await node.CallAsync("GET /v1/tables/t"))["stats"]!["record_count"]!);
    }

    [Fact]
    public async Task Queries_give_pages_formats_estimates_and_the_place_of_a_mistake()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        await node.CallAsync("POST /v1/data/batch", ThreeRows);
        JsonNode page = await node.CallAsync(
            "POST /api/v1/data/query", "{'sql': 'SELECT id FROM t WHERE n > $1 ORDER BY id', 'params': [1], 'limit': 1}");
        Assert.Equal(("""[{"id":"b"}]""", true), ((string?)page["result_json"], (bool)page["has_more"]!));
        Assert.Equal("""[{"name":"id","type":"VARCHAR"}]""", page["columns"]!.ToJsonString());
        page = await node.CallAsync("POST /v1/query", $"{{'cursor': '{page["next_cursor"]}'}}");
        Assert.Equal(("""[{"id":"c"}]""", false), ((string?)page["result_json"], (bool)page["has_more"]!));

        const string Sql = "{'sql': 'SELECT id FROM t WHERE n = 1'}";
        using HttpResponseMessage csv = await node.SendAsync("POST /v1/query", Sql, Key, ("Accept", "text/html, text/csv;q=0.9"));
        using HttpResponseMessage lines = await node.SendAsync("POST /v1/query?format=jsonl", Sql, Key);
        using HttpResponseMessage parquet = await node.SendAsync("POST /v1/query?format=parquet", Sql, Key);
        Assert.Equal(["id", "a"], (await csv.Content.ReadAsStringAsync()).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal("{\"id\":\"a\"}\n", await lines.Content.ReadAsStringAsync());
        Assert.Equal("PAR1"u8.ToArray(), (await parquet.Content.ReadAsByteArrayAsync())[^4..]);
        await node.ExpectAsync(406, "POST /v1/query", Sql, Key, ("Accept", "application/vnd.apache.arrow.stream"));
        Assert.Equal(3, (int)(await node.CallAsync("POST /v1/query", "{'sql': 'SELECT * FROM t', 'dry_run': true}"))["rows"]!);
        Assert.Equal(14, (int)(await node.ExpectAsync(400, "POST /v1/query", "{'sql': 'SELECT 1 FROM FROM'}"))["position"]!);

        const string Aged = "{'sql': 'SELECT count(*) AS n FROM t', 'max_age_seconds': 3600}";
        await node.CallAsync("POST /v1/query", Aged);
        await node.CallAsync("POST /v1/data/batch", ThreeRows);
        Assert.Equal("""[{"n":3}]""", (string?)(await node.CallAsync("POST /v1/query", Aged))["result_json"]);
        Assert.Equal("[{'n':6}]", await node.QueryAsync("SELECT count(*) AS n FROM t"));

        string metrics = await node.Http.GetStringAsync($"{TablePorts.AddressOf(node.Host.Ports.Metrics)}/metrics");
        Assert.Contains("miniodb_query_duration_seconds_count{query_type=\"select\",table=\"t\"} 4\n", metrics);
        Assert.Contains("miniodb_cache_hits_total 1\n", metrics);
        Assert.Contains("miniodb_write_records_total{table=\"t\"} 6\n", metrics);
        Assert.Contains("miniodb_http_requests_total{method=\"POST\",endpoint=\"/query\",status_code=\"406\"} 1\n", metrics);
    }

    [Fact]
    public async Task A_statement_is_cancelled_through_another_node()
    {
        await using TestTables node = await TestTables.StartAsync(server, [.. TestTables.Keys, ("CAIRN_TABLES_QUERY_SECONDS", "90")]);
        await using TestTables other = await TestTables.StartAsync(server, bucket: node.Bucket);
        Task<JsonNode> endless = node.ExpectAsync(
            400, "POST /v1/query", "{'sql': 'SELECT sum(hash(range)) FROM range(100000000000000)', 'query_id': 'q'}");
        await other.ExpectAsync(404, "DELETE /v1/queries/q", null, ("X-API-Key", TestTables.ReadKey));
        while (!endless.IsCompleted)
        {
            (await other.SendAsync("DELETE /v1/queries/q", null, Key)).Dispose();
        }

        Assert.Contains("canceled", (string?)(await endless)["error"]);
    }

    [Fact]
    public async Task Tables_are_declared_changed_folded_backed_up_and_dropped()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        const string Table =
            "'table_name': 't', 'config': {'retention_days': 90, 'id_prefix': 'p'}, 'columns': [{'name': 'n', 'type': 'int'}]";
        await node.CallAsync("POST /api/v1/tables", $"{{{Table}}}");
        await node.ExpectAsync(409, "POST /v1/tables", $"{{{Table}}}");
        await node.CallAsync("POST /v1/tables", $"{{{Table}, 'if_not_exists': true}}");
        await node.CallAsync("POST /v1/data/batch", ThreeRows);
        await node.CallAsync("POST /v1/tables/t/fold");
        await node.CallAsync("POST /v1/tables/t/schema", "{'changes': [{'action': 'rename', 'column': 'n', 'new_name': 'm'}]}");
        await node.CallAsync("PUT /v1/tables/t/config", "{'retention_days': 30}");
        JsonNode table = (await node.CallAsync("GET /api/v1/tables/t"))["table_info"]!;
        Assert.Equal((30, "p"), ((int)table["config"]!["retention_days"]!, (string?)table["config"]!["id_prefix"]));
        Assert.Equal((3, 1), ((int)table["stats"]!["record_count"]!, (int)table["stats"]!["file_count"]!));
        Assert.Contains("""{"name":"m","type":"int"}""", table["columns"]!.ToJsonString());
        Assert.Equal(1, (int)(await node.CallAsync("GET /v1/tables?pattern=t*"))["total"]!);
        Assert.Equal(0, (int)(await node.CallAsync("GET /v1/tables?pattern=u*"))["total"]!);
        Assert.NotNull((await node.CallAsync("GET /iceberg/v1/namespaces/default/tables/t"))["metadata-location"]);

        string backup = (string)(await node.CallAsync("POST /api/v1/metadata/backup", "{'force': true}"))["backup_id"]!;
        Assert.Contains(backup, (await node.CallAsync("GET /api/v1/metadata/backups?days=1"))["backups"]!.ToJsonString());
        Assert.NotNull((await node.CallAsync("GET /v1/metadata/status"))["next_backup"]);
        JsonNode report = await node.CallAsync("POST /v1/metadata/restore", $"{{'backup_file': '{backup}', 'dry_run': true}}");
        Assert.Equal((1, 1), ((int)report["entries_total"]!, (int)report["entries_skipped"]!));
        Assert.Equal(3, (int)(await node.CallAsync("GET /api/v1/metrics"))["performance_metrics"]!["write_records_total"]!);
        Assert.Empty((await node.CallAsync("GET /api/v1/status"))["warnings"]!.AsArray());

        Assert.InRange((int)(await node.CallAsync("DELETE /api/v1/tables/t?cascade=true"))["files_deleted"]!, 1, 100);
        await node.ExpectAsync(404, "DELETE /v1/tables/t");
        await node.CallAsync("DELETE /v1/tables/t?if_exists=true");
    }

    [Fact]
    public async Task The_OpenAPI_document_has_every_route()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        JsonNode paths = JsonNode.Parse(await node.Http.GetStringAsync("/openapi/v1.json"))!["paths"]!;
        Assert.Distinct(RouteTable.Rows.Select(route => (string)paths[route.Label]![route.Method.ToLowerInvariant()]!["operationId"]!));
        JsonNode fields = paths["/data"]!["post"]!["requestBody"]!["content"]!["application/json"]!["schema"]!["properties"]!;
        Assert.Equal("object", (string?)fields["payload"]!["type"]);
        Assert.DoesNotContain("$ref", paths.ToJsonString());
    }

    [Fact]
    public async Task Health_names_a_scarce_resource_and_the_status_gives_the_remedy()
    {
        NodeResources resources = new();
        await using TestTables node = await TestTables.StartAsync(server, change: parts => parts with { Resources = resources });
        Assert.Null((await node.CallAsync("GET /api/v1/health"))["details"]!["connections"]);

        resources.Add(() => new ResourceShortage("connections", "Find the client.", IsExhausted: true));
        resources.Add(() => new ResourceShortage("descriptors", "Raise the limit.", IsExhausted: false));

        JsonNode details = (await node.CallAsync("GET /api/v1/health"))["details"]!;
        Assert.Equal(("exhausted", "low"), ((string?)details["connections"], (string?)details["descriptors"]));
        JsonArray warnings = (await node.CallAsync("GET /api/v1/status"))["warnings"]!.AsArray();
        Assert.Equal(["Find the client.", "Raise the limit."], warnings.Select(warning => (string?)warning));
    }

    [Fact]
    public async Task A_node_that_leaves_is_unhealthy_on_both_ports_and_still_writes()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        string onGrpcPort = $"GET {TablePorts.AddressOf(node.Host.Ports.Grpc)}/api/v1/health";
        await node.CallAsync("GET /api/v1/health");
        await node.CallAsync(onGrpcPort);
        node.Host.Leave();
        await node.ExpectAsync(503, "GET /api/v1/health");
        await node.ExpectAsync(503, onGrpcPort);
        using HttpResponseMessage answer = await node.SendAsync("POST /v1/data", "{'payload': {}}", Key);
        Assert.Equal((true, true), (answer.IsSuccessStatusCode, answer.Headers.ConnectionClose));
    }
}
