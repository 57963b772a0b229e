using Cairn.FunctionalTests.Hosting;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Xunit;

namespace Cairn.FunctionalTests.Objects;

/// <summary>
/// Method: keys that lead out of a folder, by every way to make an object, and as an older release has stored them.
/// </summary>
public sealed class ClimbingKeyTests(S3Server server)
{
    [Theory]
    [InlineData("../x")]
    [InlineData("test/../../hello")]
    [InlineData("..")]
    public async Task New_object_cannot_have_such_a_key(string key)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        RawResponse[] answers =
        [
            await server.Raw.PutAsync($"/{bucket}/{key}", "x"),
            await server.Raw.PutAsync($"/{bucket}/{key}", "", ("x-amz-copy-source", $"{bucket}/k")),
            await server.Raw.SendAsync(new RawRequest("POST", $"/{bucket}/{key}") { Query = "uploads" }),
        ];
        Assert.All(answers, answer => Assert.Equal((400, "InvalidArgument"), (answer.Status, answer.Code)));
    }

    [Fact]
    public async Task Stored_object_can_be_read_listed_tagged_copied_away_and_removed()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "kept");
        Assert.True((await server.Store.CopyAsync(
            new CopyRequest
            {
                SourceBucket = bucket,
                SourceKey = "k",
                Destination = new PutRequest { Bucket = bucket, Key = "../k" },
            },
            default)).IsOk);

        Assert.Equal("kept", (await server.Raw.GetAsync($"/{bucket}/../k")).Text);
        Assert.Contains("<Key>../k</Key>", (await server.Raw.GetAsync($"/{bucket}", "prefix=../")).Text, StringComparison.Ordinal);
        RawResponse tagged = await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}/../k") { Query = "tagging" }
            .WithText("<Tagging><TagSet/></Tagging>"));
        Assert.Equal(200, tagged.Status);
        await server.Raw.PutAsync($"/{bucket}/away", "", ("x-amz-copy-source", $"{bucket}/../k"));
        Assert.Equal("kept", (await server.Raw.GetAsync($"/{bucket}/away")).Text);
        Assert.Equal(204, (await server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/../k"))).Status);
        Assert.Equal(404, (await server.Raw.GetAsync($"/{bucket}/../k")).Status);
    }
}
