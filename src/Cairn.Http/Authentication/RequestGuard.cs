using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Authentication;

/// <summary>Keeps pages of other origins from doing anything in the name of whoever is signed in.</summary>
/// <remarks>
/// Browsers send the cookie to every port of its host, so SameSite does not stop a page on the website port or the S3 port. Such a page
/// cannot set the header without a preflight, so changes and streams require it. Previews and downloads cannot carry the header. For
/// those, the browser must report their source: in Sec-Fetch-Site, which it sends only over TLS and to localhost, or in Referer. A
/// page can suppress its Referer, but cannot name another origin in it.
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

        if (IsBrowserWithCookie(headers) && !IsFromConsole(request))
        {
            return S3Error.AccessForbidden.Because(
                "The browser did not report that this request comes from the console. Use the link in the console, and allow the "
                + $"Referer header or use HTTPS. Scripts can send the header '{Header}: 1'.");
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

    // Every browser's User-Agent starts like this, and a page cannot change it without a preflight.
    private static bool IsBrowserWithCookie(IHeaderDictionary headers) =>
        headers.Cookie.Count > 0 && headers.UserAgent.ToString().StartsWith("Mozilla/", StringComparison.Ordinal);

    // "none" means that the user typed the address or chose a bookmark.
    private static bool IsFromConsole(HttpRequest request) =>
        request.Headers[Header] == "1"
        || request.Headers["Sec-Fetch-Site"].ToString() is "same-origin" or "none"
        || IsOwn(request.Headers.Referer.ToString(), request);

    // The scheme may differ: a proxy may have taken TLS off.
    private static bool IsOwn(string origin, HttpRequest request) =>
        Uri.TryCreate(origin, UriKind.Absolute, out Uri? page)
        && Uri.TryCreate($"{page.Scheme}://{request.Headers.Host}", UriKind.Absolute, out Uri? own)
        && page.Host.Length > 0
        && page.Authority.Equals(own.Authority, StringComparison.OrdinalIgnoreCase);
}
