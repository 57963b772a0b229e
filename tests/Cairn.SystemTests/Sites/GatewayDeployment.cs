using Cairn.SystemTests.Chaos;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Sites;

/// <summary>Three nodes with the environment that rs3gw documents for high availability, each in a network namespace of its own.</summary>
/// <remarks>The addresses of that environment exist inside the namespaces alone. The only addition is the root credential.</remarks>
internal sealed class GatewayDeployment : IAsyncDisposable
{
    private static readonly string[] Hosts = ["192.168.1.10", "192.168.1.11", "192.168.1.12"];

    private GatewayDeployment()
    {
        Network = NodeNetwork.Create(Hosts.Length, Hosts);
        Nodes = [.. Hosts.Select((host, number) => ProcessNode.Prepare(new ProcessNodeOptions
        {
            DriveCount = 1,
            Host = Network.HostOf(number),
            Port = 9000,
            NetworkNamespace = Network.NamespaceOf(number),
            Command = [CairnExecutable.FilePath, "server", "drive1"],
            Environment = new Dictionary<string, string>
            {
                ["RS3GW_CLUSTER_ENABLED"] = "true",
                ["RS3GW_CLUSTER_NODE_ID"] = $"node-{number + 1}",
                ["RS3GW_CLUSTER_ADVERTISE_ADDR"] = $"{host}:9001",
                ["RS3GW_CLUSTER_SEED_NODES"] = string.Join(',', Hosts.Where(other => other != host).Select(other => $"{other}:9001")),
                ["RS3GW_REPLICATION_MODE"] = "quorum",
                ["RS3GW_REPLICATION_FACTOR"] = "3",

                // What other tests set to stay out of each other's way is left to its default here.
                ["CAIRN_ADDRESS"] = "",
                ["CAIRN_CONSOLE_ADDRESS"] = "",
            },
        }))];
    }

    public NodeNetwork Network { get; }

    public ProcessNode[] Nodes { get; }

    public static GatewayDeployment Prepare() => new();

    public async Task StartAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StartAsync()));
        await Task.WhenAll(Nodes.Select(node => SiteProcesses.AwaitHealthyAsync(node, Nodes.Length)));
    }

    /// <summary>Runs curl on the machine of a node.</summary>
    public async Task<string> CurlAsync(int node, params string[] arguments)
    {
        ForeignProgram env = new("/usr/bin/env", Nodes[node].HomeFolder, new Dictionary<string, string> { ["no_proxy"] = "*" });
        return (await env.RunAsync(["ip", "netns", "exec", Network.NamespaceOf(node), "curl", .. arguments])).Output;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ProcessNode node in Nodes)
        {
            await node.DisposeAsync();
        }

        Network.Dispose();
    }
}
