using System.Text.Json.Serialization;

namespace Cairn.Objects.Events;

[JsonSerializable(typeof(DeliveryCheckpoint))]
internal sealed partial class EventJson : JsonSerializerContext;
