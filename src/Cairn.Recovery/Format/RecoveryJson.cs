using System.Text.Json.Serialization;

namespace Cairn.Recovery.Format;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, IgnoreReadOnlyProperties = true)]
[JsonSerializable(typeof(StoreManifest))]
[JsonSerializable(typeof(RestoreCheckpoint))]
internal sealed partial class RecoveryJson : JsonSerializerContext;
