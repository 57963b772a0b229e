using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Http;

/// <summary>Refusals whose exact form decides what a client does next.</summary>
public sealed class RefusalTests(S3Server server)
{
    [Fact]
    public async Task Missing_bucket_is_missing_for_anonymous_requests_too() => Assert.Equal(
        "NoSuchBucket", (await server.Raw.SendAsync(new RawRequest("GET", "/never-made/logo.png") { IsSigned = false })).Code);

    [Fact]
    public async Task Head_names_its_error_in_a_header() => Assert.Equal(
        "NoSuchBucket", (await server.Raw.SendAsync(new RawRequest("HEAD", "/never-made/k"))).Header("x-minio-error-code"));

    [Theory]
    [InlineData("versions")]
    [InlineData("uploads")]
    public async Task Listing_of_a_key_is_an_invalid_request(string query) =>
        Assert.Equal("InvalidRequest", (await server.Raw.GetAsync($"/{await server.NewBucketAsync()}/k", query)).Code);

    [Fact]
    public async Task Every_unsigned_header_is_named()
    {
        RawResponse refused = await server.Raw.SendAsync(
            new RawRequest("GET", "/") { UnsignedHeaders = [("x-amz-meta-one", "1"), ("x-amz-meta-two", "2")] });
        Assert.Equal("x-amz-meta-one, x-amz-meta-two", refused.Xml.Element("HeadersNotSigned")?.Value);
    }

    [Fact]
    public async Task Tags_by_S3_Control_are_refused_in_its_own_format()
    {
        RawResponse refused = await server.Raw.SendAsync(
            new RawRequest("GET", "/v20180820/tags/arn%3Aaws%3As3%3A%3A%3Aphotos") { Headers = [("x-amz-account-id", "000000000000")] });
        Assert.Equal(
            (405, "ErrorResponse", "MethodNotAllowed"),
            (refused.Status, refused.Xml.Name.LocalName, refused.Xml.Element("Error")?.Element("Code")?.Value));
    }

    [Theory]
    [InlineData("private", "AccessControlListNotSupported")]
    [InlineData("bucket-owner-full-control", null)]
    public async Task Another_account_cannot_keep_an_object_from_the_owner_of_the_bucket(string acl, string? code)
    {
        string bucket = await server.NewBucketAsync();
        using TestTenant other = await TestTenant.AddAsync(server);
        await server.Client.PutBucketPolicyAsync(bucket, $$"""
            {"Statement":{"Effect":"Allow","Principal":{"AWS":"{{other.Id}}"},"Action":"s3:Put*","Resource":"arn:aws:s3:::{{bucket}}/*"} }
            """);
        Assert.Equal(code, (await other.Root.PutAsync($"/{bucket}/k", "x", ("x-amz-acl", acl))).Code);
    }
}
