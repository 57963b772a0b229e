using System.Text;
using System.Text.RegularExpressions;
using Cairn.Client.Admin;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Http.Hosting;

/// <summary>The path below which browsers see the console.</summary>
public sealed partial class ConsoleRoot
{
    private ConsoleRoot(string path) => Path = path;

    public static ConsoleRoot Top { get; } = new("");

    /// <summary>Empty, or a path without a slash at its end. It needs no escaping in a URL or in HTML.</summary>
    public string Path { get; }

    /// <summary>Reads a path, or a URL that ends in it.</summary>
    /// <returns>Null if it has other characters, or if it could be mistaken for a path of the console itself.</returns>
    public static ConsoleRoot? Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        bool isUrl = text.Contains("://", StringComparison.Ordinal);
        string path = (isUrl && Uri.TryCreate(text, UriKind.Absolute, out Uri? url) ? url.AbsolutePath : text).Trim('/');
        return path.Length == 0 ? Top
            : Plain().IsMatch(path) && path.Split('/')[0] is not ("s3" or "assets") ? new ConsoleRoot("/" + path)
            : null;
    }

    /// <summary>Removes the path from a request, unless the proxy has done so.</summary>
    public void Strip(HttpContext context)
    {
        IHttpRequestFeature request = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        if (Path.Length > 0
            && !request.RawTarget.StartsWith(AdminPaths.Root, StringComparison.Ordinal)
            && request.RawTarget.StartsWith(Path, StringComparison.Ordinal)
            && context.Request.Path.StartsWithSegments(Path, StringComparison.Ordinal, out PathString rest))
        {
            string target = request.RawTarget[Path.Length..];
            request.RawTarget = target.StartsWith('/') ? target : "/" + target;
            context.Request.Path = rest;
        }
    }

    /// <summary>Points the page at its files, and tells its scripts the path.</summary>
    public byte[] Rewrite(byte[] page) => Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(page)
        .Replace("=\"/assets/", $"=\"{Path}/assets/", StringComparison.Ordinal)
        .Replace("data-root=\"\"", $"data-root=\"{Path}\"", StringComparison.Ordinal));

    [GeneratedRegex(@"^[\w-][\w.-]*(/[\w-][\w.-]*)*\z", RegexOptions.ECMAScript)]
    private static partial Regex Plain();
}
