namespace Cairn.Federation.Reporting;

/// <summary>One site as this node sees it. For the node's own site, all that is about an exchange is left out.</summary>
public sealed record MemberStatus(SiteMember Member, SiteState State)
{
    /// <summary>Of its program; empty: not heard yet.</summary>
    public string Version { get; init; } = "";

    /// <summary>Null: not since this node started.</summary>
    public DateTimeOffset? LastSeen { get; init; }

    public TimeSpan? RoundTrip { get; init; }

    /// <summary>How far its clock is ahead of this node's; negative: behind.</summary>
    public TimeSpan? ClockLead { get; init; }

    public BreakerState Breaker { get; init; }

    /// <summary>Why it cannot be reached, or what of it cannot be taken in; null: nothing.</summary>
    public string? Problem { get; init; }

    /// <summary>Changes of this site's log that it has not merged; null: it does not follow the log, and will compare.</summary>
    public long? Pending { get; init; }

    /// <summary>The age of the oldest of them: what would be lost with this site.</summary>
    public TimeSpan Behind { get; init; }

    /// <summary>The bytes of this site that wait in its transfer queue.</summary>
    public long QueuedBytes { get; init; }

    /// <summary>This site has all that the other one had at this time, with the data. Null if no such time is known.</summary>
    public DateTimeOffset? Complete { get; init; }

    public ReplicationLag Lag { get; init; }

    public StreamCounts Counts { get; init; }

    /// <summary>While this site compares itself with that one: the versions looked at, and those brought. Otherwise null.</summary>
    public (long Seen, long Changed)? Comparing { get; init; }

    /// <summary>When that last came to its end.</summary>
    public DateTimeOffset? Compared { get; init; }

    /// <summary>The names that mean something else at that site, such as user/ana.</summary>
    public IReadOnlyList<string> Clashes { get; init; } = [];

    /// <summary>Describes what only an administrator can fix, or is null: those clashes, or a release that is too old.</summary>
    public string? Obstacle { get; init; }
}
