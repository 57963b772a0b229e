using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Objects.Safety;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ViewQuestion))]
[JsonSerializable(typeof(NodeView))]
internal sealed partial class SafetyJson : JsonSerializerContext;
