using System.Security.Cryptography;
using System.Text;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Transfer;
using Cairn.Testing;
using Xunit;

namespace Cairn.SystemTests.Installation.CoreConsumer;

/// <summary>These tests are built with versions 3 and 4 of the AWS SDK.</summary>
[Trait("suite", "release")]
public sealed class AwsClientTests : OwnClientTests
{
    private BasicAWSCredentials _credentials = null!;
    private AmazonS3Client _s3 = null!;
    private Protocol _protocol;

    protected override IDisposable Connect(CairnServer cairn)
    {
        _credentials = new(cairn.AccessKey, cairn.SecretKey);
        _protocol = cairn.Certificate is null ? Protocol.HTTP : Protocol.HTTPS;
        AmazonS3Config config = new() { ServiceURL = $"{cairn.Endpoint}", HttpClientFactory = new Factory(cairn) };
        return _s3 = new(_credentials, config);
    }

    protected override async Task CreateAsync(byte[] content)
    {
        await _s3.PutBucketAsync(Bucket);
        await new TransferUtility(_s3).UploadAsync(new MemoryStream(content), Bucket, Key);
    }

    protected override async Task<long?> ListSizeAsync() =>
        (await _s3.ListObjectsV2Async(new() { BucketName = Bucket })).S3Objects.Single().Size;

    protected override Task<string> SignLinkAsync() => _s3.GetPreSignedURLAsync(
        new() { BucketName = Bucket, Key = Key, Expires = DateTime.UtcNow.AddHours(1), Protocol = _protocol });

#if SDK3
    /// <summary>Version 3 cannot sign forms, so applications do that themselves.</summary>
    protected override Task<IDictionary<string, string>> SignFormAsync()
    {
        string policy = Convert.ToBase64String(Encoding.UTF8.GetBytes($$"""
            {"expiration": "{{DateTime.UtcNow.AddHours(1):s}}Z",
             "conditions": [{"bucket": "{{Bucket}}"}, {"key": "{{Key}}"}]}
            """));
        ImmutableCredentials keys = _credentials.GetCredentials();
        byte[] signature = HMACSHA1.HashData(Encoding.UTF8.GetBytes(keys.SecretKey), Encoding.UTF8.GetBytes(policy));
        return Task.FromResult<IDictionary<string, string>>(new Dictionary<string, string>
        {
            ["key"] = Key,
            ["policy"] = policy,
            ["AWSAccessKeyId"] = keys.AccessKey,
            ["signature"] = Convert.ToBase64String(signature),
        });
    }
#else
    protected override async Task<IDictionary<string, string>> SignFormAsync()
    {
        DateTime end = DateTime.UtcNow.AddHours(1);
        return (await _s3.CreatePresignedPostAsync(new() { BucketName = Bucket, Key = Key, Expires = end })).Fields;
    }
#endif

    private sealed class Factory(CairnServer cairn) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig config) => new(cairn.CreateHttpHandler());
    }
}
