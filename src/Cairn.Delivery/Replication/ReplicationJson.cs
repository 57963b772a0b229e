using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Delivery.Replication;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(RemoteTarget[]))]
[JsonSerializable(typeof(ReplicationCheckpoint))]
internal sealed partial class ReplicationJson : JsonSerializerContext;
