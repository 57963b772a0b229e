namespace Cairn.Client.Admin;

/// <summary>A receiver of events, and how the delivery to it stands.</summary>
public sealed record EventTargetReport
{
    /// <summary>By which the rules of buckets name it.</summary>
    public required string Arn { get; init; }

    /// <summary>unused (no events are kept for it), ok, failing, or missing (in use, but not set on the node that answers).</summary>
    public required string State { get; init; }

    /// <summary>Events that it has taken.</summary>
    public long Sent { get; init; }

    public DateTimeOffset? LastSent { get; init; }

    /// <summary>The time of the oldest change that is not done with; null: there is none.</summary>
    public DateTimeOffset? WaitingSince { get; init; }

    /// <summary>Why the last attempt failed; null: it did not.</summary>
    public string? Error { get; init; }

    public DateTimeOffset? FailingSince { get; init; }

    /// <summary>When events were last dropped because the change log was full; null: never.</summary>
    public DateTimeOffset? LostAt { get; init; }

    /// <summary>The events that it has refused, each with its key and the reason; null if there are none.</summary>
    public IReadOnlyList<string>? Quarantined { get; init; }
}
