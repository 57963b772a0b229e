using System.Net.Sockets;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Cairn.Aspire.Hosting;

/// <summary>The endpoints that both kinds of store have, with their links and the health check.</summary>
internal static class StoreEndpoints
{
    public const string Api = "http";
    public const string Console = "console";

    /// <summary>No variable selects path-style requests, but the AWS SDKs use them for an IP address, unlike for localhost.</summary>
    public const string Host = "127.0.0.1";

    public static IResourceBuilder<T> WithStoreEndpoints<T>(this IResourceBuilder<T> store, int? port, bool isProxied)
        where T : ICairnResource => store
        .WithAnnotation(Describe(Api, port, isProxied))
        .WithAnnotation(Describe(Console, port: null, isProxied))
        .WithUrlForEndpoint(Api, url => url.DisplayText = "S3 API")
        .WithUrlForEndpoint(Console, url => url.DisplayText = "Console")
        .WithHttpHealthCheck("/health/ready", endpointName: Api);

    private static EndpointAnnotation Describe(string name, int? port, bool isProxied) =>
        new(ProtocolType.Tcp, uriScheme: "http", name: name, port: port) { IsProxied = isProxied, TargetHost = Host };
}
