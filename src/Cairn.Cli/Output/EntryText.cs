using System.Globalization;
using System.Text.Json;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>Requests and log entries for people. Times are in UTC; further lines of an entry are indented.</summary>
internal static class EntryText
{
    public static string Of(LogLine line) =>
        Join($"{Of(line.Time)} {line.Node} {line.Level} {line.Source}: {line.Message}".Split('\n'));

    public static string Of(RequestReport request)
    {
        string?[] fields =
        [
            Of(request.Time),
            request.Node,
            string.Create(CultureInfo.InvariantCulture, $"{request.Status} {request.DurationMs,8:F1} ms"),
            ByteSize.Format(request.ReceivedBytes + request.SentBytes).PadLeft(10),
            request.User ?? "-",
            request.Client,
            request.Operation,
            request.Key is null ? request.Bucket : $"{request.Bucket}/{request.Key}",
            FindDetail(request, "parameters") ?? FindDetail(request, "objects"),
            request.Error is null ? null : $"({request.Error})",
        ];
        return Join([string.Join(' ', fields.OfType<string>()), .. request.Spans?.Select(Of) ?? []]);
    }

    private static string? FindDetail(RequestReport request, string name) =>
        request.Record is { } record && record.GetProperty("api").TryGetProperty(name, out JsonElement detail)
        && detail.GetRawText() is not "{}" and string text ? text : null;

    private static string Of(RequestSpan span) =>
        string.Create(CultureInfo.InvariantCulture, $"at {span.StartMs,8:F1} for {span.DurationMs,8:F1} ms  {span.Step}")
        + (span.Node is null ? "" : $" {span.Node} drive {span.DriveId}")
        + (span.Calls > 1 ? string.Create(CultureInfo.InvariantCulture, $", {span.Calls} calls averaging {span.CallMs:F1} ms") : "")
        + (span.IsSubstitute ? ", substitute for a slow or failed drive" : "")
        + (span.IsUnanswered ? ", not waited for" : "")
        + (span.Fault is null ? "" : $", failed: {span.Fault}");

    private static string Of(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture);

    private static string Join(IEnumerable<string> lines) => string.Join("\n    ", lines.Select(SafeText.Of));
}
