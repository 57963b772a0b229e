using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Security.Eras;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(EraRecord))]
internal sealed partial class EraRecordJson : JsonSerializerContext;
