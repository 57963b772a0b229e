using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Cairn.Http.Hosting;

/// <summary>Where to listen: an IP address, or null for all interfaces, and a port (0: any free one).</summary>
public sealed record ListenAddress(IPAddress? Host, int Port)
{
    public const string Accepted =
        ":port, ipv4:port, [ipv6]:port or name:port, with a name that resolves to an address of this machine and a "
        + "port from 0 to 65535 (0: any free port)";

    /// <summary>The host name that Host was resolved from; null for an IP address and for localhost.</summary>
    public string? Name { get; init; }

    /// <summary>Parses an address. A host name is resolved once, which may wait for the name service.</summary>
    public static bool TryParse(string text, out ListenAddress address) => TryParse(text, Resolve, out address);

    /// <summary>Parses an address with the given name service, which returns no addresses for an unknown name.</summary>
    public static bool TryParse(string text, Func<string, IPAddress[]> resolve, out ListenAddress address)
    {
        ArgumentNullException.ThrowIfNull(text);
        ArgumentNullException.ThrowIfNull(resolve);
        address = new ListenAddress(null, 0);
        int colon = text.LastIndexOf(':');
        if (colon < 0
            || !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int port)
            || port > IPEndPoint.MaxPort)
        {
            return false;
        }

        string host = text[..colon];
        if (host.Length == 0)
        {
            address = new ListenAddress(null, port);
            return true;
        }

        if (host == "localhost")
        {
            address = new ListenAddress(IPAddress.Loopback, port);
            return true;
        }

        // A name has a letter. Without this test, a mistyped IPv4 address would be sent to the name service.
        if (Uri.CheckHostName(host) == UriHostNameType.Dns && host.Any(char.IsAsciiLetter))
        {
            IPAddress? own = resolve(host)
                .OrderBy(candidate => candidate.AddressFamily != AddressFamily.InterNetwork)
                .FirstOrDefault(IsOwn);
            address = new ListenAddress(own, port) { Name = host };
            return own is not null;
        }

        // An IPv6 address needs its brackets, or the last group would be taken for the port.
        bool isBracketed = host.StartsWith('[') && host.EndsWith(']');
        if (!IPAddress.TryParse(isBracketed ? host[1..^1] : host, out IPAddress? parsed)
            || isBracketed != (parsed.AddressFamily == AddressFamily.InterNetworkV6))
        {
            return false;
        }

        address = new ListenAddress(parsed, port);
        return true;
    }

    public override string ToString() => Host switch
    {
        null => string.Create(CultureInfo.InvariantCulture, $":{Port}"),
        _ => new IPEndPoint(Host, Port).ToString(),
    };

    private static IPAddress[] Resolve(string name)
    {
        try
        {
            return Dns.GetHostAddresses(name);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            // The caller refuses the address, and says that the name must resolve.
            return [];
        }
    }

    // A name may stand for several machines. Only an address of this machine can be bound.
    private static bool IsOwn(IPAddress address)
    {
        try
        {
            using Socket probe = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            probe.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
