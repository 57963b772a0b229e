using System.Text.Encodings.Web;
using System.Text.Json;

namespace Cairn.Tables;

/// <summary>How tables write and read their own JSON.</summary>
public static class JsonText
{
    /// <summary>Letters of all languages stay as they are. None of this text is put into a page.</summary>
    public static JsonWriterOptions Writing { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static JsonSerializerOptions Options { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static byte[] Encode<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Options);

    public static string EncodeText<T>(T value) => JsonSerializer.Serialize(value, Options);

    /// <param name="json">What this program has stored.</param>
    /// <param name="what">Names it in the message.</param>
    /// <exception cref="TableException">Damaged.</exception>
    public static T Decode<T>(ReadOnlySpan<byte> json, string what)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(json, Options) ?? throw new JsonException("The JSON value is null.");
        }
        catch (JsonException failure)
        {
            throw new TableException(TableError.Damaged, $"{what} cannot be read: {failure.Message}", failure);
        }
    }

    /// <summary>Whether this is one of the ways in which System.Text.Json says that a document has another shape.</summary>
    public static bool IsMalformed(Exception failure) => failure
        is JsonException or InvalidOperationException or KeyNotFoundException or FormatException or ArgumentException or OverflowException;
}
