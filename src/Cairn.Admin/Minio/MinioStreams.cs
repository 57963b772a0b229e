using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cairn.Admin.Calls;
using Cairn.Admin.Live;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Http.Tracing;
using Cairn.Telemetry;
using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Minio;

/// <summary>Trace and log for MinIO's clients: a JSON document a line, and a space while there is nothing.</summary>
/// <remarks>mc prints texts as they come, so characters that could steer a terminal are percent-encoded here.</remarks>
internal static partial class MinioStreams
{
    /// <summary>The bit for S3 requests among MinIO's types of trace.</summary>
    private const int S3Trace = 4;

    private static readonly Dictionary<string, double> UnitsMs = new()
    {
        ["h"] = 3_600_000, ["m"] = 60_000, ["s"] = 1000, ["ms"] = 1, ["us"] = 1e-3, ["\u00b5s"] = 1e-3, ["ns"] = 1e-6,
    };

    public static async Task<S3Error?> TraceAsync(AdminCall call)
    {
        if (!call.GetFlag("s3") && !call.GetFlag("all"))
        {
            return S3Error.NotImplemented.Because(
                "Cairn traces only the call type s3. 'cairn admin trace --spans' shows the drive calls within each request.");
        }

        RequestFilter filter = new()
        {
            Api = call.GetFlag("internal") || call.GetFlag("all") ? null : "s3",
            OnlyErrors = call.GetFlag("err"),
            SlowerThanMs = TryReadMs(call.GetText("threshold") ?? "0s")
                ?? throw LiveParameters.Refuse("threshold", "a duration such as 100ms or 1m30s"),
        };
        await using ClusterTrace trace =
            new(call, new TraceQuestion(Guid.NewGuid(), filter, LiveLimits.MaxRate, HasSpans: false), onlyNode: null);
        return await call.Services.Streams.SendAsync(
            call, async () => ToLines((await trace.CollectAsync()).Requests.Select(Describe)), _ => []);
    }

    public static async Task<S3Error?> FollowLogAsync(AdminCall call)
    {
        if (call.Query("logType")?.ToUpperInvariant() is not (null or "ALL" or "MINIO"))
        {
            return S3Error.NotImplemented.Because("Cairn has only one type of log. Omit --type.");
        }

        int limit = call.GetNumber("limit", 0, int.MaxValue) is > 0 and < LiveLimits.MaxEntries and int last ? last : LiveLimits.MaxEntries;
        ClusterLog log = new(call, new LogQuestion(limit, LogLevel.Trace), call.GetNode());
        string deployment = call.Services.Cluster.Deployment;
        return await call.Services.Streams.SendAsync(
            call, async () => ToLines((await log.ReadAsync()).Lines.Select(line => Describe(line, deployment))), _ => []);
    }

    /// <summary>Reads a duration as Go writes it; null if it is none.</summary>
    internal static double? TryReadMs(string text) => Duration().Match(text) is { Success: true } match
        ? match.Groups[1].Captures.Zip(match.Groups[2].Captures)
            .Sum(part => double.Parse(part.First.Value, CultureInfo.InvariantCulture) * UnitsMs[part.Second.Value])
        : null;

    private static byte[] ToLines(IEnumerable<JsonObject> documents) =>
        Encoding.UTF8.GetBytes(" " + string.Concat(documents.Select(document => document.ToJsonString() + "\n")));

    private static JsonObject Describe(RequestReport request)
    {
        DateTime start = request.Time.UtcDateTime.AddMilliseconds(-request.DurationMs);
        string path = Escape(request.Bucket is null ? "/" : $"/{request.Bucket}/{request.Key}");
        long durationNs = (long)(request.DurationMs * 1e6);
        return new JsonObject
        {
            ["type"] = S3Trace,
            ["nodename"] = request.Node,
            ["funcname"] = $"{request.Api}.{request.Operation}",
            ["time"] = start,
            ["path"] = path,
            ["dur"] = durationNs,
            ["bytes"] = request.ReceivedBytes + request.SentBytes,
            ["http"] = new JsonObject
            {
                ["request"] = new JsonObject
                {
                    ["time"] = start,
                    ["method"] = request.Method,
                    ["path"] = path,
                    ["headers"] = new JsonObject
                    {
                        ["Host"] = new JsonArray(request.Node), ["User-Agent"] = new JsonArray(Escape(request.UserAgent ?? "")),
                    },
                    ["client"] = request.Client,
                },
                ["response"] = new JsonObject
                {
                    ["time"] = request.Time.UtcDateTime,
                    ["headers"] = new JsonObject { ["X-Amz-Request-Id"] = new JsonArray(request.Id) },
                    ["statuscode"] = request.Status,
                },
                ["stats"] = new JsonObject
                {
                    ["inputbytes"] = request.ReceivedBytes,
                    ["outputbytes"] = request.SentBytes,
                    ["latency"] = durationNs,
                    ["timetofirstbyte"] = (long?)(request.FirstByteMs * 1e6),
                },
            },
        };
    }

    private static JsonObject Describe(LogLine line, string deployment) => new()
    {
        // mc prints no entry that lacks it.
        ["deploymentid"] = deployment,
        ["level"] = line.Level switch { "critical" => "FATAL", "error" => "ERROR", "warning" => "WARNING", _ => "INFO" },
        ["time"] = line.Time.UtcDateTime,
        ["message"] = Escape(line.Message),
        ["node"] = line.Node,
    };

    private static string Escape(string text) => Unprintable().Replace(text, match => Uri.EscapeDataString(match.Value));

    [GeneratedRegex(@"^(?:([0-9]{1,12}(?:\.[0-9]{1,12})?)(h|ms|m|s|us|\u00b5s|ns))+\z")]
    private static partial Regex Duration();

    [GeneratedRegex(@"[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]")]
    private static partial Regex Unprintable();
}
