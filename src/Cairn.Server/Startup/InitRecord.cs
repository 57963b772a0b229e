using System.Text.Json;
using System.Text.Json.Serialization;
using Cairn.Objects.Documents;
using Cairn.Provisioning.Applying;

namespace Cairn.Server.Startup;

/// <summary>The content of the journal of --init. It is stored as JSON.</summary>
internal sealed record InitRecord
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { Converters = { new JsonStringEnumConverter() } };

    /// <summary>Whether any declaration has been applied completely.</summary>
    public bool IsInitialized { get; init; }

    /// <summary>The node that holds the lease, or null if no node does.</summary>
    public string? Holder { get; init; }

    public Dictionary<string, ItemState> Items { get; init; } = [];

    /// <summary>Keeps the fields that a later release adds.</summary>
    [JsonExtensionData]
    public Dictionary<string, JsonElement>? UnknownFields { get; set; }

    public static InitRecord Decode(Document? document) =>
        document is null ? new() : JsonSerializer.Deserialize<InitRecord>(document.Content.Span, Json)!;

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, Json);
}
