using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Settings;
using Cairn.Security;
using Xunit;

namespace Cairn.FunctionalTests.Sharing;

/// <summary>Method: lists put by AWS's client and by hand, tried without a signature.</summary>
public sealed class BucketAclTests(S3Server server)
{
    private const string AllUsers = "http://acs.amazonaws.com/groups/global/AllUsers";

    [Fact]
    public async Task Lists_count_once_the_ownership_says_so()
    {
        string bucket = await server.NewBucketAsync();
        Assert.Equal("BucketOwnerEnforced", await OwnershipAsync(bucket));
        Assert.Equal((400, "AccessControlListNotSupported"), await PutAclAsync(bucket, "public-read"));

        await server.SetOwnershipAsync(bucket, "ObjectWriter");
        Assert.Equal("ObjectWriter", await OwnershipAsync(bucket));
        Assert.Equal((200, null), await PutAclAsync(bucket, "public-read"));
        Assert.Equal(200, (await AnonymousAsync("GET", $"/{bucket}")).Status);
        Assert.Equal(403, (await AnonymousAsync("PUT", $"/{bucket}/k")).Status);
        Assert.Equal((200, null), await PutAclAsync(bucket, "public-read-write"));
        Assert.Equal(200, (await AnonymousAsync("PUT", $"/{bucket}/k")).Status);
        // To list a bucket is not to read its objects.
        Assert.Equal(403, (await AnonymousAsync("GET", $"/{bucket}/k")).Status);
        Assert.Equal((200, null), await PutAclAsync(bucket, "private"));
        Assert.Equal(403, (await AnonymousAsync("GET", $"/{bucket}")).Status);
    }

