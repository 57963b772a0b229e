using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Cluster.Measurement;

/// <summary>Generated serialization of the messages that measure links.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LinkQuestion))]
[JsonSerializable(typeof(LinkSample))]
[JsonSerializable(typeof(ReservationAnswer))]
[JsonSerializable(typeof(ReservationQuestion))]
internal sealed partial class LinkJson : JsonSerializerContext;
