using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Security;
using Xunit;

namespace Cairn.FunctionalTests.Sharing;

/// <summary>Another account writes into a bucket whose ACL lets everybody write and list.</summary>
public sealed class ObjectOwnerTests(S3Server server)
{
    [Theory]
    [InlineData("ObjectWriter", "private", true, 403)]
    [InlineData("ObjectWriter", "bucket-owner-read", true, 200)]
    [InlineData("ObjectWriter", "bucket-owner-full-control", true, 200)]
    [InlineData("BucketOwnerPreferred", "private", true, 403)]
    [InlineData("BucketOwnerPreferred", "bucket-owner-full-control", false, 200)]
    public async Task The_ownership_and_the_ACL_decide_who_owns_and_reads(string ownership, string acl, bool isWriters, int status)
    {
        string bucket = await OpenBucketAsync(ownership);
        using TestTenant writer = await TestTenant.AddAsync(server);
        Assert.Equal(200, (await writer.Root.PutAsync($"/{bucket}/a", "text", ("x-amz-acl", acl))).Status);

        string owner = (isWriters ? writer.Account : Account.Store).CanonicalId;
        Assert.Equal(owner, FindId(await server.Raw.GetAsync($"/{bucket}"), "Owner"));
        Assert.Equal(owner, FindId(await server.Raw.GetAsync($"/{bucket}", "versions"), "Owner"));
        Assert.Equal(status, (await server.Raw.GetAsync($"/{bucket}/a")).Status);
        Assert.Equal(status, (await server.Raw.PutAsync($"/{bucket}/copy", "", ("x-amz-copy-source", $"/{bucket}/a"))).Status);
        Assert.Equal(isWriters ? 200 : 403, (await writer.Root.GetAsync($"/{bucket}/a")).Status);
    }

    [Fact]
    public async Task The_owner_of_the_bucket_cannot_change_the_ACL_of_another_accounts_object_but_can_take_it_over()
    {
        string bucket = await OpenBucketAsync("ObjectWriter");
        using TestTenant writer = await TestTenant.AddAsync(server);
        await writer.Root.PutAsync($"/{bucket}/a", "text");
        Assert.Equal(403, (await PutAclAsync($"/{bucket}/a", ("x-amz-acl", "public-read"))).Status);
        Assert.Equal(writer.Account.CanonicalId, FindId(await writer.Root.GetAsync($"/{bucket}/a", "acl"), "Owner"));

        await PutAclAsync($"/{bucket}", ("x-amz-acl", "private"));
        await server.SetOwnershipAsync(bucket, "BucketOwnerEnforced");
        Assert.Equal("text", (await server.Raw.GetAsync($"/{bucket}/a")).Text);
        Assert.Equal(403, (await writer.Root.GetAsync($"/{bucket}/a")).Status);
    }

    [Fact]
    public async Task An_upload_names_who_started_it()
    {
        string bucket = await OpenBucketAsync("ObjectWriter");
        using TestTenant writer = await TestTenant.AddAsync(server);
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        await server.Raw.SendAsync(new RawRequest("POST", $"/{bucket}/a") { Query = "uploads", Signer = writer.Root.Signer });
        await server.Raw.SendAsync(new RawRequest("POST", $"/{bucket}/b") { Query = "uploads", Signer = user.Signer });

        RawResponse first = await server.Raw.GetAsync($"/{bucket}", "prefix=a&uploads");
        Assert.Equal((writer.Account.CanonicalId, writer.Account.CanonicalId), (FindId(first, "Initiator"), FindId(first, "Owner")));
        RawResponse second = await server.Raw.GetAsync($"/{bucket}", "prefix=b&uploads");
        Assert.Equal(
            ($"arn:aws:iam::{Account.StoreId}:user/{user.Name}", Account.StoreCanonicalId),
            (FindId(second, "Initiator"), FindId(second, "Owner")));
    }

    [Fact]
    public async Task A_grant_of_write_lets_an_anonymous_upload_choose_its_ACL_and_no_other_objects()
    {
        string bucket = await OpenBucketAsync("ObjectWriter");
        RawRequest put = new("PUT", $"/{bucket}/a") { IsSigned = false, Headers = [("x-amz-acl", "public-read")] };
        Assert.Equal(200, (await server.Raw.SendAsync(put)).Status);
        Assert.Equal(403, (await server.Raw.SendAsync(put with { Query = "acl" })).Status);
        Assert.Equal(Account.StoreCanonicalId, FindId(await server.Raw.GetAsync($"/{bucket}/a", "acl"), "Owner"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/a")]
    public async Task An_ACL_that_gives_its_owner_less_reads_back_as_it_was_put(string key)
    {
        string bucket = await OpenBucketAsync("ObjectWriter");
        await server.Raw.PutAsync($"/{bucket}/a", "text");
        await PutAclAsync($"/{bucket}{key}", ("x-amz-grant-read", $"id=\"{Account.StoreCanonicalId}\""));
        Assert.Equal(["READ"], await ReadPermissionsAsync($"/{bucket}{key}"));

        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}{key}") { Query = "acl" }
            .WithText("<AccessControlPolicy><AccessControlList/></AccessControlPolicy>"));
        Assert.Empty(await ReadPermissionsAsync($"/{bucket}{key}"));
    }

    [Fact]
    public async Task Deleted_ownership_controls_stay_gone_and_ACLs_apply()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}") { Query = "ownershipControls" });
        Assert.Equal(200, (await PutAclAsync($"/{bucket}", ("x-amz-acl", "public-read"))).Status);
        Assert.Equal("OwnershipControlsNotFoundError", (await server.Raw.GetAsync($"/{bucket}", "ownershipControls")).Code);
    }

    private static string FindId(RawResponse response, string element) =>
        response.Xml.Descendants().Single(one => one.Name.LocalName == element).Elements().First().Value;

    private async Task<string[]> ReadPermissionsAsync(string path) =>
    [
        .. (await server.Raw.GetAsync(path, "acl")).Xml.Descendants()
            .Where(one => one.Name.LocalName == "Permission").Select(one => one.Value),
    ];

    private Task<RawResponse> PutAclAsync(string path, (string, string) header) =>
        server.Raw.SendAsync(new RawRequest("PUT", path) { Query = "acl", Headers = [header] });

    private async Task<string> OpenBucketAsync(string ownership)
    {
        string bucket = await server.NewBucketAsync();
        await server.SetOwnershipAsync(bucket, ownership);
        Assert.Equal(200, (await PutAclAsync($"/{bucket}", ("x-amz-acl", "public-read-write"))).Status);
        return bucket;
    }
}
