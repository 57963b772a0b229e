using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Cluster.Transport;
using Cairn.Drives.Local;
using Cairn.FunctionalTests.Hosting;
using Cairn.Hosting;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Store;
using Cairn.Server.Composition;
using Cairn.Testing.Drives;
using Cairn.UnitTests.Objects.Rebalance;
using Xunit;
using static Cairn.FunctionalTests.Tables.TablesWithTopic;

namespace Cairn.FunctionalTests.Tables;

/// <summary>The REST routes and the monitoring of Kafka sources.</summary>
/// <remarks>Not checked: Kafka's client, and its validation of the connection settings.</remarks>
public sealed class SourceRouteTests(S3Server server)
{
    [Fact]
    public async Task A_source_is_added_paused_resumed_and_removed()
    {
        await using TablesWithTopic tables = await StartAsync(server);
        TestTables node = tables.Node;
        tables.Produce("""{"n": 1}""");
        Assert.True((bool)(await tables.AddAsync())["success"]!);
        await tables.WaitForMetricAsync("rows_total", 1);
        await node.CallAsync("POST /api/v1/sources/shop/pause");
        await tables.WaitForMetricAsync("paused", 1);
        tables.Produce("""{"n": 2}""");

        JsonObject source = (await node.CallAsync("GET /v1/sources/shop")).AsObject();
        Assert.Equal(1, (int)source["partitions"]![0]!["offset"]!);
        source.Remove("partitions");
        Assert.Equal(
            "{'name':'shop','table':'orders','rejected_table':'orders_rejected','topic':'sales',"
                + "'brokers':'kafka.test:9092','state':'paused','lag':1,'rows':1,'rejected':0,'misfits':0}",
            source.ToJsonString().Replace('"', '\''));
        Assert.Equal(1, (int)(await node.CallAsync("GET /v1/sources"))["sources"]![0]!["lag"]!);
        Assert.Equal(1, (int)(await node.CallAsync("GET /v1/status"))["sources"]![0]!["lag"]!);
        Assert.DoesNotContain("miniodb_source_lag{", await tables.ScrapeAsync(Anonymous));

        await node.CallAsync("POST /v1/sources/shop/resume");
        await tables.WaitForMetricAsync("rows_total", 2);
        await node.CallAsync("DELETE /v1/sources/shop");
        Assert.Equal("[{'n':1},{'n':2}]", await node.QueryAsync("SELECT n FROM orders ORDER BY n"));
        Assert.Empty((await node.CallAsync("GET /v1/sources"))["sources"]!.AsArray());
        Assert.DoesNotContain("sources", $"{await node.CallAsync("GET /v1/status")}");
    }

    [Fact]
    public async Task A_mapping_is_tried_out_stored_and_kept_when_only_the_connection_changes()
    {
        const string Mapping = "'format':'connect','key':['a','b'],'time':'at:ms','delete':'gone=1','metadata':true";
        await using TablesWithTopic tables = await StartAsync(server);
        tables.Produce("""{"a": 1, "b": 2, "at": 0}""");
        JsonNode trial = await tables.AddAsync(body: $"{{{Fields},{Mapping},'dry_run':true}}");
        Assert.Equal("""["1","2"]""", (string?)trial["preview"]!["rows"]![0]!["values"]![0]);
        Assert.Empty((await tables.Node.CallAsync("GET /v1/sources"))["sources"]!.AsArray());
        await tables.AddAsync(400, $"{{{Fields},'key':[null]}}");

        await tables.AddAsync(body: $"{{{Fields},{Mapping}}}");
        await tables.AddAsync();
        Assert.Equal($"{{{Mapping}}}", (await tables.Node.CallAsync("GET /v1/sources/shop"))["mapping"]!.ToJsonString().Replace('"', '\''));
        await tables.AddAsync(body: $"{{{Fields},'format':'json'}}");
        Assert.Null((await tables.Node.CallAsync("GET /v1/sources/shop"))["mapping"]);
    }

    [Fact]
    public async Task The_start_and_every_connection_setting_take_effect()
    {
        await using TablesWithTopic tables = await StartAsync(server);
        tables.Produce("""{"n": 1}""");
        await tables.AddAsync(body: $$"""
            {{{Fields}}, 'start': 'latest', 'sasl': true, 'sasl_username': 'u', 'sasl_password': 'p',
             'sasl_mechanism': 'sha512', 'tls': true, 'tls_skip_verify': false, 'cert_authority': 'a',
             'client_tls_cert': 'c', 'client_tls_key': 'k'}
            """);
        tables.Produce("""{"n": 2}""");
        await tables.WaitForMetricAsync("rows_total", 1);
        Assert.Equal("[{'n':2}]", await tables.Node.QueryAsync("SELECT n FROM orders"));
        string[] expected =
        [
            "BROKERS=kafka.test:9092", "SASL=on", "SASL_USERNAME=u", "SASL_PASSWORD=p", "SASL_MECHANISM=sha512",
            "TLS=on", "TLS_SKIP_VERIFY=off", "CERT_AUTHORITY=a", "CLIENT_TLS_CERT=c", "CLIENT_TLS_KEY=k",
        ];
        Assert.All(tables.Opened, address =>
            Assert.Equal(expected.Order(), address.Settings.Select(pair => $"{pair.Key}={pair.Value}").Order()));
    }

