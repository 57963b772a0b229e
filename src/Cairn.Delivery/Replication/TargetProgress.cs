namespace Cairn.Delivery.Replication;

/// <summary>What the node that works for a target knows of it, for metrics.</summary>
/// <param name="Target">The target.</param>
/// <param name="State">As it is in memory.</param>
/// <param name="WaitingSince">The time of the change that is being sent; null: none is.</param>
public sealed record TargetProgress(RemoteTarget Target, ReplicationCheckpoint State, DateTimeOffset? WaitingSince);
