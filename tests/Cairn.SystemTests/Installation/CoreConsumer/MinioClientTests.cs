using Cairn.Testing;
using Minio;
using Minio.DataModel;
using Minio.DataModel.Args;
using Xunit;

namespace Cairn.SystemTests.Installation.CoreConsumer;

[Trait("suite", "release")]
public sealed class MinioClientTests : OwnClientTests
{
    private IMinioClient _minio = null!;

    protected override IDisposable Connect(CairnServer cairn) => _minio = new MinioClient()
        .WithEndpoint(cairn.Endpoint)
        .WithCredentials(cairn.AccessKey, cairn.SecretKey)
        .WithSSL(cairn.Certificate is not null)
        .WithHttpClient(new HttpClient(cairn.CreateHttpHandler()), disposeHttpClient: true)
        .Build();

    protected override async Task CreateAsync(byte[] content)
    {
        await _minio.MakeBucketAsync(new MakeBucketArgs().WithBucket(Bucket));
        await _minio.PutObjectAsync(new PutObjectArgs().WithBucket(Bucket).WithObject(Key)
            .WithStreamData(new MemoryStream(content)).WithObjectSize(content.Length));
    }

    protected override async Task<long?> ListSizeAsync() =>
        (long)(await _minio.ListObjectsEnumAsync(new ListObjectsArgs().WithBucket(Bucket)).SingleAsync()).Size;

    protected override Task<string> SignLinkAsync() => _minio.PresignedGetObjectAsync(
        new PresignedGetObjectArgs().WithBucket(Bucket).WithObject(Key).WithExpiry(3600));

    protected override async Task<IDictionary<string, string>> SignFormAsync()
    {
        PostPolicy policy = new();
        policy.SetBucket(Bucket);
        policy.SetKey(Key);
        policy.SetExpires(DateTime.UtcNow.AddHours(1));
        return (await _minio.PresignedPostPolicyAsync(policy)).Item2;
    }
}
