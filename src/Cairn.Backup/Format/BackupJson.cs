using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Cairn.Backup.Format;

/// <summary>Runs, indexes and pages are JSON, compressed with Brotli.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupRun))]
[JsonSerializable(typeof(PageAddress[]))]
[JsonSerializable(typeof(KeyHistory[]))]
internal sealed partial class BackupJson : JsonSerializerContext
{
    public static byte[] Encode<T>(T value, JsonTypeInfo<T> type)
    {
        using MemoryStream bytes = new();
        using (BrotliStream compressed = new(bytes, CompressionLevel.Optimal))
        {
            JsonSerializer.Serialize(compressed, value, type);
        }

        return bytes.ToArray();
    }

    public static T Decode<T>(byte[] bytes, JsonTypeInfo<T> type, string file)
    {
        try
        {
            using BrotliStream text = new(new MemoryStream(bytes), CompressionMode.Decompress);
            return JsonSerializer.Deserialize(text, type) ?? throw new JsonException();
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or InvalidDataException)
        {
            throw new BackupException($"{file} holds a record that this version of Cairn cannot read. "
                + "Use the version that wrote the backup.");
        }
    }
}
