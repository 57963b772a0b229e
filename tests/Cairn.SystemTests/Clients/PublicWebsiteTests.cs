using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>The images of a website, which everybody reads and nobody lists; with curl, which has no credentials.</summary>
[Trait("suite", "system")]
public sealed class PublicWebsiteTests(ClientNode node) : ClientSession(node)
{
    [Fact]
    public async Task Everybody_reads_images_and_finds_out_nothing_else()
    {
        string logo = Payload.WriteFile(Scratch.Combine("logo.png"), 50, 3_000_000);
        using AmazonS3Client owner = Node.CreateObserver();
        await owner.PutBucketAsync(Bucket);
        await owner.PutObjectAsync(new PutObjectRequest
        {
            BucketName = Bucket, Key = "images/logo é.png", FilePath = logo, ContentType = "image/png",
            Headers = { CacheControl = "max-age=600" },
        });
        await owner.PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = "drafts/next.html", ContentBody = "soon" });
        const string image = "images/logo%20%C3%A9.png";
        Assert.Equal("403", await GetStatusAsync(image));

        await owner.PutBucketPolicyAsync(new PutBucketPolicyRequest
        {
            BucketName = Bucket,
            Policy = $$"""
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::{{Bucket}}/images/*"}]}
                """,
        });
        string copy = Scratch.Combine("copy.png");
        Assert.Equal("200 image/png 3000000", await CurlAsync(image, "%{http_code} %{content_type} %{size_download}", "-o", copy));
        Assert.Equal(Payload.HashFile(logo), Payload.HashFile(copy));
        Assert.Equal("206 1000", await CurlAsync(image, "%{http_code} %{size_download}", "-r", "5-1004"));
        string etag = (await CurlAsync(image, "%header{etag}", "-I")).Trim();
        Assert.Equal("304", await GetStatusAsync(image, "-H", $"If-None-Match: {etag}"));
        Assert.Equal("max-age=600", await CurlAsync(image, "%header{cache-control}", "-I"));

        // Whoever may not list learns by no answer which keys there are.
        foreach (string closed in (string[])["", "?list-type=2&prefix=images/", "drafts/next.html", "images/no-such.png", "?policy"])
        {
            Assert.Equal("403", await GetStatusAsync(closed));
        }

        Assert.Equal("403", await GetStatusAsync("images/mine.png", "-T", logo));
        Assert.Equal("403", await GetStatusAsync(image, "-X", "DELETE"));
        await owner.DeleteBucketPolicyAsync(new DeleteBucketPolicyRequest { BucketName = Bucket });
        Assert.Equal("403", await GetStatusAsync(image));
    }

    private Task<string> GetStatusAsync(string path, params string[] more) => CurlAsync(path, "%{http_code}", more);

    /// <returns>What curl writes of the answer beside its body.</returns>
    private async Task<string> CurlAsync(string path, string format, params string[] more)
    {
        string[] body = more.Contains("-o") ? [] : ["-o", "/dev/null"];
        var curl = new ForeignProgram("/usr/bin/curl", Scratch.Location, new Dictionary<string, string>());
        return (await curl.CallAsync(["-sS", "-w", format, .. body, .. more, $"{Url}/{Bucket}/{path}"])).Output;
    }
}
