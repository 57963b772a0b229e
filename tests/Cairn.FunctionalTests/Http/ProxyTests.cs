using System.Text;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Http.Hosting;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Http;

/// <summary>Requests as they arrive through a load balancer, or from a page of another origin.</summary>
public sealed class ProxyTests(S3Server server)
{
    private const string OnlyFromOffice = """
        {"Effect":"Allow","Action":"s3:ListBucket","Resource":"*",
        "Condition":{"IpAddress":{"aws:SourceIp":"203.0.113.0/24"},"Bool":{"aws:SecureTransport":"true"}}}
        """;

    [Theory]
    [InlineData("127.0.0.1", "203.0.113.7", "https", 200)]
    [InlineData("127.0.0.0/8, 10.0.0.0/8", "203.0.113.7:4711, 10.1.1.1", "https", 200)]
    [InlineData("127.0.0.1", "203.0.113.7", "http", 403)]
    [InlineData("127.0.0.1", "203.0.113.7, 198.51.100.1", "https", 403)]
    [InlineData("127.0.0.1", "203.0.113.7, unknown", "https", 403)]
    [InlineData("10.0.0.0/8", "203.0.113.7", "https", 403)]
    [InlineData("", "203.0.113.7", "https", 403)]
    public async Task Only_a_trusted_proxy_names_the_client(string trusted, string forwardedFor, string scheme, int status)
    {
        string bucket = await server.NewBucketAsync();
        using TestUser user = await TestUser.AddWithAsync(server, OnlyFromOffice);
        RawS3 raw = new(await server.StartAsync(new S3Options { TrustedProxies = TrustedProxies.Parse(trusted)! }), user.Signer);
        using RawConnection connection = await raw.ConnectAsync();
        async Task<int> ListAsync(params (string, string)[] headers)
        {
            await connection.SendAsync(raw.Encode(new RawRequest("GET", $"/{bucket}") { UnsignedHeaders = headers }, out _));
            return (await connection.ReceiveAsync(isHead: false)).Status;
        }

        Assert.Equal(status, await ListAsync(("X-Forwarded-For", forwardedFor), ("X-Forwarded-Proto", scheme)));

        // The proxy sends the next client's request over the same connection.
        Assert.Equal(403, await ListAsync(("X-Forwarded-For", "198.51.100.1"), ("X-Forwarded-Proto", "https")));
    }

    [Theory]
    [InlineData("10.1")]
    [InlineData("proxy.example.com")]
    [InlineData("10.0.0.0/33")]
    public void Proxies_are_addresses_or_networks(string text) => Assert.Null(TrustedProxies.Parse(text));

    [Theory]
    [InlineData("Expect", "100-continue", "x", 200)]
    [InlineData("Content-Length", "0", "", 200)]
    [InlineData("Content-Length", "0", "x", 403)]
    public async Task Signed_header_may_be_dropped_if_the_request_stays_the_same(string name, string value, string body, int status)
    {
        string bucket = await server.NewBucketAsync();
        RawRequest request = new(body.Length == 0 ? "GET" : "PUT", body.Length == 0 ? $"/{bucket}" : $"/{bucket}/k")
        {
            Headers = [(name, value)],
            UnsignedHeaders = body.Length == 0 || name == "Expect" ? [] : [("Transfer-Encoding", "chunked")],
            PayloadHash = "UNSIGNED-PAYLOAD",
            ContentLength = name == "Expect" ? body.Length : -1,
        };
        string head = Encoding.UTF8.GetString(server.Raw.EncodeHead(request, out _)).Replace($"{name}: {value}\r\n", "");
        using RawConnection connection = await server.Raw.ConnectAsync();
        await connection.SendAsync(Encoding.UTF8.GetBytes(head + (request.UnsignedHeaders.Count > 0 ? "1\r\nx\r\n0\r\n\r\n" : body)));
        Assert.Equal(status, (await connection.ReceiveAsync(isHead: false)).Status);
    }

    [Theory]
    [InlineData("https://app.example.com", 200)]
    [InlineData("https://app.example.org", 403)]
    public async Task Default_origins_count_for_a_bucket_without_rules(string origin, int status)
    {
        string bucket = await server.NewBucketAsync();
        RawS3 raw = new(await server.StartAsync(new S3Options { CorsOrigins = ["https://*.example.com"] }), server.Signer);
        RawResponse preflight = await raw.SendAsync(new RawRequest("OPTIONS", $"/{bucket}/k")
        {
            IsSigned = false, Headers = [("Origin", origin), ("Access-Control-Request-Method", "PUT")],
        });
        RawResponse put = await raw.PutAsync($"/{bucket}/k", "x", ("Origin", origin));
        Assert.Equal((status, status == 200 ? origin : null), (preflight.Status, put.Header("Access-Control-Allow-Origin")));
    }
}
