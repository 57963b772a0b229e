using System.Text.Json.Serialization;

namespace Cairn.Objects.Inventory;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(InventorySettings))]
internal sealed partial class InventoryJson : JsonSerializerContext;
