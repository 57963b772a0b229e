using System.Globalization;
using System.Text.Json;
using Cairn.Http.Errors;
using Cairn.Security.Policies.Documents;

namespace Cairn.Admin.Minio;

/// <summary>A document of MinIO's administration. Fields that are absent, null or empty are not given.</summary>
/// <remarks>Failure: a field of another kind ends the request with the field's name.</remarks>
internal sealed class MinioDocument
{
    private readonly JsonElement _root;

    public MinioDocument(ReadOnlyMemory<byte> json)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            _root = document.RootElement.Clone();
            if (!JsonTexts.AreValid(json.Span))
            {
                throw new S3Exception(S3Error.InvalidRequest.Because("The document contains a string that is not valid Unicode."));
            }
        }
        catch (JsonException failure)
        {
            throw new S3Exception(S3Error.InvalidRequest.Because($"The document cannot be read: {failure.Message}"));
        }

        if (_root.ValueKind != JsonValueKind.Object)
        {
            throw new S3Exception(S3Error.InvalidRequest.Because("The document is not a JSON object."));
        }
    }

    public string? Text(string name) => Find(name) switch
    {
        null => null,
        { ValueKind: JsonValueKind.String } text => text.GetString() is { Length: > 0 } value ? value : null,
        _ => throw Wrong(name, "a string"),
    };

    public string NeedText(string name) => Text(name) ?? throw Wrong(name, "a string");

    public IReadOnlyList<string> Texts(string name) => Find(name) switch
    {
        null => [],
        { ValueKind: JsonValueKind.Array } list when list.EnumerateArray().All(item => item.ValueKind == JsonValueKind.String) =>
            [.. list.EnumerateArray().Select(item => item.GetString()!)],
        _ => throw Wrong(name, "a list of strings"),
    };

    public int? Number(string name) => Find(name) switch
    {
        null => null,
        { ValueKind: JsonValueKind.Number } number when number.TryGetInt32(out int value) => value,
        _ => throw Wrong(name, "an integer"),
    };

    public bool IsTrue(string name) => Find(name) switch
    {
        null or { ValueKind: JsonValueKind.False } => false,
        { ValueKind: JsonValueKind.True } => true,
        _ => throw Wrong(name, "true or false"),
    };

    /// <summary>Null: not given, or the time that stands for "never".</summary>
    public DateTimeOffset? Time(string name)
    {
        if (Text(name) is not { } text)
        {
            return null;
        }

        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time.Year <= 1970 ? null : time
            : throw Wrong(name, "a timestamp");
    }

    /// <summary>The JSON of a policy; some clients send it as a text, others as it is.</summary>
    public string? Policy(string name) => Find(name) switch
    {
        null => null,
        { ValueKind: JsonValueKind.String } => Text(name),
        { } policy => policy.GetRawText(),
    };

    private static S3Exception Wrong(string name, string wanted) =>
        new(S3Error.InvalidRequest.Because($"The field {name} must be {wanted}."));

    private JsonElement? Find(string name) =>
        _root.TryGetProperty(name, out JsonElement value) && value.ValueKind != JsonValueKind.Null ? value : null;
}
