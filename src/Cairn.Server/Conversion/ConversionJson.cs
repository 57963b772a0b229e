using System.Text.Json.Serialization;
using Cairn.Server.Conversion.Nodes;

namespace Cairn.Server.Conversion;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(ConversionRecord))]
[JsonSerializable(typeof(NodeReport))]
internal sealed partial class ConversionJson : JsonSerializerContext;
