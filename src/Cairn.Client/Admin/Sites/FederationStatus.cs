namespace Cairn.Client.Admin.Sites;

/// <summary>The federation as the node that answers sees it. A node here is a site: one store, be it a whole cluster.</summary>
public sealed record FederationStatus
{
    /// <summary>False: this store is no site, and all other fields are empty.</summary>
    public bool Enabled { get; init; }

    /// <summary>The name of this site.</summary>
    public string NodeId { get; init; } = "";

    /// <summary>Of this site: starting, joining, active, leaving or left.</summary>
    public string State { get; init; } = "";

    /// <summary>healthy, degraded, or critical: writes in the default mode are refused.</summary>
    public string Status { get; init; } = "";

    public int TotalNodes { get; init; }

    public int HealthyNodes { get; init; }

    public int FailedNodes { get; init; }

    /// <summary>async, quorum or sync: of buckets that name none.</summary>
    public string ReplicationMode { get; init; } = "";

    /// <summary>As configured. Every site holds everything that no rule keeps from it, whatever this says.</summary>
    public int ReplicationFactor { get; init; }

    /// <summary>Sites that must hold a write before it is answered.</summary>
    public int WriteQuorum { get; init; }

    public bool HasQuorum { get; init; }

    /// <summary>What is wrong, and what to do.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>What an operator should know although nothing is wrong. Older servers omit it.</summary>
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>The names that mean something else at another site, such as user/ana. Older servers omit it.</summary>
    public IReadOnlyList<string>? Clashes { get; init; }

    public string Version { get; init; } = "";

    public DateTimeOffset Timestamp { get; init; }
}
