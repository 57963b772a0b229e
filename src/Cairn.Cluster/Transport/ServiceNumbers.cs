namespace Cairn.Cluster.Transport;

/// <summary>The services of a node. On the wire: never renumber.</summary>
public static class ServiceNumbers
{
    /// <summary>Drives of the node.</summary>
    public const byte Drives = 1;

    /// <summary>Membership: gossip and probes.</summary>
    public const byte Membership = 2;

    /// <summary>What nodes agree on: start, layout.</summary>
    public const byte Layout = 3;

    /// <summary>Background work: how it stands, and checks of drives. Nodes of the first release do not have it.</summary>
    public const byte Jobs = 4;

    /// <summary>Named questions of upper layers. Nodes of older releases do not have it.</summary>
    public const byte Questions = 5;

    /// <summary>What a site does for other sites. Served on the port for sites alone.</summary>
    public const byte Sites = 6;

    /// <summary>The conversion of MinIO's drives. Only nodes that take part in one, or have done so, have it.</summary>
    public const byte Conversion = 7;
}
