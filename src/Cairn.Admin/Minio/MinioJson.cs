using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Cairn.Admin.Minio;

/// <summary>Writes documents without reflection.</summary>
[JsonSerializable(typeof(JsonNode))]
internal sealed partial class MinioJson : JsonSerializerContext;
