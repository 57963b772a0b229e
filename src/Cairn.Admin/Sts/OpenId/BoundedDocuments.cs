using System.Net;
using Cairn.Client.S3;
using Microsoft.IdentityModel.Protocols;

namespace Cairn.Admin.Sts.OpenId;

/// <summary>Reads the documents of identity providers.</summary>
/// <remarks>
/// Invariants: whatever a provider does, a document takes a bounded time and memory, and no answer sends the node to another
/// address. Only the discovery document names one, for the keys; it must not lead from HTTPS to HTTP.
/// The bearer token goes only to the server of the discovery URL.
/// </remarks>
/// <param name="discovery">The URL of the discovery document.</param>
/// <param name="tokenPath">The file with a bearer token, or null. It is read each time, since tokens rotate.</param>
internal sealed class BoundedDocuments(Uri discovery, string? tokenPath = null) : IDocumentRetriever
{
    /// <summary>For both documents together. Who waits for keys has nobody else to ask.</summary>
    public static readonly TimeSpan MostTime = TimeSpan.FromSeconds(5);

    /// <summary>Providers publish a handful of keys with their certificates: some ten kilobytes.</summary>
    private const int MostBytes = 1 << 20;

    /// <summary>Where every API server of Kubernetes serves its keys, relative to the discovery URL.</summary>
    private const string KubernetesKeys = "../openid/v1/jwks";

    public static readonly HttpClient Http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        Proxy = EnvironmentProxy.Instance,
        UseCookies = false,
        // A name that moved to another address is noticed.
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    })
    {
        Timeout = MostTime,
        MaxResponseContentBufferSize = MostBytes,
    };

    /// <exception cref="HttpRequestException">There is none, or it is too long.</exception>
    public async Task<string> GetDocumentAsync(string address, CancellationToken cancel)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out Uri? uri)
            || (uri.Scheme != Uri.UriSchemeHttps && uri.Scheme != discovery.Scheme))
        {
            throw new HttpRequestException($"{address} is not an acceptable URL for the provider's keys; use an https:// URL");
        }

        if (tokenPath is null || IsOnDiscoveryServer(uri))
        {
            return await ReadAsync(uri, cancel);
        }

        try
        {
            // Managed clusters, such as Amazon EKS, advertise an address of the control plane that pods cannot reach.
            return await ReadAsync(new Uri(discovery, KubernetesKeys), cancel);
        }
        catch (HttpRequestException failure) when (failure.StatusCode < HttpStatusCode.InternalServerError)
        {
            return await ReadAsync(uri, cancel);
        }
    }

    private bool IsOnDiscoveryServer(Uri uri) =>
        (uri.Scheme, uri.IdnHost, uri.Port) == (discovery.Scheme, discovery.IdnHost, discovery.Port);

    private async Task<string> ReadAsync(Uri uri, CancellationToken cancel)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, uri);
        if (tokenPath is not null && IsOnDiscoveryServer(uri))
        {
            string token = (await File.ReadAllTextAsync(tokenPath, cancel)).Trim();
            request.Headers.Authorization = new("Bearer", token);
        }

        using HttpResponseMessage answer = await Http.SendAsync(request, cancel);
        return answer.IsSuccessStatusCode
            ? await answer.Content.ReadAsStringAsync(cancel)
            : throw new HttpRequestException(
                $"{uri.AbsoluteUri} returned {(int)answer.StatusCode}", inner: null, answer.StatusCode);
    }
}
