namespace Cairn.Cluster.Transport;

/// <summary>The services of a node. The numbers are part of the wire protocol, so never renumber them.</summary>
public static class ServiceNumbers
{
    /// <summary>Drives of the node.</summary>
    public const byte Drives = 1;

    /// <summary>Membership: gossip and probes.</summary>
    public const byte Membership = 2;

    /// <summary>Agreement between the nodes on startup and on the layout.</summary>
    public const byte Layout = 3;

    /// <summary>
    /// The status of background jobs, and drive checks. Nodes of the first release do not have this service.
    /// </summary>
    public const byte Jobs = 4;

    /// <summary>
    /// Named requests (questions) from the upper layers.
    /// </summary>
    public const byte Questions = 5;

    /// <summary>The service that a site provides to other sites. It is served only on the port for sites.</summary>
    public const byte Sites = 6;

    /// <summary>The conversion of MinIO's drives. Only nodes that take part in one, or have done so, have it.</summary>
    public const byte Conversion = 7;

    /// <summary>The re-formation of a cluster. Nodes before ProtocolRange.WithRecovery do not have it.</summary>
    public const byte Reform = 8;
}
