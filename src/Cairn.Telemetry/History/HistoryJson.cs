using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Telemetry.History;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(HistoryExcerpt))]
[JsonSerializable(typeof(HistoryRange))]
[JsonSerializable(typeof(SavedHistory))]
public sealed partial class HistoryJson : JsonSerializerContext;
