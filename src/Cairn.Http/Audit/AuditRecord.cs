using System.Buffers;
using System.Globalization;
using System.Net;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Audit;

/// <summary>Writes one request as a line of JSON.</summary>
/// <remarks>
/// Purpose: the fields that MinIO's records have too carry its names, so that what reads those can read these.
/// Invariants: only fields that are named here are written, never headers or a query as a whole: signatures, tokens and the keys
/// of encryption are among them. Texts of clients are cut, and escaped so that a line stays one line on a terminal too.
/// See: docs/operate/audit.md.
/// </remarks>
internal static class AuditRecord
{
    /// <summary>In characters: the longest key that an object can have, and far more than any other field needs.</summary>
    private const int MaxText = 1024;

    /// <summary>Capacity that a thread keeps for its next record.</summary>
    private const int KeptBytes = 64 << 10;

    private static readonly JsonWriterOptions Options = new() { Encoder = CreateEncoder(), SkipValidation = true };

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? t_buffer;

    public static void Write(AuditTrail trail, ApiCall call, AuditEntry entry)
    {
        using Utf8JsonWriter json = Begin(trail, call.RequestId);
        WriteOperation(json, call, entry);
        WriteAnswer(json, call.Error?.Code, call.Error?.Status ?? call.Response.StatusCode, call.ReceivedBytes, entry.Sent, entry.Elapsed);
        WriteOrigin(json, call.Http);
        WriteCaller(json, call);
        WriteDecision(json, call);

        // A sign-in with a token or a directory password has no signature, but it has proved who the caller is.
        End(trail, json, isAnonymous: call.Signature.Signer is null && entry.IssuedKey is null);
    }

    public static void Write(AuditTrail trail, TableCallRecord call, string requestId)
    {
        HttpRequest request = call.Http.Request;
        using Utf8JsonWriter json = Begin(trail, requestId);
        WriteText(json, "name"u8, call.Operation);
        WriteText(json, "method"u8, request.Method);
        WriteText(json, "path"u8, request.Path.Value);
        AuditedParameters.Write(json, [.. request.Query.Select(pair => KeyValuePair.Create(pair.Key, $"{pair.Value}"))], call.Document);
        string? error = call.Status < StatusCodes.Status400BadRequest ? null : $"{(HttpStatusCode)call.Status}";
        WriteAnswer(json, error, call.Status, request.ContentLength ?? 0, call.Http.Response.ContentLength ?? 0, call.Elapsed);
        WriteOrigin(json, call.Http);
        WriteText(json, "accessKey"u8, call.Caller);
        End(trail, json, isAnonymous: call.Caller.Length == 0);
    }

    public static void Write(AuditTrail trail, AuditedTask task, string id)
    {
        using Utf8JsonWriter json = Begin(trail, id);
        WriteText(json, "name"u8, task.Name);
        json.WriteStartObject("parameters"u8);
        WriteText(json, "target"u8, task.Target);
        json.WriteEndObject();
        int status = task.IsSuccess ? StatusCodes.Status200OK : StatusCodes.Status500InternalServerError;
        WriteAnswer(json, task.IsSuccess ? null : "Failed", status, received: 0, task.SizeBytes, task.Elapsed);
        End(trail, json, isAnonymous: false);
    }

    /// <summary>Writes a record up to the inside of its object "api".</summary>
    private static Utf8JsonWriter Begin(AuditTrail trail, string requestId)
    {
        ArrayBufferWriter<byte> buffer = t_buffer ??= new ArrayBufferWriter<byte>(1024);
        buffer.ResetWrittenCount();
        var json = new Utf8JsonWriter(buffer, Options);
        json.WriteStartObject();
        json.WriteString("version"u8, "1"u8);
        WriteText(json, "deploymentid"u8, trail.Deployment);
        json.WriteString("node"u8, trail.Node);
        json.WriteString("time"u8, trail.Time.GetUtcNow().UtcDateTime);
        json.WriteString("requestID"u8, requestId);
        json.WriteStartObject("api"u8);
        return json;
    }

    private static void End(AuditTrail trail, Utf8JsonWriter json, bool isAnonymous)
    {
        ArrayBufferWriter<byte> buffer = t_buffer!;
        json.WriteEndObject();
        json.Flush();
        buffer.Write("\n"u8);
        trail.Log.Append(buffer.WrittenSpan, isAnonymous);
        if (buffer.Capacity > KeptBytes)
        {
            t_buffer = null;
        }
    }

