using System.Text.Json;

namespace Cairn.MinioDrives.Formats;

/// <summary>Reads optional fields of the JSON that Go writes, where null, empty and absent mean the same.</summary>
internal static class JsonFields
{
    public static JsonElement? Find(this JsonElement json, string name) =>
        json.TryGetProperty(name, out JsonElement value) && value.ValueKind != JsonValueKind.Null ? value : null;

    public static string GetText(this JsonElement json, string name) => json.Find(name)?.GetString() ?? "";

    public static JsonElement[] GetItems(this JsonElement json, string name) => json.Find(name)?.EnumerateArray().ToArray() ?? [];
}
