using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Api.Metrics.History;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(HistoryExcerpt))]
[JsonSerializable(typeof(HistoryRange))]
[JsonSerializable(typeof(SavedHistory))]
internal sealed partial class HistoryJson : JsonSerializerContext;
