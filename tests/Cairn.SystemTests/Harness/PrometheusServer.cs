using System.Diagnostics;
using System.Text.Json;

namespace Cairn.SystemTests.Harness;

/// <summary>Prometheus as deploy/prometheus sets it up, watching the nodes of a test.</summary>
/// <remarks>It looks every three seconds instead of every fifteen, and alerts at once: waiting is Prometheus's own business.</remarks>
internal sealed class PrometheusServer : IAsyncDisposable
{
    public static readonly string Program = InstalledPrograms.Current("prometheus");

    private readonly ScratchFolder _scratch = new();
    private readonly HttpClient _client;
    private readonly Process _process;

    private PrometheusServer(int port, string configuration, string rules)
    {
        File.WriteAllText(_scratch.Combine("prometheus.yml"), configuration);
        File.WriteAllText(_scratch.Combine("cairn.rules.yml"), rules);
        File.WriteAllText(_scratch.Combine("cairn.token"), "open metrics take any token");
        _client = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        _process = Process.Start(new ProcessStartInfo(Program)
        {
            ArgumentList =
            {
                "--config.file=prometheus.yml", "--storage.tsdb.path=data", $"--web.listen-address=127.0.0.1:{port}", "--log.level=error",
            },
            WorkingDirectory = _scratch.Location,
        })!;
    }

    public static PrometheusServer Start(IReadOnlyList<ProcessNode> nodes)
    {
        string folder = Path.Combine(RepositoryFolder.Root, "deploy", "prometheus");
        string configuration = File.ReadAllText(Path.Combine(folder, "prometheus.yml"))
            .Replace("15s", "3s", StringComparison.Ordinal)
            .Replace("/etc/prometheus/", "", StringComparison.Ordinal);
        for (int number = 0; number < nodes.Count; number++)
        {
            configuration = configuration.Replace($"node{number + 1}:9000", nodes[number].Endpoint.Authority, StringComparison.Ordinal);
        }

        string rules = File.ReadAllText(Path.Combine(folder, "cairn.rules.yml")).Replace("for: 1m", "for: 0s", StringComparison.Ordinal);
        return new PrometheusServer(FreePorts.Pick(), configuration, rules);
    }

    /// <summary>Waits until a query has so many results.</summary>
    public async Task WaitForAsync(string query, int results, TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        string last = "no answer";
        while (clock.Elapsed < limit)
        {
            try
            {
                last = await _client.GetStringAsync(
                    $"/api/v1/query?query={Uri.EscapeDataString(query)}", TestContext.Current.CancellationToken);
                using JsonDocument answer = JsonDocument.Parse(last);
                if (answer.RootElement.GetProperty("data").GetProperty("result").GetArrayLength() == results)
                {
                    return;
                }
            }
            catch (HttpRequestException)
            {
                // Not listening yet.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), TestContext.Current.CancellationToken);
        }

        Assert.Fail($"{query} did not have {results} results within {limit}: {last}");
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
        _client.Dispose();
        _scratch.Dispose();
    }
}
