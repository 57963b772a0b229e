using System.Text.Json.Serialization;
using Cairn.Objects.Locks;

namespace Cairn.Objects.Sites;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(SiteIdentity))]
[JsonSerializable(typeof(BucketLock))]
[JsonSerializable(typeof(IReadOnlyList<KeyValuePair<string, string>>), TypeInfoPropertyName = "Pairs")]
internal sealed partial class ReplicaJson : JsonSerializerContext;
