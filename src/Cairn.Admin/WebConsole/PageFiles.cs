using System.Collections.Frozen;
using System.Reflection;
using Cairn.Http.Hosting;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.WebConsole;

/// <summary>The files of the console's page, as they were built.</summary>
/// <remarks>
/// Purpose: the page finds its way by itself, so that every address that is no file has the same document. What is below /assets/ carries
/// a hash in its name and never changes.
/// Concurrency: any number of requests.
/// </remarks>
internal sealed class PageFiles
{
    private const string Index = "index.html";
    private const string Assets = "assets/";

    /// <summary>No script but those of the build runs, and no other host is asked. Components set styles in their elements.</summary>
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; font-src 'self'; connect-src 'self'; "
        + "img-src 'self' data: blob:; media-src 'self' blob:; frame-src 'self' blob:; worker-src 'self'; manifest-src 'self'; "
        + "form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

    private readonly FrozenDictionary<string, PageFile> _files;

    /// <param name="assembly">Holds them as resources that are named by their paths; null: there are none.</param>
    /// <param name="root">Where browsers see the console.</param>
    public PageFiles(Assembly? assembly, ConsoleRoot root) => _files = (assembly?.GetManifestResourceNames() ?? [])
        .Where(name => !name.EndsWith(PageFile.CompressedEnding, StringComparison.Ordinal))
        .ToFrozenDictionary(
            UrlPathOf, name => new PageFile(assembly!, name, name == Index ? root : ConsoleRoot.Top), StringComparer.Ordinal);

    /// <summary>Answers with a file, or with the page.</summary>
    public Task AnswerAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers.XFrameOptions = "DENY";
        response.Headers["Referrer-Policy"] = "same-origin";
        response.Headers["Cross-Origin-Resource-Policy"] = "same-origin";
        response.Headers.ContentSecurityPolicy = Policy;
        if (!HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method))
        {
            response.StatusCode = StatusCodes.Status405MethodNotAllowed;
            response.Headers.Allow = "GET, HEAD";
            return Task.CompletedTask;
        }

        string path = context.Request.Path.Value?.TrimStart('/') ?? "";
        PageFile? file = _files.GetValueOrDefault(path) ?? (IsFile(path) ? null : _files.GetValueOrDefault(Index));
        if (file is null)
        {
            response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        bool isAsset = path.StartsWith(Assets, StringComparison.Ordinal);
        response.Headers.CacheControl = isAsset ? "public, max-age=31536000, immutable" : "no-cache";
        return file.AnswerAsync(context);
    }

    // A build on Windows puts backslashes into the names of resources.
    private static string UrlPathOf(string resourceName) => resourceName.Replace('\\', '/');

    // Buckets and keys are parts of the page's own addresses, and may look like files.
    private static bool IsFile(string path) =>
        path.StartsWith(Assets, StringComparison.Ordinal) || (path.Contains('.') && !path.Contains('/'));
}
