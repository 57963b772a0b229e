using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cairn.Delivery.Replication;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(RemoteTarget[]))]
[JsonSerializable(typeof(ReplicationCheckpoint))]
[JsonSerializable(typeof(ReplicaTask))]
[JsonSerializable(typeof(ReplicaOutcome))]
internal sealed partial class ReplicationJson : JsonSerializerContext;
