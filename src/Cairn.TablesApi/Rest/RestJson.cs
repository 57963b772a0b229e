using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Cairn.Tables.Streaming;

namespace Cairn.TablesApi.Rest;

/// <summary>How the documents of REST are read and written.</summary>
internal static class RestJson
{
    public const string ContentType = "application/json";

    /// <summary>A misspelt field is refused: "dryrun" must not restore, and "tabel" must not write to the default table.</summary>
    public static JsonSerializerOptions Options { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        Converters = { new JsonStringEnumConverter<SourceState>(JsonNamingPolicy.SnakeCaseLower) },
    };

    /// <summary>Says what is wrong with a document without naming types of this program.</summary>
    public static string Explain<T>(JsonException failure, bool hasSecrets)
    {
        string place = $"line {failure.LineNumber + 1}, byte {failure.BytePositionInLine + 1}";
        if (hasSecrets && failure.InnerException is JsonException)
        {
            // The parser's message can quote the rest of the body.
            return $"The body is not valid JSON at {place}. Check its quotes and commas, and write line breaks as \\n.";
        }

        string fields = string.Join(", ", Options.GetTypeInfo<T>().Properties.Select(property => property.Name));
        return failure.InnerException is JsonException syntax
            ? $"The body is not valid JSON at {place}: {syntax.Message.Split(" LineNumber:")[0]}"
            : $"{failure.Path} at {place} is not a field of this request, or its value has the wrong type. "
                + $"The body must be an object with these fields: {fields}.";
    }
}
