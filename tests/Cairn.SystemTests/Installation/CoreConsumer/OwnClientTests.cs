using System.Net;
using System.Security.Cryptography;
using Cairn.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Cairn.SystemTests.Installation.CoreConsumer;

/// <summary>A user's tests with a client that knows nothing of Cairn. Links and forms are for one real hour.</summary>
public abstract class OwnClientTests
{
    protected const string Bucket = "photos";
    protected const string Key = "cat.jpg";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_object_is_uploaded_in_parts_listed_and_shared(bool useTls)
    {
        await using var cairn = await CairnServer.StartAsync(o => o.UseTls = useTls);
        using HttpClient browser = new(cairn.CreateHttpHandler());
        using IDisposable client = Connect(cairn);
        byte[] content = RandomNumberGenerator.GetBytes(20 << 20);
        await CreateAsync(content);
        Assert.Contains(cairn.Requests, request => request.Operation == "UploadPart");
        Assert.Equal(content.Length, await ListSizeAsync());
        Assert.Equal(SHA256.HashData(content), SHA256.HashData(await browser.GetByteArrayAsync(await SignLinkAsync())));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Links_and_forms_last_their_lifetime_on_the_clock(bool startsToday)
    {
        FakeTimeProvider clock = startsToday ? new(DateTimeOffset.UtcNow) : new();
        await using var cairn = await CairnServer.StartAsync(o => o.TimeProvider = clock);
        using HttpClient browser = new(cairn.CreateHttpHandler());
        using IDisposable client = Connect(cairn);
        await CreateAsync([1]);
        var before = (await SignLinkAsync(), await SignFormAsync());
        clock.Advance(TimeSpan.FromDays(31));
        var after = (await SignLinkAsync(), await SignFormAsync());
        Assert.Equal((HttpStatusCode.Forbidden, HttpStatusCode.Forbidden), await UseAsync(before));
        clock.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.NoContent), await UseAsync(after));
        clock.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal((HttpStatusCode.Forbidden, HttpStatusCode.Forbidden), await UseAsync(after));

        async Task<(HttpStatusCode, HttpStatusCode)> UseAsync((string Link, IDictionary<string, string> Form) signed)
        {
            using MultipartFormDataContent body = [];
            signed.Form.ToList().ForEach(field => body.Add(new StringContent(field.Value), field.Key));
            body.Add(new StringContent("meow"), "file", Key);
            using var download = await browser.GetAsync(signed.Link);
            using var upload = await browser.PostAsync(new Uri(cairn.Endpoint, Bucket), body);
            return (download.StatusCode, upload.StatusCode);
        }
    }

    protected abstract IDisposable Connect(CairnServer cairn);

    protected abstract Task CreateAsync(byte[] content);

    protected abstract Task<long?> ListSizeAsync();

    protected abstract Task<string> SignLinkAsync();

    protected abstract Task<IDictionary<string, string>> SignFormAsync();
}
