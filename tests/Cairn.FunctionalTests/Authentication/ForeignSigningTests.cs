using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Authentication;

/// <summary>
/// Clients that read the rules of signing in another way than AWS's own. Method: the canonical request is written here by
/// hand, as each of them writes it.
/// </summary>
public sealed class ForeignSigningTests(S3Server server)
{
    private const string Empty = SigV4Signature.EmptyPayloadHash;

    // The SDKs of AWS sign any white space as one space; minio-js and AWS's client for Go leave a tab as it is.
    [Theory]
    [InlineData("a b", 200)]
    [InlineData("a\tb", 200)]
    [InlineData("a  b", 403)]
    public async Task Tab_in_a_header_is_signed_as_a_space_or_as_itself(string canonical, int status)
    {
        string bucket = await server.NewBucketAsync();
        RawResponse put = await SendAsync("PUT", $"/{bucket}/k", "", "", ("x-amz-meta-note", canonical, "a\tb"));
        Assert.Equal(status, put.Status);
        if (status == 200)
        {
            Assert.Equal("a\tb", (await server.Raw.GetAsync($"/{bucket}/k")).Header("x-amz-meta-note"));
        }
    }

    // mc watch and mc mirror --watch ask again for ever when they are told that their signature is wrong.
    [Theory]
    [InlineData("")]
    [InlineData("&ping=10&prefix=&suffix=")]
    public async Task Listening_for_events_is_signed_in_the_order_of_the_values(string more)
    {
        string bucket = await server.NewBucketAsync();
        string events = "events=s3%3AObjectCreated%3A%2A&events=s3%3AObjectAccessed%3A%2A" + more;
        RawResponse got = await SendAsync("GET", "/", events, events);
        Assert.Equal((501, "NotImplemented"), (got.Status, got.Code));
        Assert.Equal("NoSuchBucket", (await SendAsync("GET", $"/{bucket}-not/", events, events)).Code);

        string other = "events=s3%3AObjectAccessed%3A%2A&events=s3%3AObjectRemoved%3A%2A" + more;
        Assert.Equal("SignatureDoesNotMatch", (await SendAsync("GET", $"/{bucket}/", events, other)).Code);
    }

    // mc admin signs for no region. minio is a bucket name like any other, for whoever names one.
    [Theory]
    [InlineData("/minio/admin/v3/tier")]
    [InlineData("/minio/kms/v1/metrics")]
    public async Task Administration_of_MinIO_is_refused_with_the_command_to_use(string path)
    {
        RawResponse got = await SendAsync("GET", path, "", "", region: "");
        Assert.Equal(501, got.Status);
        Assert.Contains("cairn admin", got.Text, StringComparison.Ordinal);
        Assert.Equal("NoSuchBucket", (await server.Raw.GetAsync(path)).Code);
        RawResponse wrong = await SendAsync("GET", path, "", "", region: "", secret: "wrong");
        Assert.Contains("SignatureDoesNotMatch", wrong.Text, StringComparison.Ordinal);
        Assert.Equal("AuthorizationHeaderMalformed", (await SendAsync("GET", "/", "", "", region: "")).Code);
    }

    [Theory]
    [InlineData("eu-central-1", true)]
    [InlineData("auto", true)]
    [InlineData("minio", true)]
    [InlineData("", true)]
    [InlineData("long", false)]
    public async Task Any_region_will_do_where_none_was_chosen(string region, bool isGood)
    {
        region = region == "long" ? new string('r', 65) : region;
        Uri address = await server.StartAsync(new S3Options { AcceptsAnyRegion = true });
        var raw = new RawS3(address, new SigV4Signer(S3Server.AccessKey, S3Server.SecretKey, region));
        RawResponse listed = await raw.GetAsync("/");
        Assert.Equal(isGood ? 200 : 400, listed.Status);
        if (region.Length is > 0 and < 60)
        {
            // Clients name their region again when they make a bucket.
            RawResponse made = await raw.PutAsync(
                $"/in-{region}",
                $"<CreateBucketConfiguration><LocationConstraint>{region}</LocationConstraint></CreateBucketConfiguration>");
            Assert.True(made.Status == 200, made.Text);
        }
    }

    private Task<RawResponse> SendAsync(
        string method,
        string path,
        string query,
        string signedQuery,
        (string Name, string Signed, string Sent)? header = null,
        string region = "us-east-1",
        string secret = S3Server.SecretKey)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        string stamp = SigV4Time.Format(now);
        string names = "host;x-amz-content-sha256;x-amz-date" + (header is null ? "" : ";" + header.Value.Name);
        string canonical = $"{method}\n{path}\n{signedQuery}\nhost:{server.Address.Authority}\nx-amz-content-sha256:{Empty}\n"
            + $"x-amz-date:{stamp}\n" + (header is null ? "" : $"{header.Value.Name}:{header.Value.Signed}\n")
            + $"\n{names}\n{Empty}";
        var scope = new SigV4Scope(SigV4Time.DayOf(now), region, "s3");
        byte[] key = SigningKeyCache.Derive(secret, scope);
        string text = $"AWS4-HMAC-SHA256\n{stamp}\n{scope}\n"
            + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(canonical)));
        string signature = Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text)));
        List<(string, string)> headers =
        [
            ("x-amz-date", stamp),
            ("x-amz-content-sha256", Empty),
            ("Authorization", string.Create(
                CultureInfo.InvariantCulture,
                $"AWS4-HMAC-SHA256 Credential={S3Server.AccessKey}/{scope},SignedHeaders={names},Signature={signature}")),
        ];
        if (header is { } more)
        {
            headers.Add((more.Name, more.Sent));
        }

        return server.Raw.SendAsync(
            new RawRequest(method, path) { Query = query, IsSigned = false, UnsignedHeaders = headers });
    }
}
