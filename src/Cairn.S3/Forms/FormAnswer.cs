using Cairn.Http.Hosting;
using Cairn.Http.Xml;
using Cairn.Objects.Versions;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Cairn.S3.Forms;

/// <summary>The answer to an upload form, as the form asks for it.</summary>
internal static class FormAnswer
{
    public static async Task RespondAsync(S3Call call, UploadForm form, PutReceipt receipt)
    {
        HttpResponse response = call.Response;
        string etag = ObjectHeaders.Quote(receipt.ETag);
        string location = $"{TrustedProxies.GetLinkScheme(call.Request)}://{call.Request.Host}/"
            + (call.Address.IsVirtualHost ? "" : call.Bucket + "/")
            + string.Join('/', call.Key.Split('/').Select(Uri.EscapeDataString));
        response.Headers.ETag = etag;
        response.Headers.Location = location;
        ObjectHeaders.WriteVersion(response, receipt);
        ObjectHeaders.WriteChecksum(response, receipt.Checksum, partCount: 0);
        if (FindRedirect(form) is { } target)
        {
            response.StatusCode = StatusCodes.Status303SeeOther;
            response.Headers.Location = QueryHelpers.AddQueryString(
                target, new Dictionary<string, string?> { ["bucket"] = call.Bucket, ["key"] = call.Key, ["etag"] = etag });
            response.ContentLength = 0;
            return;
        }

        switch (form.Find("success_action_status"))
        {
            case "200":
                response.ContentLength = 0;
                return;
            case "201":
                using (var xml = new XmlOutput())
                {
                    xml.Open("PostResponse"u8);
                    xml.Element("Location"u8, location);
                    xml.Element("Bucket"u8, call.Bucket);
                    xml.Element("Key"u8, call.Key);
                    xml.ETag(receipt.ETag);
                    xml.Close("PostResponse"u8);
                    await xml.RespondAsync(call, StatusCodes.Status201Created);
                }

                return;
            default:
                response.StatusCode = StatusCodes.Status204NoContent;
                return;
        }
    }

    // As with AWS, an address that leads nowhere counts as none. Others than of the web could run in the page.
    private static string? FindRedirect(UploadForm form) =>
        (form.Find("success_action_redirect") ?? form.Find("redirect")) is { } text
        && Uri.TryCreate(text, UriKind.Absolute, out Uri? target)
        && (target.Scheme == Uri.UriSchemeHttp || target.Scheme == Uri.UriSchemeHttps)
            ? target.AbsoluteUri
            : null;
}
