using System.Net;
using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Growth;

/// <summary>Versions of every kind, and one open upload, of which a client must never see anything change.</summary>
/// <remarks>
/// The contents are compared with what was sent. Everything else is compared with what the store reported right after
/// the write. No request is retried.
/// </remarks>
internal sealed class KeptObjects
{
    private const string Bucket = "kept";
    private const string OpenKey = "open/sse-s3";
    private const int PartSize = 5 << 20;

    private static readonly string[] Encryptions = ["plain", "sse-s3", "sse-c"];
    private static readonly int[] Sizes = [0, 700, 60_000, 1_200_000];
    private static readonly string CustomerKey = Convert.ToBase64String(Payload.Create(2, 32));

    private readonly Dictionary<string, string> _hashes = [];
    private readonly List<string> _descriptions = [];
    private Upload? _open;
    private int _lastSeed;

    /// <summary>Creates the bucket with its multipart objects, and begins the upload that stays open.</summary>
    public async Task CreateAsync(ProcessNode node)
    {
        using AmazonS3Client client = Connect(node);
        await client.PutBucketAsync(new PutBucketRequest { BucketName = Bucket, ObjectLockEnabledForBucket = true });
        foreach (string encryption in Encryptions)
        {
            Upload upload = await BeginAsync(client, $"multipart/{encryption}");
            await AddPartAsync(client, upload, PartSize);
            await AddPartAsync(client, upload, 900);
            await CompleteAsync(client, upload);
        }

        _descriptions.AddRange(await DescribeAsync(client, "multipart/"));
        _open = await BeginAsync(client, OpenKey);
    }

    /// <summary>Writes versions, a delete marker and locked objects, and extends the open upload.</summary>
    public async Task WriteAsync(ProcessNode node, string prefix)
    {
        using AmazonS3Client client = Connect(node);
        foreach (string encryption in Encryptions)
        {
            foreach (int size in Sizes)
            {
                await PutAsync(client, new PutObjectRequest { Key = $"{prefix}/versions/{encryption}" }, size);
            }
        }

        await client.DeleteObjectAsync(Bucket, $"{prefix}/versions/plain");
        PutObjectRequest retained = new()
        {
            Key = $"{prefix}/locked/retained",
            ObjectLockMode = ObjectLockMode.Compliance,
            ObjectLockRetainUntilDate = DateTime.UtcNow.AddDays(1),
        };
        await PutAsync(client, retained, 300_000);
        PutObjectRequest held = new()
        {
            Key = $"{prefix}/locked/held",
            ObjectLockLegalHoldStatus = ObjectLockLegalHoldStatus.On,
        };
        await PutAsync(client, held, 3_000);
        await AddPartAsync(client, _open!, PartSize);
        _descriptions.AddRange(await DescribeAsync(client, $"{prefix}/"));
    }

    public async Task CompleteOpenUploadAsync(ProcessNode node)
    {
        using AmazonS3Client client = Connect(node);
        await CompleteAsync(client, _open!);
        _open = null;
        _descriptions.AddRange(await DescribeAsync(client, OpenKey));
    }

    /// <summary>Reads every version and lists the parts of the open upload. It writes nothing.</summary>
    public async Task VerifyAsync(ProcessNode node)
    {
        using AmazonS3Client client = Connect(node);
        List<string> found = await DescribeAsync(client, "");
        Assert.Equal(_descriptions.Order(StringComparer.Ordinal), found.Order(StringComparer.Ordinal));
        Assert.Equal(_hashes.Count, found.Count(text => text.Contains("ContentLength", StringComparison.Ordinal)));
        if (_open is not null)
        {
            ListPartsResponse listed = await client.ListPartsAsync(Bucket, OpenKey, _open.Id);
            Assert.Equal(
                _open.Parts.Select(part => (part.ETag, part.ChecksumCRC32)),
                listed.Parts.Select(part => (part.ETag, part.ChecksumCRC32)));
        }
    }

    /// <summary>Checks that the store refuses to delete the locked versions.</summary>
    public static async Task VerifyLocksAsync(ProcessNode node)
    {
        using AmazonS3Client client = Connect(node);
        List<S3ObjectVersion> locked = (await client.ListVersionsAsync(Bucket)).Versions
            .FindAll(version => version.Key.Contains("/locked/", StringComparison.Ordinal));
        Assert.NotEmpty(locked);
        foreach (S3ObjectVersion version in locked)
        {
            AmazonS3Exception refusal = await Assert.ThrowsAsync<AmazonS3Exception>(
                () => client.DeleteObjectAsync(Bucket, version.Key, version.VersionId));
            Assert.Equal(HttpStatusCode.Forbidden, refusal.StatusCode);
        }
    }

    private static AmazonS3Client Connect(ProcessNode node) => S3Clients.Create(TestEndpoint.Of(node));

    // The last segment of a key selects its encryption.
    private static ServerSideEncryptionMethod? FindStoreMethod(string key) =>
        key.EndsWith("/sse-s3", StringComparison.Ordinal) ? ServerSideEncryptionMethod.AES256 : null;

    private static string? FindCustomerKey(string key) =>
        key.EndsWith("/sse-c", StringComparison.Ordinal) ? CustomerKey : null;