    [Fact]
    public async Task Bad_requests_name_the_mistake_and_create_nothing()
    {
        await using TablesWithTopic tables = await StartAsync(server);
        foreach ((string body, string cause) in new[]
        {
            ("", "field topic"), ("null", "null"), ("[]", "must be an object"), ("{", "not valid JSON"),
            ($"{{{Fields}, 'table': ''}}", "field table"), ($"{{{Fields}, 'brokers': null}}", "field brokers"),
            ($"{{{Fields}, 'brokers': ['a']}}", "$.brokers"), ($"{{{Fields}, 'tls': 'on'}}", "$.tls"),
            ($"{{{Fields}, 'password': 'p'}}", "sasl_password"), ($"{{{Fields}, 'start': 'soon'}}", "earliest"),
            ($"{{{Fields}, 'table': '../t'}}", "name"), ($"{{{Fields}, 'topic': '\\ud800'}}", "$.topic"),
        })
        {
            Assert.Contains(cause, (string?)(await tables.AddAsync(400, body))["error"]);
        }

        foreach (string name in new[] { "..%2Fcatalog", "a%22b", "a%0A", new string('a', 300), "shop?start=latest" })
        {
            await tables.Node.ExpectAsync(400, $"PUT /v1/sources/{name}", Body, Root);
        }

        await tables.Node.ExpectAsync(404, "GET /v1/sources/shop");
        await tables.Node.ExpectAsync(404, "POST /v1/sources/shop/pause");
        await tables.Node.ExpectAsync(404, "POST /v1/sources/shop/resume");
        await tables.Node.ExpectAsync(404, "DELETE /v1/sources/shop");
        Assert.Empty((await tables.Node.CallAsync("GET /v1/tables"))["tables"]!.AsArray());
        await tables.AddAsync();
        await tables.Node.ExpectAsync(400, "POST /v1/sources/shop/resume", "{'start': 'soon'}");
    }

    [Fact]
    public async Task A_stopped_source_appears_in_the_status_the_verdict_and_the_anonymous_metrics()
    {
        await using TablesWithTopic tables = await StartAsync(server);
        using AdminClient admin = new(
            new() { Endpoint = tables.S3, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey });
        tables.Produce("not JSON");
        await tables.AddAsync();
        await tables.Node.ExpectAsync(200, "PUT /v1/sources/shop2", $"{{{Fields}, 'table': 'copy'}}", Root);
        await tables.WaitForMetricAsync("rejected_total", 1);
        await tables.WaitForMetricAsync("lag", 0);
        Assert.Null(await tables.Node.Host.Routes.FindProblemAsync());

        await tables.Node.CallAsync("DELETE /v1/tables/orders");
        await tables.WaitForMetricAsync("stopped", 1);
        JsonNode source = (await tables.Node.CallAsync("GET /v1/status"))["sources"]![0]!;
        Assert.Equal("stopped", (string?)source["state"]);
        Assert.Contains("table", (string?)source["error"]);
        Assert.Contains((await admin.GetVerdictAsync(default)).Advice, advice => advice.Code == "tablesFailing");
        string metrics = await tables.ScrapeAsync(Anonymous);
        Assert.DoesNotMatch("shop|orders", metrics);
        Assert.Equal(
            ["miniodb_source_stopped{source=\"_other\"} 1"],
            metrics.Split('\n').Where(line => line.StartsWith("miniodb_source_stopped", StringComparison.Ordinal)));
        await tables.Node.CallAsync("GET /v1/health");
    }

    [Fact]
    public async Task An_unreachable_broker_appears_in_the_status_and_the_metrics()
    {
        await using TablesWithTopic tables = await StartAsync(server);
        await tables.AddAsync();
        tables.Topic.IsDown = true;
        await tables.WaitForMetricAsync("failing", 1);
        JsonNode source = (await tables.Node.CallAsync("GET /v1/status"))["sources"]![0]!;
        Assert.Equal("failing", (string?)source["state"]);
        Assert.NotNull(source["error"]);
        Assert.Contains("Kafka source", await tables.Node.Host.Routes.FindProblemAsync());
        Assert.Matches("miniodb_source_errors_total.source=._other.. [1-9]", await tables.ScrapeAsync(Anonymous));
    }

    [Fact]
    public async Task The_first_source_waits_for_all_nodes_and_then_prevents_a_rollback()
    {
        StoreEnvironment environment = new(TimeProvider.System, new SystemEntropy(), new ThreadPoolScheduler());
        LocalDrive drive =
            await LocalDrive.OpenAsync(await MemoryDrive.FormatAsync(environment.Time, environment.Work));
        LayoutOfOne nodes = new(LayoutPlanner.PlanFirst([new LayoutDrive(drive.Id, "node1")]))
        {
            Versions = _ => ProtocolRange.WithRecovery - 1,
        };
        await using ObjectStore store = ObjectStore.Open(
            new() { Layout = nodes.Layout, Drives = [drive], Environment = environment, Register = nodes });
        await using TablesWithTopic tables = await StartAsync(server, change: parts => parts with { Store = store });
        Assert.Contains("node1 runs an older version", (string?)(await tables.AddAsync(400))["error"]);

        nodes.Versions = _ => ProtocolRange.WithRecovery;
        await tables.AddAsync(400, $"{{{Fields}, 'start': 'soon'}}");
        Assert.Empty((await tables.Node.CallAsync("GET /v1/sources"))["sources"]!.AsArray());
        Assert.True(nodes.Layout.LeastVersion < ProtocolRange.WithRecovery);
        await tables.AddAsync();
        Assert.Equal(ProtocolRange.WithRecovery, nodes.Layout.LeastVersion);
    }
}
