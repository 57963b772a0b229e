using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Objects.Formation;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ReformReport))]
[JsonSerializable(typeof(ReformAdmission))]
[JsonSerializable(typeof(ReformPlan))]
[JsonSerializable(typeof(string[]))]
internal sealed partial class ReformJson : JsonSerializerContext;
