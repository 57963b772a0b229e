using System.Net;
using Aspire.Hosting.Testing;
using Xunit;

namespace Photos.Tests;

public sealed class PhotoTests
{
    [Fact(Timeout = 180_000)]
    public async Task The_web_service_stores_and_reads_a_photo()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.Photos_AppHost>(token);
        await using var app = await builder.BuildAsync(token);
        await app.StartAsync(token);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("web", token);
        using HttpClient web = app.CreateHttpClient("web");
        byte[] photo = new byte[300_000];
        Random.Shared.NextBytes(photo);

        using HttpResponseMessage missing = await web.GetAsync("/photos/cat.jpg", token);
        using HttpResponseMessage stored = await web.PutAsync("/photos/cat.jpg", new ByteArrayContent(photo), token);

        Assert.Equal(HttpStatusCode.NotFound, missing.StatusCode);
        Assert.Equal(HttpStatusCode.NoContent, stored.StatusCode);
        Assert.Equal(photo, await web.GetByteArrayAsync("/photos/cat.jpg", token));
    }
}
