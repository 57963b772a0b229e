using System.Text.Encodings.Web;
using System.Text.Json;

namespace Cairn.Objects.Buckets.Settings;

/// <summary>Settings of a bucket to the content of a document and back; docs/formats/records.md shows it.</summary>
internal static class BucketSettingsCodec
{
    private const int Format = 1;

    /// <summary>Leaves the quotes and brackets of the texts as they are: no page of a browser ever shows them.</summary>
    private static readonly BucketSettingsJson Json = new(new JsonSerializerOptions
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
    });

    public static byte[] Encode(BucketSettings settings)
    {
        StoredBucketSettings stored = new(Format, settings.Bucket, new Dictionary<string, string>(settings.Texts));
        return JsonSerializer.SerializeToUtf8Bytes(stored, Json.StoredBucketSettings);
    }

    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static BucketSettings Decode(ReadOnlyMemory<byte> content)
    {
        StoredBucketSettings? stored;
        try
        {
            stored = JsonSerializer.Deserialize(content.Span, Json.StoredBucketSettings);
        }
        catch (JsonException exception)
        {
            throw RecordFormatException.Malformed("the settings of a bucket are not the expected JSON: " + exception.Message);
        }

        return stored is not { Bucket: not null, Settings: not null } ? throw RecordFormatException.Malformed("the settings name no bucket")
            : stored.Format != Format ? throw RecordFormatException.Newer("bucket settings", stored.Format, Format)
            : new BucketSettings(stored.Bucket, stored.Settings);
    }
}
