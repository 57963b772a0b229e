using System.Security.Cryptography.X509Certificates;
using Cairn.Testing;
using Xunit;

namespace Cairn.FunctionalTests.InProcess;

public sealed class InProcessTlsTests : InProcessTest
{
    [Fact]
    public async Task Clients_and_links_satisfy_a_policy_that_requires_TLS_after_a_reset()
    {
        await StartAsync(options => options.UseTls = true);
        using HttpClient http = new(Running.CreateHttpHandler());
        await Running.ResetAsync(Token);
        const string Policy = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:*",
              "Resource": "arn:aws:s3:::photos/*", "Condition": {"Bool": {"aws:SecureTransport": "false"}}}]}
            """;
        await Sdk.PutBucketPolicyAsync(Bucket, Policy, Token);
        await PutAsync("key");
        DateTime end = DateTime.UtcNow.AddHours(1);
        string link = await Sdk.GetPreSignedURLAsync(new() { BucketName = Bucket, Key = "key", Expires = end });
        Assert.Equal("text", await http.GetStringAsync(link, Token));
    }

    [Fact]
    public async Task A_handler_trusts_only_its_own_server()
    {
        await StartAsync(options => options.UseTls = true);
        await using CairnServer other = await CairnServer.StartAsync(options => options.UseTls = true, Token);
        using HttpClient http = new(other.CreateHttpHandler());
        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(Running.Endpoint, Token));
        Assert.Equal(HttpRequestError.SecureConnectionError, refusal.HttpRequestError);
        using X509Certificate2 certificate = Running.Certificate!;
        Assert.False(certificate.HasPrivateKey);
        Assert.True(certificate.MatchesHostname("localhost"));
    }

    [Fact]
    public async Task A_cut_body_delivers_its_first_bytes()
    {
        await StartAsync(options => options.UseTls = true);
        await PutAsync("key", new string('x', 3 << 20));
        Running.InjectFault(S3Fault.CutBody(100_000));
        using var response = await Sdk.GetObjectAsync(Bucket, "key", Token);
        using MemoryStream received = new();
        await Assert.ThrowsAnyAsync<IOException>(() => response.ResponseStream.CopyToAsync(received, Token));
        Assert.Equal(100_000, received.Length);
    }
}
