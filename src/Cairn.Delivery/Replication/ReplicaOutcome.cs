using Cairn.Primitives.Jobs;

namespace Cairn.Delivery.Replication;

/// <summary>What an attempt to replicate one key has done. An attempt that failed may still have sent some versions.</summary>
internal sealed class ReplicaOutcome
{
    /// <summary>The ids of the marks of the copies that the target is known to have.</summary>
    public List<ulong> Arrived { get; init; } = [];

    public long SentVersions { get; set; }

    public long SentBytes { get; set; }

    public long SentDeletes { get; set; }

    /// <summary>Null unless the attempt has failed.</summary>
    public DeliveryFailure? Failure { get; set; }

    /// <summary>
    /// What a failed attempt has left to do, or null for the whole change. A version that has arrived must not be retried, because it
    /// would cover what a client has written at the target since then.
    /// </summary>
    public KeyChange? Rest { get; set; }

    /// <summary>The target has a newer copy, so nothing was sent.</summary>
    public bool IsHeld { get; set; }

    /// <summary>The attempt did not start, and must be repeated. This is not a failure.</summary>
    public bool IsPostponed { get; set; }
}
