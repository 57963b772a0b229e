using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary>The node in whose container this command runs. A restart of that node ends the command too.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="IsCertain">False if the command may share only the node's network, and survive it.</param>
internal sealed record HostingNode(string Name, bool IsCertain)
{
    private const string FirstProcess = "/proc/1/comm";

    public static async Task<HostingNode?> FindAsync(ClusterStatus status, Uri endpoint, CancellationToken stop)
    {
        bool isCertain = Environment.ProcessId != 1 && File.Exists(FirstProcess)
            && await File.ReadAllTextAsync(FirstProcess, stop) == "cairn\n";
        if (!isCertain && Environment.GetEnvironmentVariable("container") is not { Length: > 0 })
        {
            return null;
        }

        List<string> local = [];
        foreach (NodeStatus node in status.Nodes)
        {
            if (Uri.TryCreate(node.Address, UriKind.Absolute, out Uri? url) && await IsLocalAsync(url.IdnHost, stop))
            {
                local.Add(node.Name);
            }
        }

        // No name is local behind virtual addresses, and several can be in the host's network.
        return local is [var only] ? new(only, isCertain)
            : endpoint.IsLoopback ? new(status.AnsweredBy, isCertain && local.Count == 0)
            : null;
    }

    private static async Task<bool> IsLocalAsync(string host, CancellationToken stop)
    {
        try
        {
            IPAddress[] addresses = await Dns.GetHostAddressesAsync(host, stop);
            return NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(card => card.GetIPProperties().UnicastAddresses)
                .Any(own => addresses.Contains(own.Address));
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            return false;
        }
    }
}
