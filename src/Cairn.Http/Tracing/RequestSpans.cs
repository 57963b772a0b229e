using System.Diagnostics;
using Cairn.Http.Calls;
using Cairn.Telemetry.Metrics;
using Cairn.Telemetry.Otlp;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Tracing;

/// <summary>Makes a span of a request that has ended.</summary>
/// <remarks>
/// Invariants: a span holds no header and no query, because they carry signatures and keys. Only a client with a valid signature can
/// ask for a span by its traceparent, so strangers cannot flood the collector.
/// </remarks>
internal static class RequestSpans
{
    public static void Record(OtlpExport export, ApiCall call, OperationCounters operation, int status, TimeSpan duration)
    {
        ActivityContext parent = default;
        bool isSampled = call.Signature.Signer is not null
            && ActivityContext.TryParse(call.Request.Headers.TraceParent, traceState: null, isRemote: true, out parent)
                ? parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
                : Random.Shared.Next(100) < export.TracePercent;
        if (!isSampled)
        {
            return;
        }

        using Activity? span = export.Spans.StartActivity(
            $"{operation.Api} {operation.Operation}", ActivityKind.Server, parent, startTime: call.Time.GetUtcNow() - duration);
        span?.SetTag("http.request.method", call.Request.Method)
            .SetTag("http.response.status_code", status)
            .SetTag("client.address", call.Http.Connection.RemoteIpAddress?.ToString())
            .SetTag("aws.request_id", call.RequestId)
            .SetTag("aws.s3.bucket", call.Bucket.Length > 0 ? call.Bucket : null)
            .SetTag("aws.s3.key", call.Key.Length > 0 ? call.Key : null)
            .SetTag("error.type", call.Error?.Code)
            .SetStatus(status >= StatusCodes.Status500InternalServerError ? ActivityStatusCode.Error : ActivityStatusCode.Unset);
    }
}
