using System.Net;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Hosting;

/// <summary>The load balancers whose X-Forwarded-For and X-Forwarded-Proto headers are believed.</summary>
/// <remarks>Policies, the audit log and the limits on sign-ins then see the client. The headers of any other peer are ignored.</remarks>
public sealed class TrustedProxies
{
    private const string ForwardedProto = "X-Forwarded-Proto";

    private readonly IPNetwork[] _networks;

    private TrustedProxies(IPNetwork[] networks) => _networks = networks;

    public static TrustedProxies None { get; } = new([]);

    /// <summary>Reads addresses and networks that are separated by commas.</summary>
    /// <returns>Null if an item is neither.</returns>
    public static TrustedProxies? Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        List<IPNetwork> networks = [];
        foreach (string item in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            bool isVersion6 = item.Contains(':', StringComparison.Ordinal);
            string withLength = item.Contains('/', StringComparison.Ordinal) ? item : item + (isVersion6 ? "/128" : "/32");

            // The parser would also take "10.1" for 10.0.0.1.
            if (!IPNetwork.TryParse(withLength, out IPNetwork network) || (!isVersion6 && item.AsSpan().Count('.') != 3))
            {
                return null;
            }

            networks.Add(network);
        }

        return new TrustedProxies([.. networks]);
    }

    /// <summary>The scheme for a link in a response. Any peer may choose it, because it affects only that peer's own response.</summary>
    public static string GetLinkScheme(HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return FindForwardedScheme(request) == "https" ? "https" : request.Scheme;
    }

    /// <summary>Gives a request the address and the scheme of the client, if it came through a trusted proxy.</summary>
    public void Apply(HttpContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        if (_networks.Length == 0 || !IsTrusted(context.Connection.RemoteIpAddress))
        {
            return;
        }

        context.Request.Scheme = FindForwardedScheme(context.Request) ?? context.Request.Scheme;

        // Each proxy appends its peer. Everything to the left of the first untrusted address was written by the client.
        string[] hops = context.Request.Headers.GetCommaSeparatedValues("X-Forwarded-For");
        for (int index = hops.Length - 1; index >= 0 && IsTrusted(context.Connection.RemoteIpAddress); index--)
        {
            context.Connection.RemoteIpAddress = IPEndPoint.TryParse(hops[index], out IPEndPoint? hop) ? hop.Address : null;
        }
    }

    private static string? FindForwardedScheme(HttpRequest request) =>
        request.Headers.GetCommaSeparatedValues(ForwardedProto) is [.., "http" or "https"] schemes ? schemes[^1] : null;

    public bool IsTrusted(IPAddress? address) => address is not null && Array.Exists(_networks, network => network.Contains(address));
}
