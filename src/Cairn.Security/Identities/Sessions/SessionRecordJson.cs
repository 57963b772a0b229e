using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Security.Identities.Sessions;

/// <summary>Generated serialization of what session tokens hold.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(SessionRecord))]
internal sealed partial class SessionRecordJson : JsonSerializerContext;
