using Cairn.Objects.Changes;

namespace Cairn.Objects.Events;

/// <summary>Asks a node to send the event for one change.</summary>
/// <param name="Target">The name of the target.</param>
/// <param name="Bucket">The name of the bucket.</param>
/// <param name="Change">The change, in the form that checkpoints use.</param>
/// <param name="Rules">The bucket's rules that may want the change.</param>
internal sealed record EventTask(string Target, string Bucket, QuarantinedEvent Change, EventRule[] Rules)
{
    public static DeliveryTopic<EventTask, EventOutcome> Topic { get; } = new(
        "send-event", () => EventJson.Default.EventTask, () => EventJson.Default.EventOutcome, outcome => outcome.Failure is not null);
}
