using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Http.Errors;
using Cairn.MinioCiphers;

namespace Cairn.Admin.Minio;

/// <summary>How MinIO's clients send documents and want them answered.</summary>
internal static class MinioCalls
{
    /// <summary>What stands for "never" in the answers; a client that finds no time there at all may crash.</summary>
    private static readonly DateTimeOffset Never = DateTimeOffset.UnixEpoch;

    /// <summary>The document of a request that is sent as it is.</summary>
    /// <exception cref="S3Exception">It is missing or damaged.</exception>
    public static async Task<MinioDocument> ReadClearAsync(this AdminCall call) => Read(call, await call.ReadAsync());

    /// <summary>The document of a request that is encrypted under the caller's secret key.</summary>
    /// <exception cref="S3Exception">It is missing or damaged, or another key encrypted it.</exception>
    public static async Task<MinioDocument> ReadSealedAsync(this AdminCall call)
    {
        byte[]? text = await SealedBody.OpenAsync(await call.ReadAsync(), call.Author.Credential.SecretKey, call.Cancellation);
        return text is null
            ? throw new S3Exception(S3Error.InvalidRequest.Because(
                "This operation requires a request body that is encrypted with your secret key."))
            : Read(call, text);
    }

    private static MinioDocument Read(AdminCall call, ReadOnlyMemory<byte> text)
    {
        call.Record(text);
        return new MinioDocument(text);
    }

    public static Task<S3Error?> AnswerClearAsync(this AdminCall call, JsonNode document) =>
        call.AnswerAsync(JsonSerializer.SerializeToUtf8Bytes(document, MinioJson.Default.JsonNode), "application/json");

    public static Task<S3Error?> AnswerSealedAsync(this AdminCall call, JsonNode document) => call.AnswerAsync(
        SealedBody.Seal(
            JsonSerializer.SerializeToUtf8Bytes(document, MinioJson.Default.JsonNode), call.Author.Credential.SecretKey),
        "application/octet-stream");

    /// <summary>Answers 200 without a body: clients take 204 for a failure here.</summary>
    public static Task<S3Error?> AnswerDoneAsync(this AdminCall call) => call.AnswerAsync(default, contentType: null);

    /// <summary>A parameter that the operation cannot do without.</summary>
    /// <exception cref="S3Exception">It is missing.</exception>
    public static string Need(this AdminCall call, string name) =>
        call.Query(name) ?? throw new S3Exception(S3Error.InvalidRequest.Because($"The parameter {name} is missing."));

    /// <summary>Whether a parameter or field with a status asks for "disabled".</summary>
    /// <exception cref="S3Exception">It is another word.</exception>
    public static bool IsDisabled(string? status) => status switch
    {
        "enabled" or "on" => false,
        "disabled" or "off" => true,
        _ => throw new S3Exception(S3Error.InvalidRequest.Because($"The status '{status}' is neither enabled nor disabled.")),
    };

    public static JsonArray ToJson(this IEnumerable<string> names) => [.. names.Select(name => (JsonNode)name)];

    public static string ToJson(this DateTimeOffset? time) => ToJson(time ?? Never);

    public static string ToJson(this DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", System.Globalization.CultureInfo.InvariantCulture);
}
