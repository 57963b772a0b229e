using Cairn.Cluster.Transport;

namespace Cairn.Federation;

/// <summary>What an operator says of a site. The same on all of its nodes.</summary>
public sealed record SiteOptions
{
    /// <summary>What people call it; null: a name is made of its id.</summary>
    public string? Name { get; init; }

    /// <summary>Where other sites reach it: one node, or several of a cluster.</summary>
    public required IReadOnlyList<NodeAddress> Addresses { get; init; }

    /// <summary>Sites to begin with; they tell of all others.</summary>
    public IReadOnlyList<NodeAddress> Seeds { get; init; } = [];

    /// <summary>Writes wait only for sites of the same region.</summary>
    public string Region { get; init; } = "";

    /// <summary>For the strategy site-priority: the lowest number wins.</summary>
    public int Priority { get; init; } = 100;

    /// <summary>Counts where no rule names a mode.</summary>
    public ReplicationMode Mode { get; init; }

    /// <summary>Sites that have to be known before a majority of them counts; fewer where there are fewer seeds.</summary>
    public int Factor { get; init; } = 2;

    /// <summary>Buckets that are never shared.</summary>
    public IReadOnlyList<string> LocalBuckets { get; init; } = [];

    /// <summary>Of the program.</summary>
    public string Version { get; init; } = "";

    /// <summary>How often each site is asked how it is.</summary>
    public TimeSpan Heartbeat { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A site that is silent for so long has failed. That is a hint for people: nothing is decided by it.</summary>
    public TimeSpan FailureAfter { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Removals are remembered at least so long, so that they are forgotten in bulk. Safety does not depend on it.</summary>
    public TimeSpan RemovalsKept { get; init; } = TimeSpan.FromMinutes(10);

    public TimeSpan ConflictsKept { get; init; } = TimeSpan.FromDays(30);

    /// <summary>How often all that two sites hold is compared.</summary>
    public TimeSpan ComparePeriod { get; init; } = TimeSpan.FromDays(7);
}
