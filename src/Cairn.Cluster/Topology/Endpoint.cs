using System.Globalization;

namespace Cairn.Cluster.Topology;

/// <summary>
/// The location of a drive: a node's API address and a path on that node. An endpoint without a host is a local path.
/// </summary>
/// <param name="Scheme">Either http or https. It is empty for a local path.</param>
/// <param name="Host">
/// The host in lowercase, without brackets if it is an IPv6 address. It is empty for a local path.
/// </param>
/// <param name="Port">The port of the node's API. It is 0 for a local path.</param>
/// <param name="Path">An absolute path without a trailing slash.</param>
public sealed record Endpoint(string Scheme, string Host, int Port, string Path)
{
    public bool IsLocalPath => Host.Length == 0;

    /// <summary>Returns the canonical notation, however the endpoint was written.</summary>
    public override string ToString() => IsLocalPath
        ? Path
        : $"{Scheme}://{FormatAddress(Host, Port)}{Path}";

    /// <summary>Formats a host and a port, with brackets around an IPv6 address.</summary>
    public static string FormatAddress(string host, int port)
    {
        ArgumentNullException.ThrowIfNull(host);
        return host.Contains(':', StringComparison.Ordinal)
            ? string.Create(CultureInfo.InvariantCulture, $"[{host}]:{port}")
            : string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");
    }
}
