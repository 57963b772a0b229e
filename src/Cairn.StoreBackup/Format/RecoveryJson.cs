using System.Text.Json.Serialization;

namespace Cairn.StoreBackup.Format;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, IgnoreReadOnlyProperties = true)]
[JsonSerializable(typeof(StoreManifest))]
[JsonSerializable(typeof(RestoreCheckpoint))]
internal sealed partial class RecoveryJson : JsonSerializerContext;
