using System.Globalization;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Http.Tracing;
using Cairn.Security.Policies.Documents;
using Cairn.Telemetry;

namespace Cairn.Admin.Live;

/// <summary>Reads a line that the audit log wrote. A damaged line counts as one lost record.</summary>
internal static class AuditLineReader
{
    /// <summary>Only a deletion of many objects has a longer record. It is found and listed, but not passed on whole.</summary>
    public const int MaxRecordBytes = 64 << 10;

    /// <returns>The time if the line has one, the request if it matches, and the number of records that the line says are lost.</returns>
    public static (DateTimeOffset? Time, RequestReport? Request, long Lost) Read(
        ReadOnlyMemory<byte> line, RequestFilter filter, string node)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(line);
            JsonElement record = document.RootElement;
            if (record.TryGetProperty("lostRecords", out JsonElement lost))
            {
                return (record.GetProperty("time").GetDateTimeOffset(), null, lost.GetInt64());
            }

            JsonElement api = record.GetProperty("api");
            string? parameters = api.TryGetProperty("parameters", out JsonElement asked) ? asked.GetRawText() : null;
            string[] keys = api.TryGetProperty("objects", out JsonElement objects)
                ? [.. objects.EnumerateArray().Select(item => FindText(item, "objectName") ?? "")]
                : [];
            RequestReport request = Describe(record, api, node, isAdmin: parameters is not null);
            if (!filter.Matches(request, keys, parameters ?? ""))
            {
                return (request.Time, null, 0);
            }

            bool isPassedOn = line.Length <= MaxRecordBytes && JsonTexts.AreValid(line.Span) && IsShallow(line.Span);
            return (request.Time, isPassedOn ? request with { Record = record.Clone() } : request, 0);
        }
        catch (Exception failure) when (failure
            is JsonException or KeyNotFoundException or InvalidOperationException or FormatException or OverflowException)
        {
            // A line without its end is being written at this moment.
            return (null, null, line.Span.EndsWith((byte)'\n') ? 1 : 0);
        }
    }

    // Clients choose the parameters. Nested close to the parsers' limit of 64, they would make the whole answer unreadable.
    private static bool IsShallow(ReadOnlySpan<byte> line)
    {
        const int MaxDepth = 32;
        Utf8JsonReader reader = new(line);
        while (reader.Read())
        {
            if (reader.CurrentDepth > MaxDepth)
            {
                return false;
            }
        }

        return true;
    }

    private static RequestReport Describe(JsonElement record, JsonElement api, string node, bool isAdmin) => new()
    {
        Time = record.GetProperty("time").GetDateTimeOffset(),
        Node = node,
        Id = FindText(record, "requestID") ?? "",
        Api = isAdmin ? "admin" : "s3",
        Operation = FindText(api, "name") ?? "Unknown",
        Bucket = FindText(api, "bucket"),
        Key = FindText(api, "object"),
        Status = api.GetProperty("statusCode").GetInt32(),
        Error = FindText(api, "status") is { } code and not "OK" ? code : null,
        User = TracedCall.UserOf(FindText(record, "identity")),
        AccessKey = FindText(record, "accessKey"),
        Client = FindText(record, "remotehost"),
        UserAgent = FindText(record, "userAgent"),
        ReceivedBytes = api.GetProperty("rx").GetInt64(),
        SentBytes = api.GetProperty("tx").GetInt64(),
        DurationMs = long.Parse(FindText(api, "timeToResponseInNS") ?? "0", CultureInfo.InvariantCulture) / 1e6,
    };

    private static string? FindText(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) ? LiveText.Cut(value.GetString()) : null;
}
