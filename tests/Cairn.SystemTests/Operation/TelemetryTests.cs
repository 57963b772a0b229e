using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>The history of metrics and the export by OTLP. The collector here looks for texts, and does not decode messages.</summary>
[Trait("suite", "system")]
public sealed class TelemetryTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task History_survives_a_restart_and_a_damaged_copy()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        using S3Client client = new(TestEndpoint.Of(node).ToOptions());
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        await client.CreateBucketAsync("recorded", Token);
        await client.PutObjectAsync("recorded", "key", new byte[1_000_000], Token);
        await Eventually.HoldsAsync(HasUploadAsync);

        await node.StopAsync();
        string copy = node.DriveFolders.Select(drive => Path.Combine(drive, "documents", "metrics-1")).First(File.Exists);
        await File.WriteAllBytesAsync(copy, new byte[100], Token);
        File.Delete(copy + ".new");
        await node.StartAsync();
        await Eventually.HoldsAsync(HasUploadAsync);

        AdminException refused = await Assert.ThrowsAsync<AdminException>(() => admin.GetMetricHistoryAsync(Hour, "nobody", Token));
        Assert.Equal("InvalidArgument", refused.Code);

        async Task<bool> HasUploadAsync() =>
            (await admin.GetMetricHistoryAsync(Hour, node: null, Token)).Series["receivedBytesPerSecond"].Max() > 10_000;
    }

    [Fact]
    public async Task A_collector_that_comes_late_is_missed_in_the_log_and_gets_all_three_signals()
    {
        string address = $"http://127.0.0.1:{FreePorts.Pick()}/otlp/";
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Arguments = ["--otlp-trace-percent", "100"],
            Environment = new Dictionary<string, string>
            {
                ["RUSTFS_OBS_ENDPOINT"] = address,
                ["OTEL_METRIC_EXPORT_INTERVAL"] = "1000",
                ["OTEL_EXPORTER_OTLP_HEADERS"] = "X-Tenant=ours",
            },
        });
        await Eventually.HoldsAsync(() => node.CountInLog("collector is not accepting metrics") > 0);

        using HttpListener collector = new() { Prefixes = { address } };
        collector.Start();
        ConcurrentQueue<(string Path, string Body)> received = [];
        _ = CollectAsync(collector, received);
        using S3Client client = new(TestEndpoint.Of(node).ToOptions());
        await client.CreateBucketAsync("traced-bucket", Token);

        await Eventually.HoldsAsync(() => Got("traces", "s3 CreateBucket", "traced-bucket"));
        await Eventually.HoldsAsync(() => Got("metrics", "cairn_drive_free_bytes", "cairn_request_duration_seconds", "CreateBucket"));
        await Eventually.HoldsAsync(() => node.CountInLog("collector is accepting metrics again") > 0);
        Assert.Equal(0, await node.StopAsync());
        await Eventually.HoldsAsync(() => Got("logs", "Cairn.Server", "requests in flight"));

        bool Got(string signal, params string[] texts) => received.Any(request =>
            request.Path == $"ours /otlp/v1/{signal}" && texts.All(text => request.Body.Contains(text, StringComparison.Ordinal)));
    }

    private static async Task CollectAsync(HttpListener collector, ConcurrentQueue<(string, string)> received)
    {
        while (collector.IsListening)
        {
            HttpListenerContext call = await collector.GetContextAsync();
            using StreamReader body = new(call.Request.InputStream, Encoding.Latin1);
            received.Enqueue(($"{call.Request.Headers["X-Tenant"]} {call.Request.RawUrl}", await body.ReadToEndAsync()));
            call.Response.Close();
        }
    }
}
