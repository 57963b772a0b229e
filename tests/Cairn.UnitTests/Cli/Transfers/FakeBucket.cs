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

    public Func<XElement, XElement> ChangeListing { get; set; } = listing => listing;

    public async Task<S3Client> StartAsync()
    {
        await _server.StartAsync();
        return new(new() { Endpoint = new Uri(_server.Urls.Single()), AccessKey = "a", SecretKey = "s", BypassesProxy = true });
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private static string Join(string text) => string.Concat(text.Split('|'));

    private static string ComputeETag(string text) => text.Split('|') is { Length: > 1 } parts
        ? $"{S3Client.ComputeETag(Convert.FromHexString(string.Concat(parts.Select(ComputeETag))))}-{parts.Length}"
        : S3Client.ComputeETag(Encoding.ASCII.GetBytes(text));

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

        Crc64Nvme checksum = default;
        checksum.Append(Encoding.ASCII.GetBytes(Join(text)));
        byte[] digest = new byte[Crc64Nvme.DigestSize];
        checksum.WriteDigest(digest);
        call.Response.Headers["x-amz-checksum-crc64nvme"] = Convert.ToBase64String(digest);
        call.Response.Headers["x-amz-checksum-type"] = "FULL_OBJECT";
        call.Response.Headers.ETag = ComputeETag(text);
        call.Response.Headers.ContentRange = $"bytes {start}-{end - 1}/{Join(text).Length}";
        call.Response.ContentLength = end - start;
        return call.Request.Method == "HEAD" ? Task.CompletedTask : call.Response.WriteAsync(ChangeContent(Join(text)[start..end]));
    }
}
