using Cairn.Objects.Changes;

namespace Cairn.Delivery.Replication;

/// <summary>Asks another node to replicate one key.</summary>
/// <param name="Target">The target, with its encrypted secret key.</param>
/// <param name="Rules">The digest of the rules to apply. A node that sees other rules declines the task.</param>
/// <param name="Change">The key and its changed versions.</param>
/// <param name="History">What the source may have forgotten. Release 0.4.0 omits it.</param>
internal sealed record ReplicaTask(RemoteTarget Target, string Rules, KeyChange Change, SourceHistory? History)
{
    public static DeliveryTopic<ReplicaTask, ReplicaOutcome> Topic { get; } = new(
        "replicate-key",
        () => ReplicationJson.Default.ReplicaTask,
        () => ReplicationJson.Default.ReplicaOutcome,
        outcome => outcome.Failure is not null);
}
