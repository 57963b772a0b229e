using System.IO.Compression;
using Cairn.FunctionalTests.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Xunit;

namespace Cairn.FunctionalTests.Migration;

/// <summary>A second store to migrate from, behind a proxy that injects faults.</summary>
public sealed class OldStore : IAsyncLifetime
{
    private readonly HttpClient _http = new();

    public S3Server Server { get; } = new();

    public Uri Proxy { get; private set; } = null!;

    /// <summary>Handles each request to the proxy. Null forwards it unchanged.</summary>
    public RequestDelegate? Handler { get; set; }

    public async ValueTask InitializeAsync()
    {
        await Server.InitializeAsync();
        Proxy = await Server.ListenAsync(context => Handler is null ? ForwardAsync(context) : Handler(context));
    }

    /// <summary>Responds to MinIO's export of identities with an archive of these files.</summary>
    public void ServeIdentities(string? etag, params (string Name, string Json)[] files)
    {
        using var zip = new MemoryStream();
        using (var archive = new ZipArchive(zip, ZipArchiveMode.Create))
        {
            foreach ((string name, string json) in files)
            {
                using var writer = new StreamWriter(archive.CreateEntry($"iam-assets/{name}").Open());
                writer.Write(json);
            }
        }

        Handler = context =>
        {
            context.Response.Headers.ETag = etag;
            return context.Request.Path == "/minio/admin/v3/export-iam"
                ? context.Response.Body.WriteAsync(zip.ToArray()).AsTask()
                : ForwardAsync(context);
        };
    }

    /// <summary>Forwards a request. If the change shortens the response body, the connection ends after those bytes.</summary>
    public async Task ForwardAsync(HttpContext context, Func<byte[], byte[]>? change = null)
    {
        Assert.True(context.Request.Method is "GET" or "HEAD");
        using var request = new HttpRequestMessage(
            new HttpMethod(context.Request.Method), new Uri(Server.Address, context.Features.Get<IHttpRequestFeature>()!.RawTarget));
        foreach (var header in context.Request.Headers)
        {
            request.Headers.TryAddWithoutValidation(header.Key, header.Value.ToString());
        }

        using HttpResponseMessage response = await _http.SendAsync(request);
        context.Response.StatusCode = (int)response.StatusCode;
        foreach (var header in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated))
        {
            context.Response.Headers[header.Key] = header.Value.ToString();
        }

        context.Response.Headers.Remove("Transfer-Encoding");
        byte[] body = await response.Content.ReadAsByteArrayAsync();
        await context.Response.Body.WriteAsync(change is null ? body : change(body));
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return Server.DisposeAsync();
    }
}
