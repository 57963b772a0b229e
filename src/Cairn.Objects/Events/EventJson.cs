using System.Text.Json.Serialization;

namespace Cairn.Objects.Events;

[JsonSerializable(typeof(DeliveryCheckpoint))]
[JsonSerializable(typeof(EventTask))]
[JsonSerializable(typeof(EventOutcome))]
internal sealed partial class EventJson : JsonSerializerContext;
