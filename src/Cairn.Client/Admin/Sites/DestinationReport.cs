namespace Cairn.Client.Admin.Sites;

/// <summary>The exchange with one other site.</summary>
/// <param name="NodeId">Its name.</param>
/// <param name="State">Of the circuit breaker: closed, half-open or open.</param>
/// <param name="Lag">Of what it has taken in.</param>
public sealed record DestinationReport(string NodeId, string State, LagReport Lag)
{
    /// <summary>Changes that it has not taken in; null: it does not follow this site's log, and will compare everything.</summary>
    public long? Pending { get; init; }

    /// <summary>The age of the oldest of them.</summary>
    public double BehindMs { get; init; }

    /// <summary>The bytes of this site that wait in its transfer queue.</summary>
    public long QueuedBytes { get; init; }

    /// <summary>This site has everything that the other one had at this time. Null if no such time is known.</summary>
    public DateTimeOffset? CompleteUntil { get; init; }

    public long EventsReplicated { get; init; }

    public long EventsReceived { get; init; }

    public long BytesSent { get; init; }

    /// <summary>By compression.</summary>
    public long BytesSaved { get; init; }

    /// <summary>While this site compares itself with that one: the versions that it has looked at.</summary>
    public long? ComparedSoFar { get; init; }

    /// <summary>When the last comparison ended.</summary>
    public DateTimeOffset? LastCompared { get; init; }

    public string? LastError { get; init; }
}
