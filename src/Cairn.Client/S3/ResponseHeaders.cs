using System.Net.Http.Headers;

namespace Cairn.Client.S3;

/// <summary>Reads headers without parsing them in place, which would change the text that callers copy.</summary>
internal static class ResponseHeaders
{
    public static string? FindHeader(this HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out HeaderStringValues values)
        || response.Content.Headers.NonValidated.TryGetValues(name, out values)
            ? values.ToString()
            : null;

    /// <summary>Returns the offset of the body in its object.</summary>
    public static long FindRangeStart(this HttpResponseMessage response) =>
        ContentRangeHeaderValue.TryParse(response.FindHeader("content-range"), out ContentRangeHeaderValue? range)
            ? range.From ?? 0
            : 0;

    /// <summary>Whether the body was compressed on its way, as opposed to an object that is stored compressed.</summary>
    /// <remarks>Proxies drop the length, change the ETag, or withdraw the offer of ranges when they compress.</remarks>
    public static bool IsCompressedInTransit(this HttpResponseMessage response)
    {
        if (response.FindHeader("content-encoding") != "gzip"
            || response.FindHeader("x-goog-stored-content-encoding") == "gzip")
        {
            return false;
        }

        string eTag = response.FindHeader("etag") ?? "";
        bool varies = response.FindHeader("vary")?.Contains("accept-encoding", StringComparison.OrdinalIgnoreCase) == true;
        return !response.IsSuccessStatusCode
            || response.FindHeader("content-length") is null
            || eTag.StartsWith("W/", StringComparison.Ordinal)
            || eTag.Contains("-gzip", StringComparison.Ordinal)
            || (varies && (response.FindHeader("accept-ranges") ?? response.FindHeader("content-range")) is null);
    }
}
