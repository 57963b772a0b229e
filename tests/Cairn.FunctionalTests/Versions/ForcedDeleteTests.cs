using System.Xml.Linq;
using Cairn.FunctionalTests.Hosting;
using Xunit;

namespace Cairn.FunctionalTests.Versions;

/// <summary>Method: neighbours of a key in every order that matters, each with a history, and what is left of them.</summary>
[Trait("suite", "slow")]
public sealed class ForcedDeleteTests(S3Server server)
{
    private const string Header = "x-minio-force-delete";

    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    private static readonly string[] Keys = ["a", "a!", "a-b", "a/", "a/b", "a/b/c", "a0", "b"];

    // MinIO removes a folder there. "a!" and "a-b" sort between "a" and "a/".
    [Theory]
    [InlineData("a", "a!,a-b,a0,b")]
    [InlineData("a/", "a,a!,a-b,a0,b")]
    [InlineData("a/b", "a,a!,a-b,a/,a0,b")]
    [InlineData("none", "a,a!,a-b,a/,a/b,a/b/c,a0,b")]
    public async Task Key_goes_with_all_versions_and_all_below_it(string key, string left)
    {
        string bucket = await VersionedAsync();
        foreach (string each in Keys)
        {
            await server.Raw.PutAsync($"/{bucket}/{each}", "1");
            await server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/{each}"));
            await server.Raw.PutAsync($"/{bucket}/{each}", "2");
        }

        RawResponse removed = await DeleteAsync($"/{bucket}/{key}", "true");
        Assert.Equal((204, null), (removed.Status, removed.Header("x-amz-delete-marker")));
        string[] rows = await ListAsync(bucket);
        Assert.Equal(left.Split(','), rows.Distinct());
        Assert.Equal(3 * left.Split(',').Length, rows.Length);
    }

    // mc rb --force
    [Fact]
    public async Task Bucket_goes_with_all_that_is_in_it()
    {
        string bucket = await VersionedAsync();
        foreach (string each in Keys)
        {
            await server.Raw.PutAsync($"/{bucket}/{each}", "1");
            await server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/{each}"));
        }

        Assert.Equal("BucketNotEmpty", (await DeleteAsync($"/{bucket}", "false")).Code);
        Assert.Equal(204, (await DeleteAsync($"/{bucket}", "true")).Status);
        Assert.Equal(404, (await server.Raw.SendAsync(new RawRequest("HEAD", $"/{bucket}"))).Status);
    }

    [Fact]
    public async Task More_versions_than_a_page_holds_go_as_well()
    {
        string bucket = await VersionedAsync();
        await Parallel.ForAsync(0, 1_010, async (_, _) => await server.Raw.PutAsync($"/{bucket}/k", "x"));
        await Parallel.ForAsync(0, 1_010, async (number, _) => await server.Raw.PutAsync($"/{bucket}/k/{number}", "x"));
        Assert.Equal(204, (await DeleteAsync($"/{bucket}/k", "true")).Status);
        Assert.Empty(await ListAsync(bucket));
    }

    // If the newest version went first, readers would see what was overwritten or deleted before.
    [Fact]
    public async Task Nothing_old_comes_to_light_meanwhile()
    {
        string bucket = await VersionedAsync();
        for (int round = 0; round < 10; round++)
        {
            await server.Raw.PutAsync($"/{bucket}/k", "secret");
            await server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/k"));
        }

        Task<RawResponse> deleting = DeleteAsync($"/{bucket}/k", "true");
        do
        {
            Assert.Equal(404, (await server.Raw.GetAsync($"/{bucket}/k")).Status);
        }
        while (!deleting.IsCompleted);
        Assert.Equal(204, (await deleting).Status);
        Assert.Empty(await ListAsync(bucket));
    }

    [Theory]
    [InlineData("false", "", 204, 3)]
    [InlineData("perhaps", "", 400, 2)]
    [InlineData("true", "versionId=null", 400, 2)]
    public async Task Anything_less_than_all_is_left_to_a_plain_delete(string value, string query, int status, int left)
    {
        string bucket = await VersionedAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "1");
        await server.Raw.PutAsync($"/{bucket}/k", "2");
        Assert.Equal(status, (await DeleteAsync($"/{bucket}/k", value, query)).Status);
        Assert.Equal(left, (await ListAsync(bucket)).Length);
    }

    // Else a link that deletes one object could delete a folder.
    [Fact]
    public async Task Header_must_be_signed()
    {
        string bucket = await VersionedAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        RawResponse got = await server.Raw.SendAsync(
            new RawRequest("DELETE", $"/{bucket}/k") { UnsignedHeaders = [(Header, "true")] });
        Assert.Equal((403, "AccessDenied"), (got.Status, got.Code));
        Assert.Single(await ListAsync(bucket));
    }

    private async Task<string> VersionedAsync()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "versioning" }
            .WithText("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
        return bucket;
    }

    private Task<RawResponse> DeleteAsync(string path, string value, string query = "") =>
        server.Raw.SendAsync(new RawRequest("DELETE", path) { Query = query, Headers = [(Header, value)] });

    /// <summary>The key of each version and delete marker.</summary>
    private async Task<string[]> ListAsync(string bucket) =>
    [
        .. (await server.Raw.GetAsync($"/{bucket}", "versions")).Xml.Elements()
            .Where(row => row.Name.LocalName is "Version" or "DeleteMarker")
            .Select(row => row.Element(S3 + "Key")!.Value),
    ];
}
