using Cairn.FunctionalTests.Hosting;
using Xunit;
using static Cairn.FunctionalTests.Websites.TestWebsite;

namespace Cairn.FunctionalTests.Websites;

/// <summary>Sends the requests of a website's visitors.</summary>
public sealed class WebsiteTests(S3Server server)
{
    private const string WithErrorPage = IndexPage + "<ErrorDocument><Key>404.html</Key></ErrorDocument>";
    private const string Redirect = "x-amz-website-redirect-location";

    [Fact]
    public async Task Paths_lead_to_objects_and_index_documents()
    {
        TestWebsite site = await CreateAsync(
            server, IndexPage, "index.html", "a", "a/index.html", "%C3%A9%20%3F/index.html", "/other.test/index.html");
        Assert.Equal("200 index.html", await site.VisitAsync("/?discount=100%"));
        Assert.Equal("200 a", await site.VisitAsync("/a"));
        Assert.Equal("200 a/index.html", await site.VisitAsync("/a/"));
        Assert.Equal("302 /%C3%A9%20%3F/?page=2", await site.VisitAsync("/%C3%A9%20%3F?page=2"));
        Assert.Equal("302 /%2Fother.test/", await site.VisitAsync("//other.test"));
        Assert.Equal("404 NoSuchKey", await site.VisitAsync("/b/"));
        Assert.Equal("404 NoSuchKey", await site.VisitAsync("/" + new string('k', 1024)));
        Assert.Equal(400, (await site.SendAsync("GET", "/" + new string('k', 1025))).Status);
        Assert.Equal(400, (await site.SendAsync("GET", "/%FF")).Status);
        Assert.Contains("Key: &lt;b&gt;</li>", (await site.SendAsync("GET", "/%3Cb%3E")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Host_selects_a_bucket_that_has_a_website_configuration()
    {
        TestWebsite site = await CreateAsync(server, IndexPage, "index.html");
        (string, int)[] hosts =
        [
            ($"{site.Bucket}.localhost", 200), ($"{site.Bucket.ToUpperInvariant()}.:80", 200),
            ($"{site.Bucket}.other.test", 404), ("pages.test", 404), ("127.0.0.1", 404), ("[::1]:80", 404),
        ];
        foreach ((string host, int status) in hosts)
        {
            Assert.Equal(status, (await site.Visitor.SendAsync(new RawRequest("GET", "/") { Host = host, IsSigned = false })).Status);
        }

        await site.SetAsync("website", null);
        Assert.Equal("404 NoSuchWebsiteConfiguration", await site.VisitAsync("/index.html"));
    }

    [Fact]
    public async Task Ranges_and_conditions_apply_to_pages_but_not_to_the_error_document()
    {
        TestWebsite site = await CreateAsync(server, WithErrorPage, "index.html", "404.html");
        RawResponse head = await site.SendAsync("HEAD", "/");
        Assert.Equal((200, "10"), (head.Status, head.Header("Content-Length")));
        RawResponse cached = await site.SendAsync("GET", "/", ("If-None-Match", head.Header("ETag")!));
        Assert.Equal((304, head.Header("ETag")), (cached.Status, cached.Header("ETag")));
        Assert.Equal("206 dex", await site.VisitAsync("/", ("Range", "bytes=2-4")));
        Assert.Equal("416 InvalidRange", await site.VisitAsync("/", ("Range", "bytes=50-")));
        Assert.Equal("412 PreconditionFailed", await site.VisitAsync("/", ("If-Match", "\"other\"")));
        Assert.Equal("404 404.html", await site.VisitAsync("/missing", ("Range", "bytes=2-4"), ("If-None-Match", "*")));
        Assert.Equal("403 404.html", await site.VisitAsync("/private/page"));
        Assert.Equal(404, (await site.SendAsync("HEAD", "/missing")).Status);
    }

    [Fact]
    public async Task First_matching_rule_redirects()
    {
        string rules = Rules(
            Rule("KeyPrefixEquals=docs/old", "ReplaceKeyWith=gone é.html,HttpRedirectCode=307"),
            Rule("KeyPrefixEquals=docs/", "ReplaceKeyPrefixWith=manual/"),
            Rule("KeyPrefixEquals=v1 ", "ReplaceKeyPrefixWith="),
            Rule("KeyPrefixEquals=img/,HttpErrorCodeReturnedEquals=404", "Protocol=https,HostName=b.test,ReplaceKeyPrefixWith=get?key="));
        TestWebsite site = await CreateAsync(server, rules, "docs/a", "img/a");
        Assert.Equal($"307 http://{site.Host}/gone%20%C3%A9.html", await site.VisitAsync("/docs/older"));
        Assert.Equal($"301 http://{site.Host}/manual/a?b=c", await site.VisitAsync("/docs/a?b=c"));
        Assert.Equal($"301 http://{site.Host}/a%0D%0A%25", await site.VisitAsync("/v1%20a%0D%0A%25"));
        Assert.Equal("404 NoSuchKey", await site.VisitAsync("/v1"));
        Assert.Equal("200 img/a", await site.VisitAsync("/img/a"));
        Assert.Equal("301 https://b.test/get?key=b%26c", await site.VisitAsync("/img/b&c?d"));

        await site.SetAsync("website", Document(Element("RedirectAllRequestsTo", "HostName=b.test:81")));
        Assert.Equal("301 http://b.test:81/img/a?b", await site.VisitAsync("/img/a?b"));
        Assert.Equal("301 http://b.test:81/", await site.VisitAsync("/"));
    }

    [Fact]
    public async Task Private_objects_are_not_used_as_index_error_document_or_redirect()
    {
        TestWebsite site = await CreateAsync(server, IndexPage + Element("ErrorDocument", "Key=private/index.html"), "private/index.html");
        await site.PutAsync("moved", (Redirect, "/new"));
        await site.PutAsync("private/moved", (Redirect, "/secret"));
        Assert.Equal("301 /new", await site.VisitAsync("/moved", ("If-None-Match", "*")));
        Assert.Equal("403 AccessDenied", await site.VisitAsync("/private/moved"));
        Assert.Equal("403 AccessDenied", await site.VisitAsync("/private/"));
        Assert.Equal("404 NoSuchKey", await site.VisitAsync("/private"));

        await site.SetAsync("publicAccessBlock", Element("PublicAccessBlockConfiguration", "RestrictPublicBuckets=true"));
        Assert.Equal("403 AccessDenied", await site.VisitAsync("/moved"));
    }

    [Fact]
    public async Task Credentials_and_other_operations_have_no_effect()
    {
        TestWebsite site = await CreateAsync(server, IndexPage, "page");
        Assert.Equal(405, (await site.SendAsync("DELETE", "/page")).Status);
        Assert.Equal("200 page", await site.VisitAsync("/page?tagging&versionId=x&partNumber=9"));
        Assert.Equal("404 NoSuchKey", await site.VisitAsync("/cairn/admin/v1/cluster"));

        await site.SetAsync("policy", null);
        RawRequest signed = new("GET", "/page") { Host = site.Host };
        Assert.Equal("AccessDenied", (await site.Visitor.SendAsync(signed)).Header("x-amz-error-code"));
        Assert.Equal("403 AccessDenied", await site.VisitAsync("/page?" + site.Visitor.Presign(signed, TimeSpan.FromMinutes(5))));
    }

    [Theory]
    [InlineData("x-amz-acl", "public-read")]
    [InlineData("x-amz-tagging", "public=yes")]
    public async Task Acl_or_tag_publishes_only_its_own_object(string header, string value)
    {
        TestWebsite site = await CreateAsync(server, WithErrorPage, "draft/index.html");
        await server.SetOwnershipAsync(site.Bucket, "ObjectWriter");
        await site.SetAsync("policy", header == "x-amz-acl" ? null : $$"""
            {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::{{site.Bucket}}/*",
              "Condition": {"StringEquals": {"s3:ExistingObjectTag/public": "yes"} } } }
            """);
        await site.PutAsync("a/index.html", (header, value));
        await site.PutAsync("404.html", (header, value));
        Assert.Equal("302 /a/", await site.VisitAsync("/a"));
        Assert.Equal("200 a/index.html", await site.VisitAsync("/a/"));
        foreach (string path in (string[])["/draft", "/draft/", "/missing"])
        {
            Assert.Equal("403 404.html", await site.VisitAsync(path));
        }
    }

    [Fact]
    public async Task Cors_rules_of_the_bucket_apply()
    {
        TestWebsite site = await CreateAsync(server, IndexPage, "font");
        await site.SetAsync("cors", $"<CORSConfiguration>{Element("CORSRule", "AllowedOrigin=*,AllowedMethod=GET")}</CORSConfiguration>");
        foreach (string method in (string[])["OPTIONS", "GET"])
        {
            RawResponse got = await site.SendAsync(method, "/font", ("Origin", "http://a.test"), ("Access-Control-Request-Method", "GET"));
            Assert.Equal((200, "*"), (got.Status, got.Header("Access-Control-Allow-Origin")));
        }
    }

    [Fact]
    public async Task Configuration_of_a_newer_release_disables_only_the_website()
    {
        TestWebsite site = await CreateAsync(server, IndexPage, "page");
        await server.Store.UpdateBucketSettingsAsync(
            site.Bucket, settings => settings.With("website", Document("<Future/>")), TestContext.Current.CancellationToken);
        Assert.Equal("503 ServiceUnavailable", await site.VisitAsync("/page"));
        Assert.Equal("page", (await server.Raw.GetAsync($"/{site.Bucket}/page")).Text);
    }
}
