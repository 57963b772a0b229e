using Cairn.Federation.Rules;

namespace Cairn.Federation.Reporting;

/// <summary>The federation as one node sees it. Counts are this node's own, since its start.</summary>
public sealed record SiteStatus
{
    /// <summary>This site.</summary>
    public required MemberStatus Own { get; init; }

    /// <summary>By name.</summary>
    public IReadOnlyList<MemberStatus> Others { get; init; } = [];

    /// <summary>Of buckets that name none.</summary>
    public required ReplicationMode Mode { get; init; }

    /// <summary>Of the whole federation.</summary>
    public ReplicationRules Rules { get; init; } = ReplicationRules.None;

    /// <summary>Sites that must hold a write in that mode, this one among them.</summary>
    public int WriteQuorum { get; init; } = 1;

    /// <summary>So many are connected.</summary>
    public bool HasQuorum { get; init; }

    /// <summary>Towards all other sites together.</summary>
    public ReplicationLag Lag { get; init; }

    /// <summary>Bytes a second: the limit that counts now (0: none), the last second, and the busiest one.</summary>
    public (long Limit, long Current, long Peak) Bandwidth { get; init; }

    /// <summary>Conflicts that were found, and so resolved.</summary>
    public IReadOnlyDictionary<ConflictStrategy, long> Conflicts { get; init; } = new Dictionary<ConflictStrategy, long>();

    /// <summary>What is wrong, and what to do, in sentences.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>What an operator should know although nothing is wrong, in sentences.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
