using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Xunit;
using static Cairn.FunctionalTests.Websites.TestWebsite;

namespace Cairn.FunctionalTests.Websites;

/// <summary>Tests PutBucketWebsite, GetBucketWebsite and DeleteBucketWebsite.</summary>
public sealed class WebsiteConfigurationTests(S3Server server)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Aws_sdk_puts_gets_and_deletes_the_configuration()
    {
        string bucket = await server.NewBucketAsync();
        WebsiteConfiguration sent = new()
        {
            IndexDocumentSuffix = "index.html",
            ErrorDocument = "a & b.html",
            RoutingRules = [new() { Condition = new() { KeyPrefixEquals = "a/" }, Redirect = new() { ReplaceKeyPrefixWith = "b/" } }],
        };
        await server.Client.PutBucketWebsiteAsync(bucket, sent, Cancellation);
        Assert.Equivalent(sent, (await server.Client.GetBucketWebsiteAsync(bucket, Cancellation)).WebsiteConfiguration);
        await server.Client.DeleteBucketWebsiteAsync(bucket, Cancellation);
        RawResponse missing = await server.Raw.GetAsync($"/{bucket}", "website");
        Assert.Equal((404, "NoSuchWebsiteConfiguration"), (missing.Status, missing.Code));
    }

    [Fact]
    public async Task Invalid_configuration_is_refused_with_its_cause()
    {
        string bucket = await server.NewBucketAsync();
        (string, string)[] cases =
        [
            ("", "Suffix must be provided"),
            (Element("IndexDocument", "Suffix=a/b"), "Suffix is not well formed"),
            (IndexPage + "<ErrorDocument/>", "Key is not well formed"),
            (IndexPage + Element("RedirectAllRequestsTo", "HostName=a.test"), "in conjunction"),
            ("<RedirectAllRequestsTo/>", "needs a HostName"),
            (Rules(), "at least one RoutingRule"),
            (Rules([.. Enumerable.Repeat(Rule(null, "HostName=a.test"), 51)]), "at most 50"),
            (Rules(Rule("", "HostName=a.test")), "Condition cannot be empty"),
            (Rules(Rule(null, "")), "needs a Redirect"),
            (Rules(Rule(null, "HostName=https://a.test")), "without a protocol"),
            (Rules(Rule(null, "HostName=a.test/\nb")), "HostName must be"),
            (Rules(Rule(null, "Protocol=ftp")), "http or https"),
            (Rules(Rule(null, "HttpRedirectCode=304")), "307 or 308"),
            (Rules(Rule("HttpErrorCodeReturnedEquals=200", "HostName=a.test")), "400 to 599"),
            (Rules(Rule(null, "ReplaceKeyWith=a,ReplaceKeyPrefixWith=b")), "not both"),
        ];
        foreach ((string content, string cause) in cases)
        {
            RawResponse response = await PutAsync(bucket, content);
            Assert.Equal(400, response.Status);
            Assert.Contains(cause, response.Text, StringComparison.Ordinal);
        }

        Assert.Equal(404, (await server.Raw.GetAsync($"/{bucket}", "website")).Status);
    }

    [Fact]
    public async Task Random_rule_is_refused_or_gives_a_valid_redirect()
    {
        TestWebsite site = await CreateAsync(server, IndexPage);
        string[] names = ["HostName", "Protocol", "HttpRedirectCode", "ReplaceKeyWith", "ReplaceKeyPrefixWith"];
        string[] pieces = ["a", "/", "\\", " ", "&#13;", "\n", "é", "%", "?", "#", ":", "302", "https", "<", "&amp;", "\U0001F600"];
        Random random = new(1);
        for (int round = 0; round < 100; round++)
        {
            string redirect = $"{names[round % names.Length]}={string.Concat(random.GetItems(pieces, random.Next(4)))}";
            if ((await PutAsync(site.Bucket, Rules(Rule(null, redirect)))).Status is var status and not 400)
            {
                Assert.Equal(200, status);
                Assert.Matches("^30[12] https?://[!-~]+$", await site.VisitAsync("/page"));
            }
        }
    }

    private Task<RawResponse> PutAsync(string bucket, string content) =>
        server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "website" }.WithText(Document(content)));
}
