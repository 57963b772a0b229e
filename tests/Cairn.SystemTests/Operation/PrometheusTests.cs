using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>
/// What deploy/prometheus gives to operators, checked by Prometheus's own tool. Method: promtool reads the files, plays a history
/// against the alerts, and reads what a node answers on its port for metrics.
/// </summary>
[Trait("suite", "interop")]
public sealed class PrometheusTests
{
    private const string Promtool = "/usr/bin/promtool";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Example_and_alerts_are_valid_and_the_alerts_fire()
    {
        ForeignProgram.Require(Promtool);
        string folder = Path.Combine(RepositoryFolder.Root, "deploy", "prometheus");
        ForeignProgram promtool = new(Promtool, folder, new Dictionary<string, string>());
        await promtool.CallAsync("check", "config", "--syntax-only", "prometheus.yml");
        await promtool.CallAsync("check", "rules", "cairn.rules.yml", "sites.rules.yml");
        await promtool.CallAsync("test", "rules", RepositoryFolder.Source("Operation", "alerts.test.yml"));
        await promtool.CallAsync("test", "rules", RepositoryFolder.Source("Sites", "alerts.test.yml"));
    }

    [Fact]
    public async Task Prometheus_sees_a_node_fall_and_return()
    {
        ForeignProgram.Require(PrometheusServer.Program);
        await using ProcessCluster cluster = ProcessCluster.Prepare(
            4, 1, _ => new Dictionary<string, string> { ["CAIRN_METRICS_ACCESS"] = "public" });
        await cluster.StartAsync();
        await using PrometheusServer prometheus = PrometheusServer.Start(cluster.Nodes);
        await prometheus.WaitForAsync("up{job=\"cairn\"} == 1", 4, Limit);
        // Each node has compared the clocks of all.
        await prometheus.WaitForAsync("cairn_node_clock_deviation_seconds", 16, Limit);
        await prometheus.WaitForAsync("ALERTS{alertstate=\"firing\"}", 0, Limit);
        await AssertDashboardIsFilledAsync(prometheus, cluster.Endpoints[0]);

        ProcessNode fallen = cluster.Nodes[^1];
        await fallen.KillAsync();
        string isDown = $"ALERTS{{alertname=\"NodeDown\",alertstate=\"firing\",instance=\"{fallen.Endpoint.Authority}\"}}";
        string isMissed = $"ALERTS{{alertname=\"NodeDown\",alertstate=\"firing\",node=\"{fallen.Endpoint.Authority}\"}}";
        await prometheus.WaitForAsync(isDown, 1, Limit);
        await prometheus.WaitForAsync(isMissed, 1, Limit);
        await prometheus.WaitForAsync("max(cairn_drives_absent) == 1", 1, Limit);
        await prometheus.WaitForAsync($"max(cairn_node_probes_lost_total{{node=\"{fallen.Endpoint.Authority}\"}}) > 0", 1, Limit);

        await fallen.StartAsync();
        await prometheus.WaitForAsync("ALERTS{alertname=\"NodeDown\"}", 0, Limit);
    }

    [Fact]
    public async Task A_port_for_metrics_has_metrics_and_nothing_else()
    {
        int port = FreePorts.Pick();
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Arguments = ["--metrics-address", $"127.0.0.1:{port}", "--metrics-access", "public"],
        });
        using HttpClient monitor = new() { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        string metrics = await monitor.GetStringAsync("/metrics", TestContext.Current.CancellationToken);
        Assert.Contains("cairn_writes_possible 1\n", metrics, StringComparison.Ordinal);
        foreach (string other in (string[])["/", "/bucket/key", "/cairn/admin/v1/cluster"])
        {
            using HttpResponseMessage answer = await monitor.GetAsync(other, TestContext.Current.CancellationToken);
            Assert.Equal(System.Net.HttpStatusCode.NotFound, answer.StatusCode);
        }

        ForeignProgram.Require(Promtool);
        string file = Path.Combine(node.HomeFolder, "metrics");
        await File.WriteAllTextAsync(file, metrics, TestContext.Current.CancellationToken);
        ForeignProgram shell = new("/bin/sh", node.HomeFolder, new Dictionary<string, string>());
        await shell.CallAsync("-c", $"{Promtool} check metrics < metrics");
    }

    private static async Task AssertDashboardIsFilledAsync(PrometheusServer prometheus, TestEndpoint node)
    {
        using S3Client client = new(node.ToOptions());
        using AdminClient admin = new(node.ToOptions());
        await client.CreateBucketAsync("charted", TestContext.Current.CancellationToken);
        await client.PutObjectAsync("charted", "key", new byte[1234], TestContext.Current.CancellationToken);
        await admin.KeepUsageAsync(TestContext.Current.CancellationToken);
        await prometheus.WaitForAsync("max(cairn_bucket_bytes) == 1234", 1, Limit);
        await prometheus.WaitForAsync("sum by (drive) (cairn_drive_writes_total) > 0", 4, Limit);
        JsonNode dashboard = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(RepositoryFolder.Root, "deploy/grafana/cairn.json")))!;
        foreach (JsonNode? target in dashboard["panels"]!.AsArray().SelectMany(panel => panel!["targets"]!.AsArray()))
        {
            string query = ((string)target!["expr"]!)
                .Replace("$job", "cairn", StringComparison.Ordinal)
                .Replace("$__rate_interval", "1m", StringComparison.Ordinal);
            await prometheus.WaitForAsync($"count({query})", 1, Limit);
        }
    }
}
