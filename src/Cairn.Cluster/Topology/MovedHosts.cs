using System.Net;

namespace Cairn.Cluster.Topology;

/// <summary>The current addresses of hosts that the layout knows by their former addresses.</summary>
/// <remarks>
/// Purpose: the layout permanently names a node by its host. DNS can point a host name to a new address, but it cannot
/// redirect an IP address. Only connections use the new address. Names, arguments and certificates keep the former one.
/// Invariant: the mapping is applied only once, so two hosts may swap their addresses.
/// </remarks>
public sealed class MovedHosts
{
    private readonly Dictionary<string, string> _moves;

    private MovedHosts(Dictionary<string, string> moves) => _moves = moves;

    public static MovedHosts None { get; } = new([]);

    /// <summary>Reads pairs such as 10.0.0.1=10.1.0.1, separated by commas.</summary>
    /// <returns>Null if a pair is malformed, or if a former host appears twice.</returns>
    public static MovedHosts? TryParse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        Dictionary<string, string> moves = new(StringComparer.Ordinal);
        foreach (string pair in text.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            string?[] hosts = [.. pair.Split('=', StringSplitOptions.TrimEntries).Select(TryNormalize)];
            if (hosts is not [{ } former, { } present] || !moves.TryAdd(former, present))
            {
                return null;
            }
        }

        return new MovedHosts(moves);
    }

    /// <summary>Returns the name or address at which a host of the endpoints is reached.</summary>
    public string Locate(string host) => _moves.GetValueOrDefault(host, host);

    private static string? TryNormalize(string text)
    {
        string host = text.Trim('[', ']').TrimEnd('.').ToLowerInvariant();
        if (IPAddress.TryParse(host, out IPAddress? address))
        {
            // The parser also accepts a port, which would be ignored here.
            return text.Contains("]:", StringComparison.Ordinal) ? null : address.ToString();
        }

        return Uri.CheckHostName(host) == UriHostNameType.Dns ? host : null;
    }
}
