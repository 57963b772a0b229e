using System.Net;

namespace Cairn.Cluster.Topology;

/// <summary>
/// Provides this machine's name and addresses. Production asks the operating system, and tests use a table.
/// </summary>
public interface IHostAddresses
{
    /// <summary>The machine's own name; empty when it has none.</summary>
    string MachineName { get; }

    /// <summary>The addresses of all interfaces, loopback included.</summary>
    IReadOnlyList<IPAddress> GetLocalAddresses();

    /// <summary>
    /// Resolves a host name. The list is empty if the resolver does not know the name, or does not know it yet.
    /// </summary>
    Task<IReadOnlyList<IPAddress>> ResolveAsync(string host, CancellationToken cancellationToken);
}
