using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Client.Admin;

/// <summary>Generated serialization of trace, log, audit, settings and doctor. A document is one line, as events need it.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AdminError))]
[JsonSerializable(typeof(AuditReport))]
[JsonSerializable(typeof(DoctorReport))]
[JsonSerializable(typeof(LogReport))]
[JsonSerializable(typeof(SettingsReport))]
[JsonSerializable(typeof(TraceReport))]
public sealed partial class DiagnosticJson : JsonSerializerContext;
