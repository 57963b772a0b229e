using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Xml.Linq;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.UnitTests.Cli.Transfers;

/// <summary>An S3 server with one bucket, named b, that holds ASCII texts. A vertical bar in a text separates its parts.</summary>
internal sealed class FakeBucket : IAsyncDisposable
{
    private readonly WebApplication _server;

    public FakeBucket()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        _server.Run(HandleAsync);
    }

    public ConcurrentDictionary<string, string> Objects { get; } = [];

    /// <summary>Sees each request as "METHOD key", and returns whether to refuse it.</summary>
    public Func<string, bool> Refuses { get; set; } = _ => false;

    /// <summary>Changes content on its way to the client. A shorter result breaks the connection.</summary>
    public Func<string, string> ChangeContent { get; set; } = text => text;

    /// <summary>The algorithm of the stored checksums, or null for none.</summary>
    public ChecksumKind? Checksum { get; set; }

    /// <summary>Whether the stored checksums cover the checksums of the parts.</summary>
    public bool IsComposite { get; set; }

    /// <summary>
    /// Whether responses leave out the type of a checksum and its number of parts, as those of Garage do.
    /// </summary>
    public bool HidesChecksumType { get; set; }

    /// <summary>Whether responses claim SSE-KMS, so that clients cannot rely on ETags.</summary>
    public bool IsEncrypted { get; set; }

    /// <summary>Whether a request that asks for a checksum is refused.</summary>
    public bool RefusesChecksums { get; set; }

    public Func<XElement, XElement> ChangeListing { get; set; } = listing => listing;

    public async Task<S3Client> StartAsync()
    {
        await _server.StartAsync();
        S3ClientOptions options = new() { Endpoint = new Uri(_server.Urls.Single()), AccessKey = "a", SecretKey = "s" };
        return new(options with { BypassesProxy = true, MaxAttempts = 2, RetryDelay = TimeSpan.Zero });
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private static string Join(string text) => string.Concat(text.Split('|'));

    private static string ComputeETag(string text) => text.Split('|') is { Length: > 1 } parts
        ? $"{S3Client.ComputeETag(Convert.FromHexString(string.Concat(parts.Select(ComputeETag))))}-{parts.Length}"
        : S3Client.ComputeETag(Encoding.ASCII.GetBytes(text));

    private static byte[] Hash(ChecksumKind kind, byte[] bytes)
    {
        using var hash = ChecksumHash.Start(kind.Algorithm);
        hash.Append(bytes);
        return hash.Finish();
    }

    private async Task HandleAsync(HttpContext call)
    {
        string key = Uri.UnescapeDataString(call.Features.Get<IHttpRequestFeature>()!.RawTarget.Split('?')[0]);
        key = key[Math.Min(key.Length, "/b/".Length)..];
        string body = await new StreamReader(call.Request.Body).ReadToEndAsync();
        switch (Refuses($"{call.Request.Method} {key}") ? "refused" : call.Request.Method)
        {
            case "refused":
                call.Response.StatusCode = 403;
                break;
            case "GET" or "HEAD" when RefusesChecksums && call.Request.Headers.ContainsKey("x-amz-checksum-mode"):
                call.Response.StatusCode = 400;
                break;
            case "PUT":
                call.Response.Headers.ETag = ComputeETag(Objects[key] = body);
                break;
            case "DELETE":
                Objects.TryRemove(key, out _);
                break;
            case "POST":
                XElement.Parse(body).Elements().Skip(1).ToList().ForEach(entry => Objects.TryRemove(entry.Value, out _));
                await call.Response.WriteAsync("<DeleteResult/>");
                break;
            default:
                await (key.Length == 0 ? call.Response.WriteAsync(ChangeListing(List()).ToString()) : SendAsync(call, Objects[key]));
                break;
        }
    }

    private XElement List() => new("ListBucketResult", Objects.OrderBy(entry => entry.Key, StringComparer.Ordinal).Select(entry =>
        new XElement(
            "Contents",
            new XElement("Key", Uri.EscapeDataString(entry.Key)),
            new XElement("Size", Join(entry.Value).Length),
            new XElement("ETag", ComputeETag(entry.Value)),
            new XElement("LastModified", "2020-01-01T00:00:00.123Z"))));

    private Task SendAsync(HttpContext call, string text)
    {
        string[] parts = text.Split('|');
        (int start, int end) = (0, Join(text).Length);
        if (int.TryParse(call.Request.Query["partNumber"], CultureInfo.InvariantCulture, out int number))
        {
            (start, end) = (parts[..(number - 1)].Sum(part => part.Length), parts[..number].Sum(part => part.Length));
            call.Response.Headers["x-amz-mp-parts-count"] = $"{parts.Length}";
        }
        else if (call.Request.GetTypedHeaders().Range?.Ranges.Single() is { } range)
        {
            (start, end) = ((int)range.From!, (int)range.To! + 1);
        }

        if (Checksum is { } kind && number == 0 && call.Request.Headers["x-amz-checksum-mode"] == "ENABLED")
        {
            byte[] covered = IsComposite
                ? [.. parts.SelectMany(part => Hash(kind, Encoding.ASCII.GetBytes(part)))]
                : Encoding.ASCII.GetBytes(Join(text));
            string suffix = IsComposite && !HidesChecksumType ? $"-{parts.Length}" : "";
            call.Response.Headers[kind.Header] = Convert.ToBase64String(Hash(kind, covered)) + suffix;
            call.Response.Headers["x-amz-checksum-type"] =
                HidesChecksumType ? null : IsComposite ? "COMPOSITE" : "FULL_OBJECT";
        }

        call.Response.Headers["x-amz-server-side-encryption"] = IsEncrypted ? "aws:kms" : null;
        call.Response.Headers.ETag = ComputeETag(text);
        call.Response.Headers.ContentRange = $"bytes {start}-{end - 1}/{Join(text).Length}";
        call.Response.ContentLength = end - start;
        return call.Request.Method == "HEAD" ? Task.CompletedTask : call.Response.WriteAsync(ChangeContent(Join(text)[start..end]));
    }
}
