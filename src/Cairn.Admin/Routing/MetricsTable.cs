using System.Text;
using Cairn.Admin.Calls;
using Cairn.Admin.Metrics;
using Cairn.Admin.Operations;
using Cairn.Admin.Status;
using Cairn.Http.Errors;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Routing;

/// <summary>The addresses of metrics, and the right that they need.</summary>
public static class MetricsTable
{
    /// <summary>No bucket can have this name.</summary>
    public const string OwnPath = "/cairn/metrics";

    /// <summary>On the port for metrics alone, where monitors look by default.</summary>
    public const string PlainPath = "/metrics";

    public const string SecondRoot = "/minio/v2/metrics/";
    public const string ThirdRoot = "/minio/metrics/v3";

    private const string Action = "admin:Prometheus";

    public static readonly AdminOperation[] Rows =
    [
        new("GetMetrics", "GET", OwnPath, Action, AnswerOwnAsync),
        new("GetMetrics", "GET", PlainPath, Action, AnswerOwnAsync),
        .. new[]
        {
            MinioMetrics.ClusterCollection, MinioMetrics.NodeCollection, MinioMetrics.BucketCollection, MinioMetrics.ResourceCollection,
        }.Select(name => Row(SecondRoot + name, (text, reading) => MinioMetrics.WriteSecond(text, reading, name))),
        Row(ThirdRoot, (text, reading) => MinioMetrics.WriteThird(text, reading, "")),
        .. MinioMetrics.Collections
            .SelectMany(path => new[] { path, path[..path.LastIndexOf('/')], path[..path.IndexOf('/', StringComparison.Ordinal)] })
            .Distinct()
            .Select(path => Row($"{ThirdRoot}/{path}", (text, reading) => MinioMetrics.WriteThird(text, reading, path))),
    ];

    public static AdminOperation? Find(ReadOnlySpan<char> path)
    {
        foreach (AdminOperation row in Rows)
        {
            if (path.SequenceEqual(row.Path))
            {
                return row;
            }
        }

        return null;
    }

    private static AdminOperation Row(string path, Action<MetricText, MetricReading> write) =>
        new("GetMetrics", "GET", path, Action, call => AnswerAsync(call, write, call.Services.Metrics.ReadAsync(call.Cancellation)));

    private static Task<S3Error?> AnswerOwnAsync(AdminCall call) =>
        AnswerAsync(call, CairnExposition.Write, VerdictSource.ReadWithMetricsAsync(call.Services, call.Request.Time, call.Cancellation));

    private static async Task<S3Error?> AnswerAsync(AdminCall call, Action<MetricText, MetricReading> write, Task<MetricReading> reading)
    {
        MetricText text = new();
        write(text, await reading);
        return await call.AnswerAsync(Encoding.UTF8.GetBytes(text.ToString()), MetricText.ContentType);
    }
}
