using System.Text.Json.Serialization;

namespace Cairn.Server.Conversion;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(ConversionRecord))]
internal sealed partial class ConversionJson : JsonSerializerContext;
