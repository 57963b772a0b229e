using System.Net;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Hosting;

/// <summary>The URL of the S3 API, for the links in responses.</summary>
/// <remarks>
/// Purpose: clients often cannot resolve a node's own name, such as the ID of a container. The address of a request
/// evidently works. A client that forges it affects only its own response.
/// </remarks>
/// <param name="Url">The configured URL, or one with the node's own name and port.</param>
/// <param name="IsConfigured">Whether the URL applies to all requests.</param>
public sealed record StoreUrl(Uri Url, bool IsConfigured = true)
{
    public Uri For(HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        string origin = $"{TrustedProxies.GetLinkScheme(request)}://{request.Headers.Host}";
        if (IsConfigured || !Uri.TryCreate(origin, UriKind.Absolute, out Uri? asked))
        {
            return Url;
        }

        ConnectionInfo connection = request.HttpContext.Connection;
        if (connection.LocalPort == Url.Port)
        {
            return asked;
        }

        // A request to the console or the tables reveals only the host, and the S3 API may listen on another interface.
        bool isElsewhere = IPAddress.TryParse(Url.Host, out IPAddress? own)
            && !own.MapToIPv6().Equals(connection.LocalIpAddress?.MapToIPv6());
        return isElsewhere ? Url : new UriBuilder(Url) { Host = asked.Host }.Uri;
    }
}
