using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>The dashboard and the alerts for tables, against what a node tells Prometheus.</summary>
/// <remarks>Not checked: how Grafana draws the panels. PrometheusTests plays a history against the alerts.</remarks>
[Trait("suite", "interop")]
public sealed partial class TableDashboardTests
{
    private const string Promtool = "/usr/bin/promtool";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Queries_are_valid_and_name_only_metrics_and_labels_that_a_node_has()
    {
        string deploy = Path.Combine(RepositoryFolder.Root, "deploy");
        JsonNode dashboard = JsonNode.Parse(await File.ReadAllTextAsync($"{deploy}/grafana/distributed-dashboard.json", Cancellation))!;
        string[] queries =
        [
            .. dashboard["panels"]!.AsArray()
                .SelectMany(panel => panel!["targets"]?.AsArray() ?? [])
                .Select(target => Regex.Replace((string)target!["expr"]!, @"\$__\w+", "5m")),
        ];
        string[] alerts = await File.ReadAllLinesAsync($"{deploy}/prometheus/cairn.rules.yml", Cancellation);
        string[] samples = await ReadSamplesAsync();

        Assert.All(queries, query => Assert.Matches(Selector(), query));
        foreach (string query in queries.Concat(alerts))
        {
            foreach (Match selector in Selector().Matches(query))
            {
                // Prometheus adds job and instance.
                string[] labels = [.. Label().Matches(query).Select(match => match.Value).Except(["job", "instance"])];
                Assert.True(
                    samples.Any(sample => Selector().Match(sample).Value == selector.Value
                        && labels.All(label => sample.Contains($"{label}=\"", StringComparison.Ordinal))),
                    $"The node has no {selector} with the labels [{string.Join(", ", labels)}]: {query}");
            }
        }

        foreach (Match status in Regex.Matches(string.Concat(queries.Concat(alerts)), "status=\"\\w+\""))
        {
            Assert.Contains(samples, sample => sample.Contains(status.Value, StringComparison.Ordinal));
        }

        ForeignProgram.Require(Promtool);
        using ScratchFolder folder = new();
        var rules = queries.Select((expr, index) => new { record = $"panel{index}", expr });
        string file = JsonSerializer.Serialize(new { groups = new[] { new { name = "dashboard", rules } } });
        await File.WriteAllTextAsync(folder.Combine("rules.yml"), file, Cancellation);
        await new ForeignProgram(Promtool, folder.Location, new Dictionary<string, string>()).CallAsync("check", "rules", "rules.yml");
    }

    /// <summary>The lines of a node that has written, folded, answered and refused something.</summary>
    private static async Task<string[]> ReadSamplesAsync()
    {
        int port = FreePorts.Pick();
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Environment = new Dictionary<string, string> { ["CAIRN_TABLES"] = "on", ["CAIRN_TABLES_API_KEYS"] = "key-of-the-test" },
            Arguments = ["--tables-address", $"{port}", "--tables-grpc-address", "off", "--tables-metrics-address", $"{port + 1}"],
        });
        await Eventually.HoldsAsync(() => node.CountInLog("Ready") == 1);
        using HttpClient client = new() { DefaultRequestHeaders = { { "X-API-Key", "key-of-the-test" } } };
        foreach ((string path, string body, bool isRight) in ((string, string, bool)[])
        [
            ("data", """{"table": "t", "payload": {"n": 1}}""", true),
            ("tables/t/fold", "{}", true),
            ("query", """{"sql": "SELECT n FROM t"}""", true),
            ("query", """{"sql": "SELECT none FROM t"}""", false),
        ])
        {
            using StringContent content = new(body);
            using HttpResponseMessage answer = await client.PostAsync($"http://127.0.0.1:{port}/v1/{path}", content, Cancellation);
            Assert.Equal(isRight, answer.IsSuccessStatusCode);
        }

        string metrics = await client.GetStringAsync($"http://127.0.0.1:{port + 1}/metrics", Cancellation);

        // A scrape without a key has the totals of the Kafka sources, even if there are none.
        client.DefaultRequestHeaders.Clear();
        metrics += await client.GetStringAsync($"http://127.0.0.1:{port + 1}/metrics", Cancellation);
        return [.. metrics.Split('\n').Where(line => !line.StartsWith('#'))];
    }

    [GeneratedRegex(@"\bminiodb_\w+")]
    private static partial Regex Selector();

    /// <summary>A label that is compared or grouped by.</summary>
    [GeneratedRegex("""\w+(?==~?")|(?<=by \([\w, ]*)\w+""")]
    private static partial Regex Label();
}
