using Cairn.Cluster.Membership;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Drives.Mounting;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Formation;

/// <summary>What a node brings into a store.</summary>
public sealed record StoreFormationParts
{
    /// <summary>All nodes.</summary>
    public required ClusterTopology Topology { get; init; }

    /// <summary>This node.</summary>
    public required TopologyNode Own { get; init; }

    /// <summary>The zone that this node was started with, or empty.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The drives of this node; open.</summary>
    public required LocalDriveSet Drives { get; init; }

    public required StorageClassWish Standard { get; init; }

    public required StorageClassWish Reduced { get; init; }

    public required StoreEnvironment Environment { get; init; }

    /// <summary>Pace of gossip and failure detection.</summary>
    public required MembershipOptions Membership { get; init; }

    public QuorumOptions Quorum { get; init; } = new();

    /// <summary>Where clients reach this node.</summary>
    public required string PublicAddress { get; init; }

    public required string ProgramVersion { get; init; }

    /// <summary>Called once, and only where there are other nodes.</summary>
    public required Func<ClusterPort> OpenPort { get; init; }

    /// <summary>Further services that the node offers on its cluster port.</summary>
    public IReadOnlyList<INodeService> Services { get; init; } = [];

    /// <summary>Further settings by their names. A node refuses to start if another one has different values.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> SharedSettings { get; init; } = [];

    /// <summary>Null: the store encrypts nothing.</summary>
    public IMasterKeys? MasterKeys { get; init; }

    public required ILogger Logger { get; init; }
}
