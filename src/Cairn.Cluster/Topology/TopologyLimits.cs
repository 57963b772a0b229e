namespace Cairn.Cluster.Topology;

/// <summary>Limits on what the arguments may expand to. They catch typing mistakes.</summary>
public static class TopologyLimits
{
    /// <summary>The maximum size of one {N...M} range, which is the same as in other products.</summary>
    public const int MaxRangeNumbers = 10_000;

    /// <summary>
    /// The maximum number of drives on one node. Every drive runs a RocksDB instance with its own memory and threads.
    /// </summary>
    public const int MaxDrivesPerNode = 256;

    /// <summary>The maximum number of nodes in a cluster, which matches the limit of membership.</summary>
    public const int MaxNodes = 1_024;

    /// <summary>
    /// The maximum number of drives in a cluster. The layout numbers them in two bytes, which leaves room to grow.
    /// </summary>
    public const int MaxDrives = 16_384;

    /// <summary>
    /// The default cluster port is this far above the API port. The console uses the port in between.
    /// </summary>
    public const int ClusterPortOffset = 2;
}
