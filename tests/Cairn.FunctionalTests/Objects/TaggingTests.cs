using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.FunctionalTests.Objects;

/// <summary>Method: tags by header and by document, at and over S3's limits. C2 92.</summary>
public sealed class TaggingTests(S3Server server)
{
    [Fact]
    public async Task Tags_are_set_read_and_removed()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        Assert.Empty(await TagsAsync(bucket));
        await server.Client.PutObjectTaggingAsync(new PutObjectTaggingRequest
        {
            BucketName = bucket,
            Key = "k",
            Tagging = new Tagging { TagSet = [new Tag { Key = "a b", Value = "é+-=._:/@" }, new Tag { Key = "c", Value = "" }] },
        });
        Assert.Equal(["a b=é+-=._:/@", "c="], await TagsAsync(bucket));
        Assert.Equal("2", (await server.Raw.GetAsync($"/{bucket}/k")).Header("x-amz-tagging-count"));
        Assert.Equal(204, (await server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/k") { Query = "tagging" })).Status);
        Assert.Empty(await TagsAsync(bucket));
        // A delete of the tags must never be a delete of the object.
        Assert.Equal("x", (await server.Raw.GetAsync($"/{bucket}/k")).Text);
    }

    // mc copies tags this way.
    [Theory]
    [InlineData("GET")]
    [InlineData("HEAD")]
    public async Task Tags_come_with_the_object_when_they_are_asked_for(string method)
    {
        string bucket = await server.NewBucketAsync();
        const string tags = "a%20b=1%2B2&c=";
        await server.Raw.PutAsync($"/{bucket}/k", "x", ("x-amz-tagging", tags));
        RawRequest plain = new(method, $"/{bucket}/k");
        Assert.Null((await server.Raw.SendAsync(plain)).Header("x-amz-tagging"));
        RawResponse got = await server.Raw.SendAsync(plain with { Headers = [("x-amz-tagging-directive", "ACCESS")] });
        Assert.Equal(tags, got.Header("x-amz-tagging"));
    }

    [Fact]
    public async Task Header_is_encoded_like_a_query()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x", ("x-amz-tagging", "a%2Fb=1+2&c=%C3%A9&d"));
        Assert.Equal(["a/b=1 2", "c=é", "d="], await TagsAsync(bucket));
    }

    [Theory]
    [InlineData(10, 128, 256, null, null)]
    [InlineData(11, 1, 1, "BadRequest", "BadRequest")]
    [InlineData(1, 129, 1, "InvalidTag", "InvalidTag")]
    [InlineData(1, 1, 257, "InvalidTag", "InvalidTag")]
    [InlineData(1, 0, 1, "InvalidArgument", "InvalidTag")]
    public async Task Limits_hold_in_header_and_document(
        int count, int keyLength, int valueLength, string? headerCode, string? documentCode)
    {
        int status = headerCode is null ? 200 : 400;
        string bucket = await server.NewBucketAsync();
        (string Key, string Value)[] tags =
        [
            .. Enumerable.Range(0, count).Select(number => (
                keyLength == 0 ? "" : (char)('a' + number) + new string('k', keyLength - 1),
                new string('v', valueLength))),
        ];
        RawResponse header = await server.Raw.PutAsync(
            $"/{bucket}/k", "x", ("x-amz-tagging", string.Join('&', tags.Select(tag => $"{tag.Key}={tag.Value}"))));
        Assert.Equal((status, headerCode), (header.Status, header.Code));
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        string set = string.Concat(tags.Select(tag => $"<Tag><Key>{tag.Key}</Key><Value>{tag.Value}</Value></Tag>"));
        RawResponse document = await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}/k") { Query = "tagging" }
            .WithText($"<Tagging><TagSet>{set}</TagSet></Tagging>"));
        Assert.Equal((status, documentCode), (document.Status, document.Code));
    }

    // What is no list of tags, and what is a list of bad ones, are two different answers.
    [Theory]
    [InlineData("a=1&a=2", "InvalidArgument")]
    [InlineData("=", "InvalidArgument")]
    [InlineData("a%=1", "InvalidArgument")]
    [InlineData("a=1,b=2", "InvalidArgument")]
    [InlineData("aws:reserved=1", "InvalidTag")]
    [InlineData("a%2Cb=1", "InvalidTag")]
    [InlineData("a=1?", "InvalidTag")]
    public async Task Bad_tags_are_refused(string tagging, string code)
    {
        string bucket = await server.NewBucketAsync();
        RawResponse[] answers =
        [
            await server.Raw.PutAsync($"/{bucket}/k", "x", ("x-amz-tagging", tagging)),
            await server.Raw.SendAsync(
                new RawRequest("POST", $"/{bucket}/k") { Query = "uploads", Headers = [("x-amz-tagging", tagging)] }),
        ];
        Assert.All(answers, answer => Assert.Equal((400, code), (answer.Status, answer.Code)));
    }

    [Theory]
    [InlineData("a,b", "1", "TagKey")]
    [InlineData("a", "1,2", "TagValue")]
    [InlineData("a&lt;", "1", "TagKey")]
    [InlineData("a", "1&#10;2", "TagValue")]
    public async Task Characters_that_no_tag_can_have_are_refused_for_objects_and_buckets(string key, string value, string element)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        foreach (string path in (string[])[$"/{bucket}", $"/{bucket}/k"])
        {
            RawResponse put = await server.Raw.SendAsync(new RawRequest("PUT", path) { Query = "tagging" }
                .WithText($"<Tagging><TagSet><Tag><Key>{key}</Key><Value>{value}</Value></Tag></TagSet></Tagging>"));
            Assert.Equal((400, "InvalidTag"), (put.Status, put.Code));
            Assert.NotNull(put.Xml.Element(element));
        }
    }

    // Such tags may have been stored by an older release.
    [Fact]
    public async Task Tags_that_are_refused_today_stay_readable_and_are_copied()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/old", "x");
        await server.Store.SetTagsAsync(bucket, "old", version: null, [new("a,b", "<1>")], default);
        Assert.Equal(
            200, (await server.Raw.PutAsync($"/{bucket}/k", "", ("x-amz-copy-source", $"{bucket}/old"))).Status);
        Assert.Equal(["a,b=<1>"], await TagsAsync(bucket));
    }

    [Theory]
    [InlineData("<Tagging/>")]
    [InlineData("<Tagging><TagSet><Tag><Key>a</Key></Tag></TagSet></Tagging>")]
    [InlineData("nothing")]
    public async Task Malformed_document_is_refused(string document)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        RawResponse put = await server.Raw.SendAsync(
            new RawRequest("PUT", $"/{bucket}/k") { Query = "tagging" }.WithText(document));
        Assert.Equal((400, "MalformedXML"), (put.Status, put.Code));
    }

    [Fact]
    public async Task Tags_of_a_missing_key_are_404()
    {
        string bucket = await server.NewBucketAsync();
        RawResponse got = await server.Raw.GetAsync($"/{bucket}/none", "tagging");
        Assert.Equal((404, "NoSuchKey"), (got.Status, got.Code));
    }

    private async Task<string[]> TagsAsync(string bucket)
    {
        GetObjectTaggingResponse tags = await server.Client.GetObjectTaggingAsync(
            new GetObjectTaggingRequest { BucketName = bucket, Key = "k" });
        return [.. (tags.Tagging ?? []).Select(tag => tag.Key + "=" + tag.Value)];
    }
}
