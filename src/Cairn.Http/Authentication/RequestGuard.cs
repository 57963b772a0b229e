using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Authentication;

/// <summary>Keeps pages of other origins from doing anything in the name of whoever is signed in.</summary>
/// <remarks>
/// Browsers send the cookie to every port of its host, so that a page in an object, shown on the port of the S3 API, is of the same
/// site. It cannot set the header without a preflight. It can send a GET without an origin, as for an image: browsers mark that with
/// Sec-Fetch-Site, but only over TLS and on localhost. So streams, which hold one of few places, need the header as changes do.
/// </remarks>
public static class RequestGuard
{
    /// <summary>What the page sends with every request of its scripts.</summary>
    public const string Header = "X-Cairn-Console";

    /// <summary>Checks a request, and takes away what means nothing on this port.</summary>
    /// <returns>Why it is refused; null when nothing stands against it.</returns>
    public static S3Error? Check(HttpRequest request)
    {
        IHeaderDictionary headers = request.Headers;
        string origin = headers.Origin.ToString();
        if ((origin.Length > 0 && !IsOwn(origin, request)) || headers["Sec-Fetch-Site"] == "same-site")
        {
            return S3Error.AccessForbidden.Because(
                "The request comes from a page with a different origin. A proxy in front of the console must forward the Host header "
                + "unchanged.");
        }

        bool isReading = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);
        if (!isReading && (headers[Header] != "1" || HttpMethods.IsOptions(request.Method)))
        {
            return S3Error.AccessForbidden.Because($"On this port, a request that changes anything must have the header '{Header}: 1'.");
        }

        // No rule of a bucket may let another page read answers, and what a proxy wants of its users signs nothing here.
        headers.Origin = default;
        headers.Authorization = default;
        return null;
    }

    /// <returns>Why a stream is refused to a session; null when nothing stands against it.</returns>
    public static S3Error? CheckStream(ApiCall call) =>
        call.Signature.Mechanism == SignatureMechanism.Cookie && call.Request.Headers[Header] != "1"
            ? S3Error.AccessForbidden.Because($"On this port, a request for a stream must have the header {Header}: 1.")
            : null;

    // The scheme may differ: a proxy may have taken TLS off.
    private static bool IsOwn(string origin, HttpRequest request) =>
        Uri.TryCreate(origin, UriKind.Absolute, out Uri? page)
        && Uri.TryCreate($"{page.Scheme}://{request.Headers.Host}", UriKind.Absolute, out Uri? own)
        && page.Host.Length > 0
        && page.Authority.Equals(own.Authority, StringComparison.OrdinalIgnoreCase);
}
