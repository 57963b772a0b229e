using System.Net;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Http.Audit;
using Cairn.Http.Calls;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Security;
using Cairn.Telemetry;

namespace Cairn.Http.Tracing;

/// <summary>Times one request while somebody watches the trace.</summary>
/// <remarks>Invariant: headers and the query are never copied as a whole, since they hold signatures, tokens and keys.</remarks>
public sealed class TracedCall : IDisposable
{
    /// <summary>Characters of a bucket, an access key or a user agent; real ones are shorter.</summary>
    private const int MaxName = 256;

    private readonly RequestTracer _tracer;
    private readonly ApiCall _call;
    private readonly long _start;
    private readonly DriveTimeline? _drives;
    private TimeSpan? _authorized;

    public TracedCall(RequestTracer tracer, ApiCall call, bool hasSpans)
    {
        (_tracer, _call, _start) = (tracer, call, call.Time.GetTimestamp());
        _drives = hasSpans ? DriveTimeline.Begin(call.Time, _start) : null;
    }

    /// <summary>The short name in an ARN: "alice" or "root", with the account's id in front unless it is the store's own.</summary>
    public static string? UserOf(string? arn)
    {
        if (arn?.Split(':', 6) is not [_, _, _, _, string account, string resource])
        {
            return null;
        }

        string name = resource[(resource.IndexOf('/', StringComparison.Ordinal) + 1)..];
        return account == Account.Store.Id ? name : $"{account}:{name}";
    }

    public void NoteAuthorized() => _authorized = _call.Time.GetElapsedTime(_start);

    public void Dispose()
    {
        ApiCall call = _call;
        TimeSpan end = call.Time.GetElapsedTime(_start);
        TimeSpan firstByte = call.AnsweredAt == 0 ? end : call.Time.GetElapsedTime(_start, call.AnsweredAt);
        IReadOnlyList<DriveSpan> drives = _drives?.Close(end) ?? [];
        IPAddress? address = call.Http.Connection.RemoteIpAddress;
        int status = call.Error?.Status ?? call.Response.StatusCode;
        RequestReport request = new()
        {
            Time = call.Time.GetUtcNow(),
            Node = _tracer.Node,
            Id = call.RequestId,
            Api = call.IsAdministration ? "admin" : "s3",
            Operation = call.OperationName ?? "Unknown",
            Method = LiveText.Cut(call.Request.Method, MaxName),
            Bucket = LiveText.Cut(call.Bucket, MaxName),
            Key = LiveText.Cut(call.Key),
            Status = status,
            Error = call.Error?.Code,
            User = UserOf(call.Signature.Identity.Arn),
            AccessKey = LiveText.Cut(ClaimedKey.Find(call), MaxName),
            Client = (address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)?.ToString(),
            UserAgent = LiveText.Cut(call.Request.Headers.UserAgent.ToString(), MaxName),
            ReceivedBytes = call.ReceivedBytes,
            SentBytes = RequestMeter.CountSent(call, status),
            DurationMs = end.TotalMilliseconds,
            FirstByteMs = firstByte.TotalMilliseconds,
        };
        _tracer.Add(request, () =>
        [
            SpanOf("authorize", TimeSpan.Zero, _authorized ?? firstByte),
            SpanOf("operation", _authorized ?? firstByte, firstByte),
            .. drives.Select(SpanOf),
            SpanOf("send", firstByte, end),
        ]);
    }

    private static RequestSpan SpanOf(string step, TimeSpan start, TimeSpan end) =>
        new(step, start.TotalMilliseconds, (end - start).TotalMilliseconds);

    private RequestSpan SpanOf(DriveSpan span)
    {
        IEnumerable<LayoutDrive> drives = _tracer.Layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left);
        string? node = drives.Where(drive => drive.Id == span.Drive).Select(drive => drive.Node).FirstOrDefault();
        return SpanOf(JsonNamingPolicy.CamelCase.ConvertName(span.Step.ToString()), span.Start, span.End) with
        {
            Node = node,
            Drive = node is null ? null : drives.TakeWhile(drive => drive.Id != span.Drive).Count(drive => drive.Node == node) + 1,
            DriveId = span.Drive.ToString(),
            Calls = span.Calls,
            CallMs = span.Total.TotalMilliseconds / span.Calls,
            IsSubstitute = span.IsSubstitute,
            IsUnanswered = span.Unanswered > 0,
            Fault = span.Fault,
        };
    }
}
