using System.Text.Json.Serialization;
using Cairn.Primitives.Clocks;

namespace Cairn.Objects.Clocks;

[JsonSourceGenerationOptions(RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(RecordedTime))]
internal sealed partial class RecordedTimeJson : JsonSerializerContext;