    private static ServerSideEncryptionCustomerMethod? FindCustomerMethod(string key) =>
        FindCustomerKey(key) is null ? null : ServerSideEncryptionCustomerMethod.AES256;

    private static async Task<Upload> BeginAsync(AmazonS3Client client, string key)
    {
        InitiateMultipartUploadResponse begun = await client.InitiateMultipartUploadAsync(new()
        {
            BucketName = Bucket,
            Key = key,
            ChecksumAlgorithm = ChecksumAlgorithm.CRC32,
            ServerSideEncryptionMethod = FindStoreMethod(key),
            ServerSideEncryptionCustomerMethod = FindCustomerMethod(key),
            ServerSideEncryptionCustomerProvidedKey = FindCustomerKey(key),
        });
        return new Upload(key, begun.UploadId, [], []);
    }

    private async Task AddPartAsync(AmazonS3Client client, Upload upload, int size)
    {
        byte[] body = Payload.Create(++_lastSeed, size);
        UploadPartResponse part = await client.UploadPartAsync(new UploadPartRequest
        {
            BucketName = Bucket,
            Key = upload.Key,
            UploadId = upload.Id,
            PartNumber = upload.Parts.Count + 1,
            InputStream = new MemoryStream(body),
            ChecksumAlgorithm = ChecksumAlgorithm.CRC32,
            ServerSideEncryptionCustomerMethod = FindCustomerMethod(upload.Key),
            ServerSideEncryptionCustomerProvidedKey = FindCustomerKey(upload.Key),
        });
        upload.Parts.Add(new PartETag(upload.Parts.Count + 1, part.ETag) { ChecksumCRC32 = part.ChecksumCRC32 });
        upload.Content.AddRange(body);
    }

    private async Task CompleteAsync(AmazonS3Client client, Upload upload)
    {
        CompleteMultipartUploadResponse done = await client.CompleteMultipartUploadAsync(new()
        {
            BucketName = Bucket,
            Key = upload.Key,
            UploadId = upload.Id,
            PartETags = upload.Parts,
            SSECustomerAlgorithm = FindCustomerMethod(upload.Key)?.Value,
            SSECustomerKey = FindCustomerKey(upload.Key),
        });
        _hashes.Add(done.VersionId, Payload.Hash([.. upload.Content]));
    }

    private async Task PutAsync(AmazonS3Client client, PutObjectRequest request, int size)
    {
        byte[] body = Payload.Create(++_lastSeed, size);
        request.BucketName = Bucket;
        request.InputStream = new MemoryStream(body);
        request.ChecksumAlgorithm = ChecksumAlgorithm.SHA256;
        request.Metadata["origin"] = request.Key;
        request.TagSet = [new Tag { Key = "size", Value = $"{size}" }];
        request.ServerSideEncryptionMethod = FindStoreMethod(request.Key);
        request.ServerSideEncryptionCustomerMethod = FindCustomerMethod(request.Key);
        request.ServerSideEncryptionCustomerProvidedKey = FindCustomerKey(request.Key);
        _hashes.Add((await client.PutObjectAsync(request)).VersionId, Payload.Hash(body));
    }

    private async Task<List<string>> DescribeAsync(AmazonS3Client client, string prefix)
    {
        List<string> descriptions = [];
        foreach (S3ObjectVersion version in (await client.ListVersionsAsync(Bucket, prefix)).Versions)
        {
            string listed = JsonSerializer.Serialize<object?[]>(
                [version.Key, version.VersionId, version.IsLatest, version.LastModified, version.ETag, version.Size]);
            if (version.IsDeleteMarker != true)
            {
                listed += await ReadAsync(client, version);
            }

            descriptions.Add(listed);
        }

        return descriptions;
    }

    private async Task<string> ReadAsync(AmazonS3Client client, S3ObjectVersion version)
    {
        using GetObjectResponse got = await client.GetObjectAsync(new GetObjectRequest
        {
            BucketName = Bucket,
            Key = version.Key,
            VersionId = version.VersionId,
            ChecksumMode = ChecksumMode.ENABLED,
            ServerSideEncryptionCustomerMethod = FindCustomerMethod(version.Key),
            ServerSideEncryptionCustomerProvidedKey = FindCustomerKey(version.Key),
        });
        using MemoryStream content = new();
        await got.ResponseStream.CopyToAsync(content);
        Assert.True(
            _hashes[version.VersionId] == Payload.Hash(content.ToArray()),
            $"Version {version.VersionId} of {version.Key} came back with other bytes.");
        Assert.NotNull(got.ChecksumSHA256 ?? got.ChecksumCRC32);
        return JsonSerializer.Serialize(new
        {
            got.ContentLength,
            got.ETag,
            got.LastModified,
            got.ChecksumSHA256,
            got.ChecksumCRC32,
            got.TagCount,
            got.ObjectLockRetainUntilDate,
            Mode = got.ObjectLockMode?.Value,
            Hold = got.ObjectLockLegalHoldStatus?.Value,
            Encryption = got.ServerSideEncryptionMethod?.Value,
            Origin = got.Metadata["origin"],
        });
    }

    private sealed record Upload(string Key, string Id, List<PartETag> Parts, List<byte> Content);
}
