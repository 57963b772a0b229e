using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Client.Admin;

/// <summary>Generated serialization of what is asked of all nodes. A document is one line, as events need it.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AdminError))]
[JsonSerializable(typeof(AuditReport))]
[JsonSerializable(typeof(DoctorReport))]
[JsonSerializable(typeof(DriveReport))]
[JsonSerializable(typeof(KeyUsageReport))]
[JsonSerializable(typeof(LogReport))]
[JsonSerializable(typeof(NetworkProgress))]
[JsonSerializable(typeof(NetworkReport))]
[JsonSerializable(typeof(RestartReport))]
[JsonSerializable(typeof(SettingChange))]
[JsonSerializable(typeof(SettingsReport))]
[JsonSerializable(typeof(StoreReport))]
[JsonSerializable(typeof(TraceReport))]
public sealed partial class DiagnosticJson : JsonSerializerContext;
