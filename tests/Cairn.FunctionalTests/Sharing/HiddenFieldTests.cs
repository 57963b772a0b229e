using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Sharing;

/// <summary>Fields of a response that need a permission of their own.</summary>
public sealed class HiddenFieldTests(S3Server server)
{
    [Theory]
    [InlineData("s3:GetObjectTagging", "x-amz-tagging-count")]
    [InlineData("s3:GetObjectRetention", "x-amz-object-lock-mode")]
    [InlineData("s3:GetObjectLegalHold", "x-amz-object-lock-legal-hold")]
    public async Task A_header_is_left_out_without_its_permission(string action, string header)
    {
        string bucket = TestUser.NewName("locked");
        await server.Raw.PutAsync($"/{bucket}", "", ("x-amz-bucket-object-lock-enabled", "true"));
        await server.Raw.PutAsync(
            $"/{bucket}/k",
            "x",
            ("x-amz-tagging", "class=public"),
            ("x-amz-object-lock-legal-hold", "ON"),
            ("x-amz-object-lock-mode", "GOVERNANCE"),
            ("x-amz-object-lock-retain-until-date", "2100-01-01T00:00:00Z"));
        const string Read = """{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}""";
        using TestUser reader = await TestUser.AddWithAsync(server, Read);
        using TestUser allowed = await TestUser.AddWithAsync(server, $$"""
            {{Read}},
            {"Effect":"Allow","Action":"{{action}}","Resource":"*","Condition":{"StringEquals":{"s3:ExistingObjectTag/class":"public"} } }
            """);

        foreach (string method in (string[])["GET", "HEAD"])
        {
            RawResponse hidden = await server.Raw.SendAsync(new RawRequest(method, $"/{bucket}/k") { Signer = reader.Signer });
            Assert.Equal((200, null), (hidden.Status, hidden.Header(header)));
            Assert.NotNull((await server.Raw.SendAsync(new RawRequest(method, $"/{bucket}/k") { Signer = allowed.Signer })).Header(header));
        }
    }

    [Fact]
    public async Task A_listing_shows_the_metadata_of_older_versions_only_to_those_who_may_read_them()
    {
        string bucket = TestUser.NewName("versions");
        await server.Raw.PutAsync($"/{bucket}", "", ("x-amz-bucket-object-lock-enabled", "true"));
        await server.Raw.PutAsync($"/{bucket}/k", "x", ("x-amz-meta-note", "withdrawn"));
        await server.Raw.PutAsync($"/{bucket}/k", "x", ("x-amz-meta-note", "published"));
        using TestUser user = await TestUser.AddWithAsync(
            server, """{"Effect":"Allow","Action":["s3:GetObject","s3:ListBucketVersions"],"Resource":"*"}""");

        string listing = (await user.GetAsync($"/{bucket}", "metadata=true&versions=")).Text;

        Assert.Contains("published", listing, StringComparison.Ordinal);
        Assert.DoesNotContain("withdrawn", listing, StringComparison.Ordinal);
    }
}
