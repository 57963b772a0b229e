using System.Text.Json.Serialization;

namespace Cairn.Server.Salvage;

/// <summary>Generated serialization of the report.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(SalvageLine))]
internal sealed partial class SalvageJson : JsonSerializerContext;
