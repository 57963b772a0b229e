using System.Net;
using System.Reflection;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Http.Hosting;
using Xunit;

namespace Cairn.FunctionalTests.WebConsole;

/// <summary>Method: requests to the port of the console as its page sends them, and as pages of others could.</summary>
public sealed class ConsolePortTests(S3Server server)
{
    private const string Html = "<script>document.title = 'run'</script>";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Change_is_refused_without_the_header_and_from_pages_of_other_addresses()
    {
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync());
        string own = browser.Console.GetLeftPart(UriPartial.Authority);
        string bucket = $"/s3/{await server.NewBucketAsync()}";
        Assert.Equal(HttpStatusCode.Forbidden, await browser.StatusOfAsync(HttpMethod.Delete, bucket, ("X-Cairn-Console", "")));
        foreach (string other in (string[])["http://127.0.0.1:1", "null", "https://example.com", $"{own}.example.com"])
        {
            Assert.Equal(HttpStatusCode.Forbidden, await browser.StatusOfAsync(HttpMethod.Delete, bucket, ("Origin", other)));
            Assert.Equal(HttpStatusCode.Forbidden, await browser.StatusOfAsync(HttpMethod.Get, bucket, ("Origin", other)));
        }

        Assert.Equal(HttpStatusCode.OK, await browser.StatusOfAsync(HttpMethod.Get, bucket, ("Origin", own)));
        Assert.Equal(HttpStatusCode.NoContent, await browser.StatusOfAsync(HttpMethod.Delete, bucket, ("Origin", own)));
    }

    [Fact]
    public async Task Browser_reads_without_the_header_only_if_it_reports_the_console_as_the_source()
    {
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync());
        Assert.Equal(HttpStatusCode.Forbidden, await ReadAsync("Accept", "image/*"));
        Assert.Equal(HttpStatusCode.Forbidden, await ReadAsync("Referer", "http://127.0.0.1:1/"));
        Assert.Equal(HttpStatusCode.OK, await ReadAsync("Referer", $"{browser.Console}buckets"));
        Assert.Equal(HttpStatusCode.OK, await ReadAsync("Sec-Fetch-Site", "none"));
        Assert.Equal(HttpStatusCode.OK, await ReadAsync("User-Agent", "curl/8"));

        Task<HttpStatusCode> ReadAsync(string name, string value) =>
            browser.StatusOfAsync(HttpMethod.Get, "/s3/", ("X-Cairn-Console", ""), ("User-Agent", "Mozilla/5.0"), (name, value));
    }

    [Theory]
    [InlineData("/tools/store")]
    [InlineData("")]
    public async Task Below_a_path_it_works_whether_or_not_the_proxy_passes_the_path_on(string passed)
    {
        Uri console = await server.StartConsoleAsync(change: parts => parts with
        {
            Options = parts.Options with { ConsoleRoot = ConsoleRoot.Parse("https://example.com/tools/store/")! },
        });
        using Browser browser = await Browser.SignInAsync(console);
        using HttpResponseMessage response = await browser.GetAsync($"{passed}/buckets/a.b/", ("Accept-Encoding", "br"));
        string page = await response.Content.ReadAsStringAsync(Cancellation);
        Assert.Contains("data-root=\"/tools/store\"", page, StringComparison.Ordinal);
        string script = page.Split("src=\"/tools/store")[1].Split('"')[0];
        using HttpResponseMessage file = await browser.GetAsync(passed + script);
        Assert.Equal("text/javascript", file.Content.Headers.ContentType?.MediaType);
        Assert.Equal(HttpStatusCode.NotFound, await browser.StatusOfAsync(HttpMethod.Get, $"{passed}/s3/no-such-bucket"));
    }

    /// <summary>Rules of a bucket are for pages that sign; a page of this port would have the rights of whoever is signed in.</summary>
    [Fact]
    public async Task No_rule_of_a_bucket_lets_another_page_in()
    {
        string bucket = await server.NewBucketAsync();
        await server.Client.PutCORSConfigurationAsync(
            new PutCORSConfigurationRequest
            {
                BucketName = bucket,
                Configuration = new CORSConfiguration
                {
                    Rules = [new CORSRule { AllowedOrigins = ["*"], AllowedMethods = ["GET", "PUT"], AllowedHeaders = ["*"] }],
                },
            },
            Cancellation);
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync());
        string own = browser.Console.GetLeftPart(UriPartial.Authority);
        using HttpResponseMessage preflight = await browser.SendAsync(
            HttpMethod.Options, $"/s3/{bucket}/key", null, ("Origin", own), ("Access-Control-Request-Method", "PUT"));
        Assert.Equal(HttpStatusCode.Forbidden, preflight.StatusCode);
        Assert.False(preflight.Headers.Contains("Access-Control-Allow-Origin"));
        using HttpResponseMessage answer = await browser.GetAsync($"/s3/{bucket}", ("Origin", own));
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.False(answer.Headers.Contains("Access-Control-Allow-Origin"));
    }

    [Theory]
    [InlineData("a b/ü+%2F//..%2F?.txt")]
    [InlineData("s3/s3")]
    [InlineData("_settings")]
    public async Task Object_goes_in_and_out_by_the_session_whatever_its_key(string key)
    {
        string bucket = await server.NewBucketAsync();
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync());
        string path = $"/s3/{bucket}/{string.Join('/', key.Split('/').Select(Uri.EscapeDataString))}";
        using HttpResponseMessage put = await browser.SendAsync(
            HttpMethod.Put, path, new StringContent("content"), ("x-amz-meta-note", "by hand"));
        Assert.Equal(HttpStatusCode.OK, put.StatusCode);
        GetObjectMetadataResponse stored = await server.Client.GetObjectMetadataAsync(bucket, key, Cancellation);
        Assert.Equal("by hand", stored.Metadata["note"]);
        using HttpResponseMessage got = await browser.GetAsync(
            $"{path}?response-content-disposition={Uri.EscapeDataString("attachment; filename=\"x.txt\"")}");
        Assert.Equal("content", await got.Content.ReadAsStringAsync(Cancellation));
        Assert.Equal("attachment; filename=\"x.txt\"", got.Content.Headers.ContentDisposition!.ToString());
        Assert.Equal(HttpStatusCode.NoContent, await browser.StatusOfAsync(HttpMethod.Delete, path));
    }

    [Fact]
    public async Task Session_has_the_rights_of_its_user_in_buckets()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/open/a", "a");
        await server.Raw.PutAsync($"/{bucket}/closed/a", "a");
        using TestUser user = await TestUser.AddWithAsync(
            server, $$"""{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{bucket}}/open/*"}""");
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync(), user.AccessKey, user.SecretKey);
        Assert.Equal(HttpStatusCode.OK, await browser.StatusOfAsync(HttpMethod.Get, $"/s3/{bucket}/open/a"));
        Assert.Equal(HttpStatusCode.Forbidden, await browser.StatusOfAsync(HttpMethod.Get, $"/s3/{bucket}/closed/a"));
        Assert.Equal(HttpStatusCode.Forbidden, await browser.StatusOfAsync(HttpMethod.Delete, $"/s3/{bucket}/open/a"));
    }

    [Theory]
    [InlineData("text/html", "text/plain; charset=utf-8", false)]
    [InlineData("application/json", "text/plain; charset=utf-8", false)]
    [InlineData("image/png", "image/png", false)]
    [InlineData("video/mp4", "video/mp4", false)]
    [InlineData("application/pdf", "application/pdf", false)]
    [InlineData("image/svg+xml", "image/svg+xml", true)]
    [InlineData("application/xhtml+xml", "application/xhtml+xml", true)]
    [InlineData("image/png,text/html", "application/octet-stream", true)]
    [InlineData("", "binary/octet-stream", true)]
    public async Task Object_runs_no_script(string type, string shown, bool isDownload)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/x", Html, type.Length > 0 ? [("Content-Type", type)] : []);
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync());
        using HttpResponseMessage answer = await browser.GetAsync($"/s3/{bucket}/x");
        Assert.Equal(Html, await answer.Content.ReadAsStringAsync(Cancellation));
        Assert.Equal(shown, Assert.Single(answer.Content.Headers.GetValues("Content-Type")));
        Assert.Equal(isDownload ? "attachment" : null, answer.Content.Headers.ContentDisposition?.ToString());
        Assert.Equal("nosniff", Assert.Single(answer.Headers.GetValues("X-Content-Type-Options")));
        Assert.Contains(
            type == "application/pdf" ? "script-src 'none'" : "sandbox",
            Assert.Single(answer.Headers.GetValues("Content-Security-Policy")),
            StringComparison.Ordinal);

        // A link can ask for another type.
        using HttpResponseMessage asked = await browser.GetAsync(
            $"/s3/{bucket}/x?response-content-type=text/html&response-content-disposition=inline");
        Assert.Equal("text/plain", asked.Content.Headers.ContentType!.MediaType);
    }

    [Fact]
    public async Task Page_answers_at_every_address_of_its_own()
    {
        using Browser browser = new(await server.StartConsoleAsync());
        foreach (string path in (string[])["/", "/buckets/my.bucket", "/buckets/b/a/v1.2?key=x.png", "/sign-in"])
        {
            using HttpResponseMessage answer = await browser.GetAsync(path);
            Assert.Equal("text/html", answer.Content.Headers.ContentType!.MediaType);
            Assert.Contains("<title>Cairn</title>", await answer.Content.ReadAsStringAsync(Cancellation), StringComparison.Ordinal);
            Assert.Equal("DENY", Assert.Single(answer.Headers.GetValues("X-Frame-Options")));
            Assert.Equal("same-origin", Assert.Single(answer.Headers.GetValues("Referrer-Policy")));
            string policy = Assert.Single(answer.Headers.GetValues("Content-Security-Policy"));
            Assert.Contains("script-src 'self';", policy, StringComparison.Ordinal);
            Assert.Equal(
                HttpStatusCode.NotModified, await browser.StatusOfAsync(HttpMethod.Get, path, ("If-None-Match", answer.Headers.ETag!.Tag)));
        }

        Assert.Equal(HttpStatusCode.NotFound, await browser.StatusOfAsync(HttpMethod.Get, "/assets/none.js"));
        Assert.Equal(HttpStatusCode.NotFound, await browser.StatusOfAsync(HttpMethod.Get, "/favicon.none"));
        Assert.Equal(HttpStatusCode.MethodNotAllowed, await browser.StatusOfAsync(HttpMethod.Post, "/"));
    }

    [Fact]
    public async Task Every_file_of_the_page_is_in_the_program()
    {
        using Browser browser = new(await server.StartConsoleAsync());
        Assembly page = Assembly.Load("Cairn.Console");
        string[] names = page.GetManifestResourceNames();
        Assert.Contains("index.html", names);
        foreach (string name in names.Where(name => !name.EndsWith(".br", StringComparison.Ordinal)))
        {
            using HttpResponseMessage plain = await browser.GetAsync("/" + name);
            Assert.Equal(HttpStatusCode.OK, plain.StatusCode);
            Assert.Equal(
                name.StartsWith("assets/", StringComparison.Ordinal),
                plain.Headers.CacheControl!.ToString().Contains("immutable", StringComparison.Ordinal));
            using HttpResponseMessage compressed = await browser.GetAsync("/" + name, ("Accept-Encoding", "gzip, br"));
            Assert.Equal(names.Contains(name + ".br") ? ["br"] : [], compressed.Content.Headers.ContentEncoding);
        }
    }
}
