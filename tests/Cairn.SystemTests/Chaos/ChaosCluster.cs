namespace Cairn.SystemTests.Chaos;

/// <summary>Four real nodes that start with two drives each, and the network between them.</summary>
internal sealed class ChaosCluster : IAsyncDisposable
{
    public const int NodeCount = 4;
    private const int FirstDrives = 2;

    private readonly List<ChaosNode> _nodes = [];

    private ChaosCluster(NodeNetwork network) => Network = network;

    public NodeNetwork Network { get; }

    public IReadOnlyList<ChaosNode> Nodes => _nodes;

    /// <summary>Starts the nodes, and does not wait until they are ready.</summary>
    public static async Task<ChaosCluster> LaunchAsync(bool hasOwnClocks)
    {
        var cluster = new ChaosCluster(NodeNetwork.Create(NodeCount));
        try
        {
            List<string> endpoints = [];
            for (int index = 0; index < NodeCount; index++)
            {
                var node = new ChaosNode(index, cluster.Network, hasOwnClocks);
                cluster._nodes.Add(node);
                while (node.Drives.Count < FirstDrives)
                {
                    ChaosDrive drive = await node.MountDriveAsync();
                    drive.IsActive = true;
                    endpoints.Add(node.EndpointOf(drive));
                }
            }

            foreach (ChaosNode node in cluster.Nodes)
            {
                node.Process.DriveArguments = endpoints;
                node.Launch();
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the used space of each drive in MiB, node by node.</summary>
    public long[][] MeasureSpace() =>
        [.. _nodes.Select(node => node.Drives.Select(drive => drive.UsedBytes >> 20).ToArray())];

    public async ValueTask DisposeAsync()
    {
        foreach (ChaosNode node in _nodes)
        {
            await node.DisposeAsync();
        }

        Network.Dispose();
    }
}
