namespace Cairn.Benchmarks.Minio;

/// <summary>The nodes and drives of a compared store.</summary>
internal sealed record StoreShape(string Name, int Nodes, int DrivesPerNode)
{
    public static StoreShape OneNode { get; } = new("1", Nodes: 1, DrivesPerNode: 4);

    public static StoreShape FourNodes { get; } = new("4", Nodes: 4, DrivesPerNode: 1);

    public static IReadOnlyList<StoreShape> All { get; } =
        [OneNode, FourNodes, new("4x4", Nodes: 4, DrivesPerNode: 4), new("16", Nodes: 16, DrivesPerNode: 1)];

    public int Drives => Nodes * DrivesPerNode;

    /// <summary>
    /// The copies in a store that replicates. Three survive two failures, like 2+2 shards. Such a store never keeps two on one node.
    /// </summary>
    public int Copies => Math.Min(Nodes, 3);

    /// <summary>Returns the paths of a node's drives. The first node has the number 0.</summary>
    public string[] ListDrives(string folder, int node) =>
        [.. Enumerable.Range((node * DrivesPerNode) + 1, DrivesPerNode).Select(drive => $"{folder}/drive{drive}")];
}
