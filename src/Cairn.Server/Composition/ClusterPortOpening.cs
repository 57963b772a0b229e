using System.Net;
using System.Net.Sockets;
using Cairn.Cluster.Security;
using Cairn.Cluster.Sockets;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Hosting;
using Cairn.Http.Hosting;
using Cairn.Objects.Formation;
using Cairn.Primitives.Resources;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.Server.Composition;

/// <summary>Opens the port for other nodes, on TCP and with what proves that they belong to the cluster.</summary>
internal static class ClusterPortOpening
{
    /// <exception cref="NodeStartException">The port is taken, or the proof is not usable.</exception>
    public static ClusterPort Open(ServerModel model, TopologyNode own, TimeProvider time, ConnectionLimit connections, ILoggerFactory logs)
    {
        ILogger logger = logs.CreateLogger("Cairn.Cluster");
        ClusterSecurity security = ReadSecurity(model, time, logger);
        TcpOptions tcp = new()
        {
            MovedHosts = model.Topology.MovedHosts,
            Connections = connections,
            HasPlainShards = model.HasPlainShards,
        };
        RefusalLog refusals = new(time, logger);
        ListenAddress address = model.ClusterAddress
            ?? new ListenAddress(HostFor(model.Address.Host, AddressesOf(tcp.MovedHosts.Locate(own.Host))), own.ClusterPort);
        return new ClusterPort(
            Listen(address, security, refusals, tcp), new TcpTransport(security, tcp), refusals, logger)
        {
            CertificateEnd = () => security.CertificateEnd,
        };
    }

    /// <summary>Creates links to the other nodes that are independent of a store. They are not started yet.</summary>
    /// <exception cref="NodeStartException">The secret or the certificates are not usable.</exception>
    public static NodeLink[] CreateLinks(ServerModel model, TopologyNode own, ILogger logger)
    {
        if (!model.Topology.IsDistributed)
        {
            return [];
        }

        TransportParts parts = CreateParts(own, logger);
        TcpTransport transport = CreateTransport(model, parts);
        return [.. GetOthers(model, own).Select(name => new NodeLink(model.Topology.AddressOf(name), transport, parts) { Name = name })];
    }

    /// <summary>Asks the other nodes for their releases. This must precede everything that opens the drives.</summary>
    /// <exception cref="FormationException">The cluster runs a release that is too old.</exception>
    /// <exception cref="NodeStartException">The secret or the certificates are not usable.</exception>
    public static async Task CheckReleasesAsync(ServerModel model, ILogger logger, CancellationToken stop)
    {
        if (!model.Topology.IsDistributed)
        {
            return;
        }

        TopologyNode own = await Node.FindOwnNodeAsync(model, logger, stop);
        TransportParts parts = CreateParts(own, NullLogger.Instance);
        TcpTransport transport = CreateTransport(model, parts);
        Dictionary<string, Task<ProtocolRange?>> responses = GetOthers(model, own).ToDictionary(
            name => name, name => PeerRelease.AskAsync(name, model.Topology.AddressOf(name), transport, parts));
        await ReleaseCheck.RunAsync(responses, parts.Time).WaitAsync(stop);
    }

    /// <summary>Creates the parts of a link or a server that is independent of a store.</summary>
    public static TransportParts CreateParts(TopologyNode own, ILogger logger)
    {
        SystemEntropy entropy = new();
        return new TransportParts
        {
            Identity = NodeIdentity.New(own.Name, entropy),
            Time = TimeProvider.System,
            Entropy = entropy,
            Scheduler = new ThreadPoolScheduler(),
            Logger = logger,
        };
    }

    /// <summary>Where the other nodes are listened to when no option says it.</summary>
    /// <param name="api">The address that the S3 API was given; null: all interfaces.</param>
    /// <param name="own">Where the node's own name leads.</param>
    /// <returns>
    /// The API's address if the other nodes come there, too. Null, for all interfaces, if they may use another one: behind
    /// address translation, or where this machine resolves its own name to a loopback address.
    /// </returns>
    internal static IPAddress? HostFor(IPAddress? api, IReadOnlyList<IPAddress> own) =>
        api is not null && own.Count > 0 && own.All(api.Equals) ? api : null;

    private static IEnumerable<string> GetOthers(ServerModel model, TopologyNode own) =>
        model.Topology.Nodes.Where(node => node != own).Select(node => node.Name);

    private static TcpTransport CreateTransport(ServerModel model, TransportParts parts) =>
        new(ReadSecurity(model, parts.Time, parts.Logger), new TcpOptions { MovedHosts = model.Topology.MovedHosts });

    private static IPAddress[] AddressesOf(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host);
        }
        catch (SocketException)
        {
            // The name is not known here; other nodes may know it.
            return [];
        }
    }

    private static ClusterSecurity ReadSecurity(ServerModel model, TimeProvider time, ILogger logger)
    {
        try
        {
            return ClusterSecurity.From(model.ClusterSecret, model.ClusterCertificates, time, logger);
        }
        catch (Exception e) when (e is ArgumentException or CertificateException)
        {
            Setting setting = model.ClusterCertificates is null ? ServerSettings.ClusterSecret : ServerSettings.ClusterCertificates;
            throw new NodeStartException($"{setting.Key}: {e.Message}");
        }
    }

    private static TcpNodeListener Listen(
        ListenAddress address, ClusterSecurity security, RefusalLog refusals, TcpOptions options)
    {
        try
        {
            return TcpNodeListener.Listen(
                new IPEndPoint(address.Host ?? (Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any), address.Port),
                security,
                refusals,
                options);
        }
        catch (SocketException e)
        {
            throw new NodeStartException($"{ServerSettings.ClusterAddress.Key}: cannot listen on {address}: {e.Message}");
        }
    }
}
