using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cairn.Client.S3;
using Xunit;
using static Cairn.UnitTests.Client.ScriptedServer;

namespace Cairn.UnitTests.Client;

/// <summary>The client with the pages, regions, tokens, encodings, certificates and proxies of other servers.</summary>
public sealed class OtherServerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task All_pages_of_buckets_are_listed_and_a_loop_is_an_error()
    {
        await using ScriptedServer server = await StartAsync(
            Respond(200, Page("a", "1")), Respond(200, Page("b", "")), Respond(200, Page("a", "1")));
        using S3Client client = new(server.Options);
        Assert.Equal(["a", "b"], (await client.ListBucketsAsync(Token)).Select(bucket => bucket.Name));
        Assert.Equal(["GET /", "GET /?continuation-token=1"], server.Requests);
        await Assert.ThrowsAsync<HttpRequestException>(() => client.ListBucketsAsync(Token));

        static string Page(string name, string next) =>
            $"<ListAllMyBucketsResult><Buckets><Bucket><Name>{name}</Name><CreationDate>2030-01-01</CreationDate></Bucket>"
            + $"</Buckets><ContinuationToken>{next}</ContinuationToken></ListAllMyBucketsResult>";
    }

    [Fact]
    public async Task A_bucket_is_followed_to_its_region_once_and_the_region_is_named()
    {
        List<string> scopes = [];
        await using ScriptedServer server = await StartAsync(call =>
        {
            scopes.Add(call.Request.Headers.Authorization.ToString().Split('/')[2]);
            return Respond(301, "", ("x-amz-bucket-region", "eu-west-2"))(call);
        });
        using S3Client client = new(server.Options);
        S3Exception refusal = await Assert.ThrowsAsync<S3Exception>(() => client.HasBucketAsync("b", Token));
        Assert.Contains("eu-west-2", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(["us-east-1", "eu-west-2"], scopes);
    }

    [Theory]
    [InlineData("s3.amazonaws.com", true, "s3.r.amazonaws.com")]
    [InlineData("s3-us-west-2.amazonaws.com", true, "s3.r.amazonaws.com")]
    [InlineData("s3.dualstack.us-gov-west-1.amazonaws.com", true, "s3.dualstack.r.amazonaws.com")]
    [InlineData("s3.cn-north-1.amazonaws.com.cn", true, "s3.r.amazonaws.com.cn")]
    [InlineData("bucket.vpce-1.s3.us-east-1.vpce.amazonaws.com", true, null)]
    [InlineData("s3.amazonaws.com.example", false, null)]
    public void Only_public_endpoints_of_AWS_move_to_another_region(string host, bool isAws, string? moved)
    {
        Uri endpoint = new($"https://{host}");
        Assert.Equal((isAws, moved ?? host), (AwsHosts.IsAws(endpoint), AwsHosts.MoveToRegion(endpoint, "r").Host));
    }

    [Theory]
    [InlineData("ExpiredToken", "ExpiredToken")]
    [InlineData("InvalidRequest", "BadRequest")]
    public async Task A_refused_HEAD_names_an_expired_token(string code, string expected)
    {
        await using ScriptedServer server = await StartAsync(Refuse(400, code));
        using S3Client client = new(server.Options);
        Assert.Equal(expected, (await Assert.ThrowsAsync<S3Exception>(() => client.DescribeObjectAsync("b", "k", Token))).Code);
    }

    [Theory]
    [InlineData("etag", "\"1\"", "gzip")]
    [InlineData("etag", "W/\"1\"", "plain")]
    [InlineData("etag", "\"1-gzip\"", "plain")]
    [InlineData("vary", "Accept-Encoding", "plain")]
    public async Task Stored_gzip_is_accepted_but_compression_in_transit_is_not(string header, string value, string expected)
    {
        await using ScriptedServer server = await StartAsync(call => call.Request.Headers.AcceptEncoding == "gzip"
            ? Respond(200, "gzip", ("content-encoding", "gzip"), (header, value))(call)
            : Respond(200, "plain")(call));
        using S3Client client = new(server.Options);
        using S3Object found = await client.GetObjectAsync("b", "k", range: null, Token);
        using StreamReader content = new(found.Content);
        Assert.Equal(expected, await content.ReadToEndAsync(Token));
    }

    [Theory]
    [InlineData("127.0.0.1", 1, "SSL_CERT_FILE")]
    [InlineData("127.0.0.1", -1, "expired")]
    [InlineData("127.0.0.2", 1, "another name")]
    public async Task A_rejected_certificate_comes_with_its_remedy(string address, int daysLeft, string expected)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=server", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Parse(address));
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-2), now.AddDays(daysLeft));
        await using ScriptedServer server = await StartAsync([Respond(200, "")], certificate);
        using S3Client strict = new(server.Options);
        using S3Client lenient = new(server.Options with { AcceptsAnyCertificate = true });
        HttpRequestException failure = await Assert.ThrowsAsync<HttpRequestException>(() => strict.HasBucketAsync("b", Token));
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
        Assert.Equal(failure.Message, failure.GetBaseException().Message);
        Assert.True(await lenient.HasBucketAsync("b", Token));
    }

    [Theory]
    [InlineData("127.0.0.9", null, true)]
    [InlineData("[::1]", null, true)]
    [InlineData("0.0.0.0", null, true)]
    [InlineData("bucket.localhost", null, true)]
    [InlineData("10.1.2.3", "example.com, 10.0.0.0/8", true)]
    [InlineData("example.com", "*", true)]
    [InlineData("11.1.2.3", "10.0.0.0/8", false)]
    [InlineData("localhost.example.com", null, false)]
    public void This_machine_and_excepted_networks_bypass_the_proxy(string host, string? noProxy, bool isDirect) => Assert.Equal(
        isDirect, new EnvironmentProxy(new WebProxy("http://proxy.invalid"), noProxy).IsBypassed(new Uri($"http://{host}")));
}
