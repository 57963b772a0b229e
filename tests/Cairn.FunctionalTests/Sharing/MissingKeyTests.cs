using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Sharing;

/// <summary>What a caller learns about a key that it may list but not read.</summary>
public sealed class MissingKeyTests(S3Server server)
{
    private const string ListsTeam = """
        {"Effect":"Allow","Action":"s3:ListBucket","Resource":"*","Condition":{"StringLike":{"s3:prefix":"team/*"}}}
        """;

    [Theory]
    [InlineData("GET", "")]
    [InlineData("HEAD", "")]
    [InlineData("GET", "attributes")]
    [InlineData("GET", "tagging")]
    [InlineData("GET", "acl")]
    [InlineData("GET", "retention")]
    [InlineData("GET", "legal-hold")]
    public async Task Only_a_missing_key_under_the_listed_prefix_is_not_found(string method, string query)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/team/there", "x");
        using TestUser user = await TestUser.AddWithAsync(server, ListsTeam);
        Assert.Equal((404, 403, 403), (await AskAsync("team/none"), await AskAsync("team/there"), await AskAsync("else/none")));

        async Task<int> AskAsync(string key) => (await server.Raw.SendAsync(
            new RawRequest(method, $"/{bucket}/{key}") { Query = query, Signer = user.Signer })).Status;
    }

    [Theory]
    [InlineData("team/none", 404)]
    [InlineData("team/there", 403)]
    [InlineData("else/none", 403)]
    public async Task The_source_of_a_copy_follows_the_same_rule(string key, int status)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/team/there", "x");
        using TestUser user = await TestUser.AddWithAsync(
            server, ListsTeam + """,{"Effect":"Allow","Action":"s3:PutObject","Resource":"*"}""");
        Assert.Equal(status, (await user.PutAsync($"/{bucket}/copy", "", ("x-amz-copy-source", $"{bucket}/{key}"))).Status);
    }

    [Theory]
    [InlineData("""{"Effect":"Allow","Action":"s3:ListBucketVersions","Resource":"*"}""", "versionId=null", 404)]
    [InlineData(ListsTeam, "versionId=null", 403)]
    [InlineData(ListsTeam + """,{"Effect":"Deny","Action":"s3:GetObject","Resource":"*"}""", "", 403)]
    public async Task A_version_needs_the_listing_of_versions_and_a_deny_always_wins(string statements, string query, int status)
    {
        string bucket = await server.NewBucketAsync();
        using TestUser user = await TestUser.AddWithAsync(server, statements);
        Assert.Equal(status, (await user.GetAsync($"/{bucket}/team/none", query)).Status);
    }

    [Fact]
    public async Task A_delete_marker_is_not_revealed()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "versioning" }
            .WithText("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
        RawResponse deleted = await server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/team/gone"));
        Assert.Equal("true", deleted.Header("x-amz-delete-marker"));
        using TestUser user = await TestUser.AddWithAsync(server, ListsTeam);
        RawResponse got = await user.GetAsync($"/{bucket}/team/gone");
        Assert.Equal((404, null, null), (got.Status, got.Header("x-amz-delete-marker"), got.Header("x-amz-version-id")));
    }
}
