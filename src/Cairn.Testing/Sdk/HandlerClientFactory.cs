using Amazon.Runtime;

namespace Cairn.Testing.Sdk;

/// <summary>Gives the AWS SDK a custom handler, with the settings that the SDK would apply to its own.</summary>
internal sealed class HandlerClientFactory(Func<SocketsHttpHandler> createHandler) : HttpClientFactory
{
    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        SocketsHttpHandler handler = createHandler();
        handler.AllowAutoRedirect = clientConfig.AllowAutoRedirect;
        handler.MaxConnectionsPerServer = clientConfig.MaxConnectionsPerServer ?? handler.MaxConnectionsPerServer;
        return new HttpClient(handler) { Timeout = clientConfig.Timeout ?? Timeout.InfiniteTimeSpan };
    }
}
