using System.Globalization;
using System.Net;

namespace Cairn.Cluster.Topology;

/// <summary>
/// Determines which node of the topology this process is, from an option or from the machine's name and addresses.
/// </summary>
/// <remarks>
/// The option takes precedence, because nothing else works behind address translation, or with names that only a load
/// balancer resolves. Without the option, the node must also listen on the endpoint's port, which distinguishes several
/// nodes on one machine.
/// </remarks>
public static class OwnNode
{
    /// <summary>Finds this node in the topology.</summary>
    /// <param name="topology">The topology, which is the same on all nodes.</param>
    /// <param name="apiPort">The port on which this node's API listens.</param>
    /// <param name="told">
    /// The host, or host and port, that an option specifies. If it is null, the node is detected.
    /// </param>
    /// <param name="addresses">Provides this machine's addresses, and resolves names.</param>
    /// <param name="cancellationToken">Cancels the name lookups.</param>
    public static async Task<OwnNodeVerdict> FindAsync(
        ClusterTopology topology,
        int apiPort,
        string? told,
        IHostAddresses addresses,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(topology);
        ArgumentNullException.ThrowIfNull(addresses);
        if (!topology.IsDistributed)
        {
            return Found(topology.Nodes[0]);
        }

        if (told is not null)
        {
            return FindTold(topology, apiPort, told);
        }

        string machine = addresses.MachineName.TrimEnd('.').ToLowerInvariant();
        HashSet<IPAddress> local = [.. addresses.GetLocalAddresses().Select(Normalize)];
        string[] hosts = [.. topology.Nodes.Select(node => node.Host).Distinct(StringComparer.Ordinal)];
        IReadOnlyList<IPAddress>[] resolved = await Task.WhenAll(hosts.Select(topology.MovedHosts.Locate).Select(ResolveAsync));
        HashSet<string> own = [.. hosts.Where((host, i) => host == machine || resolved[i].Any(IsLocal))];
        string[] unknown = [.. hosts.Where((host, i) => resolved[i].Count == 0 && !own.Contains(host))];
        if (own.Count == 0)
        {
            // In Docker Swarm, a service's name resolves to a virtual address, and tasks.NAME to its containers.
            // A service with several containers is not one node.
            foreach (string host in hosts.Except(unknown).Where(host => host.AsSpan().IndexOfAny('.', ':') < 0))
            {
                IReadOnlyList<IPAddress> tasks = await ResolveAsync("tasks." + topology.MovedHosts.Locate(host));
                if (tasks.Count > 0 && tasks.All(task => !IPAddress.IsLoopback(task) && IsLocal(task)))
                {
                    own.Add(host);
                }
            }
        }

        TopologyNode[] here = [.. topology.Nodes.Where(node => own.Contains(node.Host))];
        return Judge(topology, apiPort, here, unknown);

        Task<IReadOnlyList<IPAddress>> ResolveAsync(string host) => IPAddress.TryParse(host, out IPAddress? literal)
            ? Task.FromResult<IReadOnlyList<IPAddress>>([literal])
            : addresses.ResolveAsync(host, cancellationToken);

        bool IsLocal(IPAddress address) => IPAddress.IsLoopback(Normalize(address)) || local.Contains(Normalize(address));
    }

    private static OwnNodeVerdict Judge(
        ClusterTopology topology, int apiPort, TopologyNode[] here, string[] unknown)
    {
        TopologyNode[] matches = [.. here.Where(node => node.Port == apiPort)];
        if (matches.Length == 1)
        {
            return Found(matches[0]);
        }

        if (matches.Length > 1)
        {
            return Refused(
                $"{Join(matches)} all refer to this node; accepted: each node once, or --node to identify this node");
        }

        if (unknown.Length > 0)
        {
            return new OwnNodeVerdict(
                OwnNodeOutcome.NotYet,
                null,
                $"no endpoint matches this node so far, and {string.Join(", ", unknown)} cannot be resolved yet. "
                + "This node keeps trying. Check DNS or /etc/hosts (in Docker Swarm, each node needs a service of its "
                + "name, with 'endpoint_mode: dnsrr'), or identify this node with --node");
        }

        string port = apiPort.ToString(CultureInfo.InvariantCulture);
        return here.Length > 0
            ? Refused($"{Join(here)} is this machine, but this node listens on port {port}; "
                + "accepted: a listen address with the same port as the endpoint")
            : Refused($"none of {Join(topology.Nodes)} is this machine, judging by its name and its addresses; "
                + "accepted: endpoints that name this node (in Docker Swarm, a service for each node, with "
                + "'endpoint_mode: dnsrr' under 'deploy'), --moved-hosts if the hosts have new addresses, or --node to identify it");
    }

    private static OwnNodeVerdict FindTold(ClusterTopology topology, int apiPort, string told)
    {
        string wanted = told.ToLowerInvariant();
        TopologyNode[] named =
            [.. topology.Nodes.Where(node => node.Name == wanted || node.Host == wanted.Trim('[', ']'))];
        TopologyNode[] matches = named.Length > 1 ? [.. named.Where(node => node.Port == apiPort)] : named;
        return matches.Length == 1
            ? Found(matches[0])
            : Refused($"the name given for this node is '{told}'; accepted: one of {Join(topology.Nodes)}");
    }

    // Makes addresses comparable: an IPv4-mapped address becomes IPv4, and an IPv6 address loses its scope ID.
    private static IPAddress Normalize(IPAddress address) => address.IsIPv4MappedToIPv6
        ? address.MapToIPv4()
        : new IPAddress(address.GetAddressBytes());

    private static string Join(IEnumerable<TopologyNode> nodes) => string.Join(", ", nodes.Select(node => node.Name));

    private static OwnNodeVerdict Found(TopologyNode node) => new(OwnNodeOutcome.Found, node, "");

    private static OwnNodeVerdict Refused(string reason) => new(OwnNodeOutcome.Refused, null, reason);
}