    private static void WriteOperation(Utf8JsonWriter json, ApiCall call, AuditEntry entry)
    {
        WriteText(json, "name"u8, call.OperationName);
        if (call.OperationName is null || call.IsAdministration)
        {
            WriteText(json, "method"u8, call.Request.Method);
            WriteText(json, "path"u8, call.Target.Path.ToString());
        }

        if (call.IsAdministration)
        {
            AuditedParameters.Write(json, call.Query.Parameters, entry.Document);
        }

        WriteText(json, "issuedAccessKey"u8, entry.IssuedKey);
        WriteText(json, "bucket"u8, call.Address.Bucket);
        WriteText(json, "object"u8, call.Address.Key);
        WriteText(json, "versionId"u8, call.Query.FindText("versionId") ?? call.Response.Headers["x-amz-version-id"].ToString());
        WriteText(json, "copySource"u8, call.Header("x-amz-copy-source"));
        if (entry.Objects is { } objects)
        {
            json.WriteStartArray("objects"u8);
            foreach (AuditedObject item in objects)
            {
                json.WriteStartObject();
                WriteText(json, "objectName"u8, item.Key);
                WriteText(json, "versionId"u8, item.Version);
                WriteText(json, "error"u8, item.Error);
                json.WriteEndObject();
            }

            json.WriteEndArray();
        }
    }

    /// <summary>Ends the object "api".</summary>
    private static void WriteAnswer(Utf8JsonWriter json, string? error, int status, long received, long sent, TimeSpan elapsed)
    {
        json.WriteString("status"u8, error ?? "OK");
        json.WriteNumber("statusCode"u8, status);
        json.WriteNumber("rx"u8, received);
        json.WriteNumber("tx"u8, sent);
        // A string of digits, as MinIO has it.
        json.WriteString("timeToResponseInNS"u8, ((long)elapsed.TotalNanoseconds).ToString(CultureInfo.InvariantCulture));
        json.WriteEndObject();
    }

    private static void WriteOrigin(Utf8JsonWriter json, HttpContext http)
    {
        IPAddress? address = http.Connection.RemoteIpAddress;
        WriteText(json, "remotehost"u8, (address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)?.ToString());
        WriteText(json, "forwardedFor"u8, http.Request.Headers["X-Forwarded-For"].ToString());
        WriteText(json, "userAgent"u8, http.Request.Headers.UserAgent.ToString());
    }

    private static void WriteCaller(Utf8JsonWriter json, ApiCall call)
    {
        WriteText(json, "accessKey"u8, ClaimedKey.Find(call));
        WriteText(json, "identity"u8, call.Signature.Identity.Arn);
        WriteText(json, "session"u8, call.Signature.Identity.Session?.Name);
        WriteText(json, "assumedBy"u8, call.Signature.Identity.AssumedBy?.Arn);
    }

    // A request that deletes several objects is decided for each of them, and one whose signature is wrong not at all.
    private static void WriteDecision(Utf8JsonWriter json, ApiCall call)
    {
        AccessDecision decision = call.Decision;
        if (call.IsAuthorizedByKey
            || (decision == default && call.Error?.Code != S3Error.AccessDenied.Code))
        {
            return;
        }

        json.WriteStartObject("decision"u8);
        json.WriteBoolean("allowed"u8, decision.Verdict == AccessVerdict.Allowed);
        json.WriteString("reason"u8, decision.Reason.ToString());
        if (decision.Policy is { } policy)
        {
            WriteText(json, "policy"u8, policy.Kind switch
            {
                PolicyKind.Bucket => "bucket policy",
                PolicyKind.Session => "session policy",
                _ => policy.Name,
            });
            json.WriteNumber("statement"u8, decision.Statement?.Number ?? 0);
            WriteText(json, "sid"u8, decision.Statement?.Sid);
        }

        json.WriteEndObject();
    }

    private static void WriteText(Utf8JsonWriter json, ReadOnlySpan<byte> name, string? text)
    {
        if (text is { Length: > 0 })
        {
            // Half a character would not be text any more.
            int length = text.Length <= MaxText ? text.Length : MaxText - (char.IsHighSurrogate(text[MaxText - 1]) ? 1 : 0);
            json.WriteString(name, text.AsSpan(0, length));
        }
    }

    // Letters of all languages can be searched for as they are. What changes the direction of writing is escaped.
    private static JavaScriptEncoder CreateEncoder()
    {
        var allowed = new TextEncoderSettings(UnicodeRanges.All);
        allowed.ForbidRange(UnicodeRanges.GeneralPunctuation);
        return JavaScriptEncoder.Create(allowed);
    }
}
