using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.WebConsole;

/// <summary>Headers under which no object can run a script in the name of whoever looks at it.</summary>
/// <remarks>
/// Browsers show images, video, audio and PDF, and text as plain text. All else is a download, SVG and HTML that hide behind another type
/// as well: nosniff keeps a browser from guessing.
/// </remarks>
internal static class ObjectPreview
{
    private const string PlainText = "text/plain; charset=utf-8";
    private const string Unknown = "application/octet-stream";
    private const string Attachment = "attachment";

    /// <summary>To be called when an answer of the S3 API begins.</summary>
    public static Task Protect(S3Call call)
    {
        IHeaderDictionary headers = call.Response.Headers;
        headers.XContentTypeOptions = "nosniff";
        headers.XFrameOptions = "SAMEORIGIN";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        headers.ContentSecurityPolicy = "sandbox";
        if (call.Operation?.Name != "GetObject" || (call.Error is not null && call.Error != S3Error.NotModified))
        {
            return Task.CompletedTask;
        }

        // Whoever signs out leaves nothing behind that the next one could see.
        headers.CacheControl = "private, no-cache";
        if (call.Error is not null)
        {
            // Of the answer that the browser has, only what stands here would change.
            headers.ContentDisposition = default;
            return Task.CompletedTask;
        }

        // Of several types in one header a browser takes the last.
        string type = headers.ContentType.ToString() is var stored && stored.Contains(',') ? Unknown : stored;
        headers.ContentType = type;
        string name = type.Split(';', 2)[0].Trim();
        if (IsText(name))
        {
            headers.ContentType = name == "text/plain" ? type : PlainText;
        }
        else if (name.Equals("application/pdf", StringComparison.OrdinalIgnoreCase))
        {
            // The viewers of browsers refuse to work in a sandbox, and are one themselves.
            headers.ContentSecurityPolicy = "script-src 'none'; frame-ancestors 'self'";
        }
        else if (!IsShown(name))
        {
            headers.ContentDisposition = ToAttachment(headers.ContentDisposition.ToString());
        }

        return Task.CompletedTask;
    }

    private static bool IsText(string type) =>
        type.StartsWith("text/", StringComparison.OrdinalIgnoreCase)
        || type.EndsWith("json", StringComparison.OrdinalIgnoreCase)
        || type.Equals("application/csv", StringComparison.OrdinalIgnoreCase);

    private static bool IsShown(string type) =>
        (type.StartsWith("image/", StringComparison.OrdinalIgnoreCase) && !type.Contains("svg", StringComparison.OrdinalIgnoreCase))
        || type.StartsWith("video/", StringComparison.OrdinalIgnoreCase)
        || type.StartsWith("audio/", StringComparison.OrdinalIgnoreCase);

    /// <summary>Keeps the name that the header gives the file.</summary>
    private static string ToAttachment(string disposition)
    {
        int parameters = disposition.IndexOf(';', StringComparison.Ordinal);
        return parameters < 0 ? Attachment : Attachment + disposition[parameters..];
    }
}
