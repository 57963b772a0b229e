using Cairn.Http.Targets;
using Cairn.Primitives.Resources;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Abstractions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Http.Hosting;

/// <summary>Hands Kestrel's requests to a handler with nothing in between.</summary>
/// <remarks>
/// Purpose: the generic host's pipeline starts a diagnostic activity, a log scope and a service scope for each request;
/// the S3 API uses none of them. The context is kept with the connection and used again.
/// Concurrency: requests of one connection follow each other, those of different connections share nothing.
/// </remarks>
internal sealed class RequestApplication(RequestDelegate handler) : IHttpApplication<DefaultHttpContext>
{
    public DefaultHttpContext CreateContext(IFeatureCollection contextFeatures)
    {
        if (contextFeatures is not IHostContextContainer<DefaultHttpContext> connection)
        {
            return new DefaultHttpContext(contextFeatures);
        }

        if (connection.HostContext is { } kept)
        {
            kept.Initialize(contextFeatures);
            return kept;
        }

        return connection.HostContext = new DefaultHttpContext(contextFeatures);
    }

    public Task ProcessRequestAsync(DefaultHttpContext context)
    {
        // A server must accept the absolute form (RFC 9112, section 3.2.2), but handlers choose an API by the start of the target.
        // Kestrel has already checked that the host in the target matches the Host header.
        IHttpRequestFeature request = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        if (!request.RawTarget.StartsWith('/') && RawTarget.TryParse(request.RawTarget, out RawTarget target))
        {
            request.RawTarget = target.ToOriginForm();
        }

        context.Features.Get<ConnectionSlot>()?.BeginRequest();
        return handler(context);
    }

    public void DisposeContext(DefaultHttpContext context, Exception? exception)
    {
        context.Features.Get<ConnectionSlot>()?.EndRequest();
        context.Uninitialize();
    }
}
