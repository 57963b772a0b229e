using System.Net;
using System.Net.NetworkInformation;

namespace Cairn.Cluster.Topology;

/// <summary>Gets the machine's name and addresses from the operating system.</summary>
public sealed class SystemHostAddresses : IHostAddresses
{
    public string MachineName => Dns.GetHostName();

    public IReadOnlyList<IPAddress> GetLocalAddresses() =>
    [
        .. NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(card => card.GetIPProperties().UnicastAddresses)
            .Select(unicast => unicast.Address),
    ];

    public async Task<IReadOnlyList<IPAddress>> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(host, cancellationToken);
        }
        catch (System.Net.Sockets.SocketException)
        {
            // Whatever the reason, the name cannot be resolved at the moment. The caller tries again later.
            return [];
        }
    }
}
