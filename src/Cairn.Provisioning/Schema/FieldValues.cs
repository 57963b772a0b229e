using System.Globalization;
using System.Text.Json.Nodes;

namespace Cairn.Provisioning.Schema;

/// <summary>Converts between typed values and their canonical JSON.</summary>
internal static class FieldValues
{
    public static JsonArray FromNames(IEnumerable<string> names) =>
        new([.. names.Distinct().Order(StringComparer.Ordinal).Select(name => (JsonNode)name)]);

    public static string[] ToNames(JsonNode? names) => [.. names?.AsArray().Select(name => (string)name!) ?? []];

    public static JsonObject FromTags(IEnumerable<(string Key, string Value)> tags) =>
        new(tags.OrderBy(tag => tag.Key, StringComparer.Ordinal).Select(tag => KeyValuePair.Create(tag.Key, (JsonNode?)tag.Value)));

    public static string? FromTime(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture);

    public static DateTimeOffset? ToTime(JsonNode? time) =>
        time is null ? null : DateTimeOffset.Parse((string)time!, CultureInfo.InvariantCulture);
}
