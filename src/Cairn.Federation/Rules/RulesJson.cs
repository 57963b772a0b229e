using System.Text.Json.Serialization;

namespace Cairn.Federation.Rules;

/// <summary>Rules as people write them: a field that is not known is a mistake.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true,
    MaxDepth = 32)]
[JsonSerializable(typeof(ReplicationRules))]
internal sealed partial class RulesJson : JsonSerializerContext;
