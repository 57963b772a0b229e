using System.Globalization;
using System.Net;
using Cairn.Http.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Cairn.Testing;

/// <summary>Opens HTTP and HTTPS ports on 127.0.0.1.</summary>
internal static class Loopback
{
    public static ReservedAddress Reserve(string option, int port, LoopbackCertificate? certificate = null) =>
        ReservedAddress.Take(option, new ListenAddress(IPAddress.Loopback, port), certificate?.CreateServerOptions());

    public static Uri UriOf(ReservedAddress address) =>
        new($"{(address.Https is null ? "http" : "https")}://127.0.0.1:{address.Port}");

    /// <summary>Serves requests with the invariant culture, whatever the default culture of the process is.</summary>
    public static Task<HttpEndpoint> ListenAsync(ReservedAddress address, RequestDelegate handler, ILoggerFactory logs)
    {
        return HttpEndpoint.StartAsync(address, HandleAsync, logs, new EndpointOptions { OwnsProcess = false });

        async Task HandleAsync(HttpContext context)
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            await handler(context);
        }
    }
}
