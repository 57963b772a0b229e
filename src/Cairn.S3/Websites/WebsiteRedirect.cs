using Cairn.Http.Hosting;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Websites;

/// <summary>Writes the redirects of a website.</summary>
/// <remarks>Invariant: the path that a visitor requests cannot change the host of the target or add a header.</remarks>
internal static class WebsiteRedirect
{
    /// <summary>Redirects by a routing rule. Its replacement may start a query or a fragment, as in "resize?key=" or "#!/".</summary>
    public static void ByRule(S3Call call, WebsiteRule rule, string key)
    {
        string path = rule.NewKey ?? (rule.NewPrefix is null ? EscapeKey(key) : rule.NewPrefix + EscapeKey(key[rule.Prefix.Length..]));
        string? query = path.AsSpan().ContainsAny('?', '#') ? null : call.Request.QueryString.Value;
        string protocol = rule.Protocol ?? TrustedProxies.GetLinkScheme(call.Request);
        Write(call, rule.RedirectStatus, $"{protocol}://{rule.Host ?? call.Request.Headers.Host.ToString()}/{path}{query}");
    }

    /// <summary>Adds the trailing slash, without which the relative links of an index document would not work.</summary>
    public static void ToFolder(S3Call call, string key)
    {
        // A browser would read the text after two leading slashes as a host name.
        string path = key.StartsWith('/') ? "%2F" + EscapeKey(key[1..]) : EscapeKey(key);
        Write(call, StatusCodes.Status302Found, $"/{path}/{call.Request.QueryString.Value}");
    }

    public static void Write(S3Call call, int status, string location)
    {
        call.ResetResponse();
        call.Response.StatusCode = status;
        call.Response.ContentLength = 0;
        call.Response.Headers.Location = string.Concat(location.EnumerateRunes().Select(
            rune => rune.Value is >= '!' and <= '~' ? rune.ToString() : Uri.EscapeDataString(rune.ToString())));
    }

    private static string EscapeKey(string key) => string.Join('/', key.Split('/').Select(Uri.EscapeDataString));
}
