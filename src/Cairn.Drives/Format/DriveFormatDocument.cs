using System.Text.Json.Serialization;

namespace Cairn.Drives.Format;

/// <summary>The JSON representation of format.json.</summary>
internal sealed record DriveFormatDocument
{
    [JsonPropertyName("version")]
    public int Version { get; init; }

    [JsonPropertyName("deployment")]
    public string Deployment { get; init; } = string.Empty;

    [JsonPropertyName("drive")]
    public string Drive { get; init; } = string.Empty;

    [JsonPropertyName("drives")]
    public IReadOnlyList<string> Drives { get; init; } = [];

    [JsonPropertyName("epoch")]
    public long Epoch { get; init; }
}