    [Fact]
    public async Task Grants_come_back_and_keep_the_ownership()
    {
        string bucket = await server.NewBucketAsync();
        await server.SetOwnershipAsync(bucket, "BucketOwnerPreferred");
        RawRequest put = new("PUT", $"/{bucket}")
        {
            Query = "acl",
            Headers = [("x-amz-grant-read", $"uri=\"{AllUsers}\", id=\"{Account.StoreCanonicalId}\"")],
        };
        Assert.Equal(200, (await server.Raw.SendAsync(put)).Status);
        GetBucketAclResponse list = await server.Client.GetBucketAclAsync(new GetBucketAclRequest { BucketName = bucket });
        Assert.Equal([AllUsers, Account.StoreCanonicalId], list.Grants.Select(grant => grant.Grantee.URI ?? grant.Grantee.CanonicalUser));
        Assert.All(list.Grants, grant => Assert.Equal(S3Permission.READ, grant.Permission));

        RawResponse got = await server.Raw.GetAsync($"/{bucket}", "acl");
        Assert.Equal(200, (await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "acl", Body = got.Body })).Status);
        AmazonS3Exception refused = await Assert.ThrowsAsync<AmazonS3Exception>(
            () => server.SetOwnershipAsync(bucket, "BucketOwnerEnforced"));
        Assert.Equal("InvalidBucketAclWithObjectOwnership", refused.ErrorCode);
        Assert.Equal((200, null), await PutAclAsync(bucket, "private"));
        await server.SetOwnershipAsync(bucket, "BucketOwnerEnforced");
        Assert.Equal((400, "AccessControlListNotSupported"), await PutAclAsync(bucket, "public-read"));
    }

    [Fact]
    public async Task Public_access_block_refuses_and_ignores_public_lists()
    {
        string bucket = await server.NewBucketAsync();
        await server.SetOwnershipAsync(bucket, "ObjectWriter");
        Assert.Equal((200, null), await PutAclAsync(bucket, "public-read"));
        await server.Client.PutPublicAccessBlockAsync(new PutPublicAccessBlockRequest
        {
            BucketName = bucket,
            PublicAccessBlockConfiguration = new PublicAccessBlockConfiguration { BlockPublicAcls = true, IgnorePublicAcls = true },
        });
        Assert.Equal(403, (await AnonymousAsync("GET", $"/{bucket}")).Status);
        Assert.Equal((403, "AccessDenied"), await PutAclAsync(bucket, "authenticated-read"));
        Assert.Equal((200, null), await PutAclAsync(bucket, "private"));
    }

    [Theory]
    [InlineData("x-amz-acl", "public-everything", "InvalidArgument")]
    [InlineData("x-amz-grant-read", "everybody", "InvalidArgument")]
    [InlineData("x-amz-grant-read", "id=\"0000\"", "InvalidArgument")]
    [InlineData("x-amz-grant-read", "uri=\"http://acs.amazonaws.com/groups/s3/LogDelivery\"", "InvalidArgument")]
    [InlineData("x-amz-grant-read", "emailAddress=\"a@b.test\"", "UnresolvableGrantByEmailAddress")]
    public async Task Unknown_grantee_is_refused(string header, string value, string code)
    {
        string bucket = await server.NewBucketAsync();
        await server.SetOwnershipAsync(bucket, "ObjectWriter");
        RawResponse got = await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "acl", Headers = [(header, value)] });
        Assert.Equal((400, code), (got.Status, got.Code));
    }

    [Theory]
    [InlineData("<OwnershipControls/>")]
    [InlineData("<OwnershipControls><Rule><ObjectOwnership>Somebody</ObjectOwnership></Rule></OwnershipControls>")]
    public async Task Malformed_ownership_is_refused(string document)
    {
        string bucket = await server.NewBucketAsync();
        RawResponse got = await server.Raw.SendAsync(
            new RawRequest("PUT", $"/{bucket}") { Query = "ownershipControls", Body = Encoding.UTF8.GetBytes(document) });
        Assert.Equal((400, "MalformedXML"), (got.Status, got.Code));
    }

    [Fact]
    public async Task Server_for_older_software_takes_lists_in_buckets_that_say_nothing()
    {
        Uri address = await server.StartAsync(new S3Options { ObjectOwnership = "ObjectWriter" });
        var raw = new RawS3(address, server.Signer);
        Assert.Equal(200, (await raw.PutAsync("/made-public-at-once", "", ("x-amz-acl", "public-read"))).Status);
        Assert.Equal(200, (await AnonymousAsync("GET", "/made-public-at-once")).Status);
        Assert.Equal(409, (await raw.PutAsync("/made-public-at-once", "", ("x-amz-acl", "public-read"))).Status);
        string bucket = await server.NewBucketAsync();
        Assert.Equal(200, (await raw.SendAsync(
            new RawRequest("PUT", $"/{bucket}") { Query = "acl", Headers = [("x-amz-acl", "public-read")] })).Status);
        // The list goes on to count where the default is another one.
        Assert.Equal(200, (await AnonymousAsync("GET", $"/{bucket}")).Status);
    }

    [Fact]
    public async Task Deleting_the_ownership_leaves_ACLs_in_force_as_at_AWS()
    {
        string bucket = await server.NewBucketAsync();
        await server.SetOwnershipAsync(bucket, "ObjectWriter");
        Assert.Equal((200, null), await PutAclAsync(bucket, "public-read"));
        Assert.Equal(200, (await AnonymousAsync("GET", $"/{bucket}")).Status);
        await server.Client.DeleteBucketOwnershipControlsAsync(new DeleteBucketOwnershipControlsRequest { BucketName = bucket });
        Assert.Equal(200, (await AnonymousAsync("GET", $"/{bucket}")).Status);
    }

    [Fact]
    public async Task Ownership_can_be_chosen_with_a_new_bucket()
    {
        Assert.Equal(200, (await server.Raw.PutAsync(
            "/owned-and-public", "", ("x-amz-object-ownership", "BucketOwnerPreferred"), ("x-amz-acl", "public-read"))).Status);
        Assert.Equal("BucketOwnerPreferred", await OwnershipAsync("owned-and-public"));
        Assert.Equal(200, (await AnonymousAsync("GET", "/owned-and-public")).Status);
    }

    private async Task<(int Status, string? Code)> PutAclAsync(string bucket, string canned)
    {
        RawResponse got = await server.Raw.SendAsync(
            new RawRequest("PUT", $"/{bucket}") { Query = "acl", Headers = [("x-amz-acl", canned)] });
        return (got.Status, got.Code);
    }

    private Task<RawResponse> AnonymousAsync(string method, string path) =>
        server.Raw.SendAsync(new RawRequest(method, path) { IsSigned = false });

    private async Task<string> OwnershipAsync(string bucket) => (await server.Client.GetBucketOwnershipControlsAsync(
        new GetBucketOwnershipControlsRequest { BucketName = bucket })).OwnershipControls.Rules[0].ObjectOwnership.Value;
}
