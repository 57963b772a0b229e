using System.Text.Json;
using System.Text.Json.Serialization;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Tracing;

namespace Cairn.Admin.Live;

/// <summary>Generated serialization of the questions that nodes ask each other for an operator, and of their answers.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AuditQuestion))]
[JsonSerializable(typeof(AuditAnswer))]
[JsonSerializable(typeof(ConsumptionReport))]
[JsonSerializable(typeof(DriveQuestion))]
[JsonSerializable(typeof(DriveAnswer))]
[JsonSerializable(typeof(ReplaceAnswer))]
[JsonSerializable(typeof(KeyUseAnswer))]
[JsonSerializable(typeof(SettingQuestion))]
[JsonSerializable(typeof(TurnAnswer))]
[JsonSerializable(typeof(LogQuestion))]
[JsonSerializable(typeof(LogAnswer))]
[JsonSerializable(typeof(TraceQuestion))]
[JsonSerializable(typeof(TraceAnswer))]
[JsonSerializable(typeof(MachineReport))]
[JsonSerializable(typeof(NodeAdvice))]
[JsonSerializable(typeof(NodeSettings))]
[JsonSerializable(typeof(NoFields))]
[JsonSerializable(typeof(UptimeAnswer))]
internal sealed partial class LiveJson : JsonSerializerContext;
