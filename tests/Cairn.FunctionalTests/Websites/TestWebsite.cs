using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Websites;

/// <summary>A bucket that is public except for private/, and a port that serves it. Each object contains its own key.</summary>
internal sealed record TestWebsite(S3Server Server, RawS3 Visitor, string Bucket)
{
    public const string IndexPage = "<IndexDocument><Suffix>index.html</Suffix></IndexDocument>";

    public string Host => $"{Bucket}.pages.test:8080";

    public static async Task<TestWebsite> CreateAsync(S3Server server, string configuration, params string[] keys)
    {
        Uri address = await server.StartAsync(new S3Options { WebsiteDomains = ["pages.test"] }, port: api => api.HandleWebsiteAsync);
        TestWebsite website = new(server, new RawS3(address, server.Signer), await server.NewBucketAsync());
        await website.SetAsync("website", Document(configuration));
        await website.SetAsync("policy", $$"""
            {"Statement": [
              {"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::{{website.Bucket}}/*"},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::{{website.Bucket}}/private/*"}]}
            """);
        await Task.WhenAll(keys.Select(key => website.PutAsync(key)));
        return website;
    }

    public static string Document(string content) => $"<WebsiteConfiguration>{content}</WebsiteConfiguration>";

    public static string Rules(params string[] rules) => $"{IndexPage}<RoutingRules>{string.Concat(rules)}</RoutingRules>";

    /// <summary>Builds a rule from elements that are written as "Name=text,Name=text".</summary>
    public static string Rule(string? condition, string redirect) =>
        $"<RoutingRule>{(condition is null ? "" : Element("Condition", condition))}{Element("Redirect", redirect)}</RoutingRule>";

    public static string Element(string name, string children)
    {
        IEnumerable<string[]> pairs = children.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(child => child.Split('=', 2));
        return $"<{name}>{string.Concat(pairs.Select(pair => $"<{pair[0]}>{pair[1]}</{pair[0]}>"))}</{name}>";
    }

    /// <summary>Puts a bucket setting, or deletes it if the document is null.</summary>
    public async Task SetAsync(string setting, string? document)
    {
        RawRequest request = new(document is null ? "DELETE" : "PUT", $"/{Bucket}") { Query = setting };
        RawResponse response = await Server.Raw.SendAsync(request.WithText(document ?? ""));
        Assert.True(response.Status < 300, response.Text);
    }

    public async Task PutAsync(string key, params (string, string)[] headers) =>
        Assert.Equal(200, (await Server.Raw.PutAsync($"/{Bucket}/{key}", key, headers)).Status);

    public Task<RawResponse> SendAsync(string method, string target, params (string, string)[] headers) =>
        Visitor.SendAsync(new RawRequest(method, target) { Host = Host, Headers = headers, IsSigned = false });

    /// <returns>The status, followed by the redirect's target, the error code or the body.</returns>
    public async Task<string> VisitAsync(string target, params (string, string)[] headers)
    {
        RawResponse response = await SendAsync("GET", target, headers);
        return $"{response.Status} {response.Header("Location") ?? response.Header("x-amz-error-code") ?? response.Text}";
    }
}
