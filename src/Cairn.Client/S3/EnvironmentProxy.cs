using System.Net;

namespace Cairn.Client.S3;

/// <summary>The proxy that HTTP_PROXY and HTTPS_PROXY name, except for this machine and for the networks in NO_PROXY.</summary>
/// <remarks>
/// Purpose: .NET sends loopback requests to a proxy, which cannot reach them. It also understands neither "*" nor a
/// network such as 10.0.0.0/8 in NO_PROXY.
/// </remarks>
public sealed class EnvironmentProxy : IWebProxy
{
    private readonly IWebProxy _proxy;
    private readonly string[] _exceptions;

    internal EnvironmentProxy(IWebProxy proxy, string? noProxy)
    {
        _proxy = proxy;
        _exceptions = (noProxy ?? "").Split(',', StringSplitOptions.TrimEntries);
    }

    /// <summary>The proxy for the variables of this process.</summary>
    public static EnvironmentProxy Instance { get; } = new(
        HttpClient.DefaultProxy,
        Environment.GetEnvironmentVariable("no_proxy") ?? Environment.GetEnvironmentVariable("NO_PROXY"));

    /// <inheritdoc/>
    public ICredentials? Credentials
    {
        get => _proxy.Credentials;
        set => _proxy.Credentials = value;
    }

    /// <inheritdoc/>
    public Uri? GetProxy(Uri destination) => _proxy.GetProxy(destination);

    /// <inheritdoc/>
    public bool IsBypassed(Uri host)
    {
        if (_proxy.IsBypassed(host) || host.IsLoopback || _exceptions.Contains("*"))
        {
            return true;
        }

        if (!IPAddress.TryParse(host.Host, out IPAddress? address))
        {
            return ("." + host.Host.TrimEnd('.')).EndsWith(".localhost", StringComparison.Ordinal);
        }

        // A connection to the wildcard address, which a server prints as its own, goes to this machine.
        return address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)
            || _exceptions.Any(text => IPNetwork.TryParse(text, out IPNetwork network) && network.Contains(address));
    }
}
