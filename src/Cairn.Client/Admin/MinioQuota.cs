using System.Text.Json;

namespace Cairn.Client.Admin;

/// <summary>A quota as MinIO's clients send it, and as MinIO exports it.</summary>
public static class MinioQuota
{
    /// <returns>Bytes; 0: no quota.</returns>
    /// <exception cref="FormatException">The document is malformed, or asks for another limit than a hard one on size.</exception>
    public static long Parse(ReadOnlyMemory<byte> document)
    {
        try
        {
            using var parsed = JsonDocument.Parse(document);
            JsonElement root = parsed.RootElement;
            bool isHard = !root.TryGetProperty("quotatype", out JsonElement type) || type.GetString() is "hard" or "";
            return !isHard || Number(root, "rate") > 0 || Number(root, "requests") > 0
                ? throw new FormatException("Only hard size quotas are supported. Omit rate, requests and other quota types.")
                : Number(root, "size") is > 0 and long size ? size : Number(root, "quota");
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            throw new FormatException("""A quota is a JSON object such as {"size":1000000,"quotatype":"hard"}.""", failure);
        }
    }

    private static long Number(JsonElement root, string name) => !root.TryGetProperty(name, out JsonElement value) ? 0
        : value.TryGetInt64(out long number) && number >= 0 ? number
        : throw new FormatException($"{name} must be an integer from 0 to {long.MaxValue}.");
}
