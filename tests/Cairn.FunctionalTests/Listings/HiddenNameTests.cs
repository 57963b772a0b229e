using System.Buffers.Text;
using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Listings;

/// <summary>A page that ends behind a delete marker must not reveal the marker's key.</summary>
public sealed class HiddenNameTests(S3Server server)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null)]
    [InlineData("/")]
    public async Task The_token_of_a_page_that_ends_early_hides_deleted_keys(string? delimiter)
    {
        string bucket = await server.NewBucketAsync(), other = await server.NewBucketAsync();
        using AmazonS3Client client = S3Server.CreateClient(await server.StartAsync(new S3Options { ListingTime = TimeSpan.Zero }));
        await client.PutBucketVersioningAsync(new() { BucketName = bucket, VersioningConfig = new() { Status = "Enabled" } }, Token);
        foreach (string key in (string[])["a", "z"])
        {
            await client.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = key }, Token);
        }

        for (int number = 0; number < 8; number++)
        {
            await client.DeleteObjectAsync(bucket, $"secret/secret-{number}", Token);
        }

        ListObjectsV2Request request = new() { BucketName = bucket, Delimiter = delimiter, MaxKeys = 2 };
        (List<string> keys, List<string> tokens) = ([], []);
        do
        {
            ListObjectsV2Response page = await client.ListObjectsV2Async(request, Token);
            keys.AddRange((page.S3Objects ?? []).Select(entry => entry.Key));
            request.ContinuationToken = page.NextContinuationToken;
            tokens.AddRange(page.NextContinuationToken is { } next ? [next] : []);
        }
        while (request.ContinuationToken is not null);

        Assert.Equal("a z", string.Join(' ', keys));
        Assert.NotEmpty(tokens);
        Assert.All(tokens, token => Assert.StartsWith("S1", token));
        Assert.All(tokens, token => Assert.DoesNotContain("secret", Encoding.Latin1.GetString(Base64Url.DecodeFromChars(token.AsSpan(2)))));
        foreach ((string name, string token) in new[] { (other, tokens[0]), (bucket, tokens[0][..^4]), (bucket, "S1"), (bucket, "S1!") })
        {
            AmazonS3Exception refusal = await Assert.ThrowsAsync<AmazonS3Exception>(
                () => client.ListObjectsV2Async(new() { BucketName = name, ContinuationToken = token }, Token));
            Assert.Equal("InvalidArgument", refusal.ErrorCode);
        }
    }
}
