using System.Security.Cryptography;
using Cairn.FunctionalTests.Hosting;
using Cairn.Objects.Encryption;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Encryption;

/// <summary>What a bucket or the whole store says about the encryption of new objects.</summary>
public sealed class EncryptionDefaultTests(S3Server server)
{
    private const string Header = "x-amz-server-side-encryption";

    [Theory]
    [InlineData("NONE", 200)]
    [InlineData("SSE-C", 403)]
    public async Task A_bucket_blocks_the_type_that_it_names(string type, int status)
    {
        RawS3 raw = new(await server.StartAsync(new S3Options { AcceptsPlainCustomerKeys = true }), server.Signer);
        string bucket = await server.NewBucketAsync();
        string blocked = $"<BlockedEncryptionTypes><EncryptionType>{type}</EncryptionType></BlockedEncryptionTypes>";
        await raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "encryption" }
            .WithText($"<ServerSideEncryptionConfiguration><Rule>{blocked}</Rule></ServerSideEncryptionConfiguration>"));
        Assert.Contains(blocked, (await raw.GetAsync($"/{bucket}", "encryption")).Text, StringComparison.Ordinal);

        byte[] key = new byte[32];
        RawResponse put = await raw.PutAsync(
            $"/{bucket}/a",
            "text",
            ($"{Header}-customer-algorithm", "AES256"),
            ($"{Header}-customer-key", Convert.ToBase64String(key)),
            ($"{Header}-customer-key-md5", Convert.ToBase64String(MD5.HashData(key))));
        Assert.Equal(status, put.Status);
    }

    [Fact]
    public async Task The_default_of_the_store_applies_where_nothing_else_is_said()
    {
        RawS3 raw = new(await server.StartAsync(new S3Options { DefaultEncryption = new(EncryptionKind.SseKms) }), server.Signer);
        string bucket = await server.NewBucketAsync();
        Assert.Equal("aws:kms", (await raw.PutAsync($"/{bucket}/a", "text")).Header(Header));
        Assert.Equal("AES256", (await raw.PutAsync($"/{bucket}/b", "text", (Header, "AES256"))).Header(Header));
    }
}
