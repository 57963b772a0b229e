using System.Reflection;
using System.Security.Cryptography;
using Cairn.Http.Hosting;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.WebConsole;

/// <summary>One file of the console's page, and the same compressed.</summary>
internal sealed class PageFile
{
    /// <summary>The name of the compressed file ends in it, too.</summary>
    public const string CompressedEnding = ".br";

    private readonly string _type;
    private readonly byte[] _content;
    private readonly byte[]? _compressed;
    private readonly string _tag;

    /// <param name="assembly">Holds the file.</param>
    /// <param name="name">Its path.</param>
    /// <param name="root">The path that the file has to name.</param>
    public PageFile(Assembly assembly, string name, ConsoleRoot root)
    {
        _type = TypeOf(Path.GetExtension(name));
        _content = root.Path.Length == 0 ? Read(assembly, name)! : root.Rewrite(Read(assembly, name)!);
        _compressed = root.Path.Length == 0 ? Read(assembly, name + CompressedEnding) : null;
        _tag = Convert.ToHexStringLower(SHA256.HashData(_content).AsSpan(0, 16));
    }

    public async Task AnswerAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        bool isCompressed = _compressed is not null
            && context.Request.Headers.AcceptEncoding.ToString().Split(',').Any(coding => coding.Split(';')[0].Trim() == "br");
        string tag = $"\"{_tag}{(isCompressed ? "-br" : "")}\"";
        response.Headers.ETag = tag;
        response.Headers.Vary = "Accept-Encoding";
        if (context.Request.Headers.IfNoneMatch.ToString().Contains(tag, StringComparison.Ordinal))
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        byte[] body = isCompressed ? _compressed! : _content;
        response.ContentType = _type;
        response.ContentLength = body.Length;
        if (isCompressed)
        {
            response.Headers.ContentEncoding = "br";
        }

        if (HttpMethods.IsGet(context.Request.Method))
        {
            await response.Body.WriteAsync(body, context.RequestAborted);
        }
    }

    private static byte[]? Read(Assembly assembly, string name)
    {
        using Stream? stream = assembly.GetManifestResourceStream(name);
        if (stream is null)
        {
            return null;
        }

        byte[] content = new byte[stream.Length];
        stream.ReadExactly(content);
        return content;
    }

    private static string TypeOf(string ending) => ending switch
    {
        ".html" => "text/html; charset=utf-8",
        ".js" or ".mjs" => "text/javascript; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".json" or ".map" => "application/json",
        ".webmanifest" => "application/manifest+json",
        ".svg" => "image/svg+xml",
        ".png" => "image/png",
        ".ico" => "image/x-icon",
        ".woff2" => "font/woff2",
        ".txt" => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    };
}
