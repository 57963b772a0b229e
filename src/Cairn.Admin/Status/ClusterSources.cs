using Cairn.Cluster.Membership;
using Cairn.Cluster.Questions;
using Cairn.Objects.Formation;
using Cairn.Objects.Jobs;
using Cairn.Objects.Layout;

namespace Cairn.Admin.Status;

/// <summary>Where the API finds what it tells of the nodes.</summary>
public sealed record ClusterSources
{
    public required string Deployment { get; init; }

    /// <summary>What the layout calls this node.</summary>
    public required string OwnNode { get; init; }

    /// <summary>The version of the program that this node runs.</summary>
    public required string Version { get; init; }

    /// <summary>Cluster address by the name of the node, this one included; empty of a node alone.</summary>
    public required IReadOnlyDictionary<string, string> ClusterAddresses { get; init; }

    /// <summary>The same of nodes that only the layout names; null of a node alone.</summary>
    public Func<string, string>? AddressOf { get; init; }

    /// <summary>The one that is in force now.</summary>
    public required Func<StoreLayout> Layout { get; init; }

    /// <summary>Null of a store whose layout is given.</summary>
    public LayoutAdministration? Administration { get; init; }

    /// <summary>Replaces drives of this node. It is null if the store has no drive folders.</summary>
    public DriveReplacement? Replacement { get; init; }

    /// <summary>Background work of all nodes; null: there is only this one.</summary>
    public ClusterJobs? Jobs { get; init; }

    /// <summary>Asks all nodes; null: there is only this one.</summary>
    public ClusterQuestions? Questions { get; init; }

    /// <summary>Tells when the certificate ends that this node shows to the others; null of a node alone.</summary>
    public Func<DateTimeOffset?>? CertificateEnd { get; init; }

    /// <summary>How long a node may be failed before it is drained; zero: never.</summary>
    public TimeSpan AutoDrainAfter { get; init; }

    /// <summary>Nobody has set the parity of a storage class.</summary>
    public bool IsDefaultCode { get; init; } = true;

    /// <summary>Null of a node alone.</summary>
    public MembershipAgent? Membership { get; init; }
}
