using System.Text.Json.Serialization;

namespace Cairn.Objects.Backups;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(BackupStatus))]
[JsonSerializable(typeof(LostPeriod[]))]
internal sealed partial class BackupStatusJson : JsonSerializerContext;
