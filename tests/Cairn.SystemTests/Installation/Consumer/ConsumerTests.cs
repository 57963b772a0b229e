using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Transfer;
using Cairn.Testing;
using Microsoft.Extensions.Time.Testing;
using Minio;
using Minio.DataModel.Args;
using Xunit;

namespace Cairn.SystemTests.Installation.Consumer;

/// <summary>A user's tests. TestingPackageTests builds them outside the repository, against the packed Cairn.Testing.</summary>
[Trait("suite", "release")]
public sealed class ConsumerTests
{
    /// <summary>Both clients upload this much in parts.</summary>
    private static readonly byte[] Large = RandomNumberGenerator.GetBytes(20 << 20);

    private static readonly HttpClient Browser = new();

    [Fact]
    public async Task The_AWS_SDK_stores_and_reads_an_object()
    {
        await using var cairn = await CairnServer.StartAsync(o => o.Buckets.Add("photos"));
        using IAmazonS3 s3 = cairn.CreateS3Client();
        await new TransferUtility(s3).UploadAsync(new MemoryStream(Large), "photos", "cat.jpg");
        using var response = await s3.GetObjectAsync("photos", "cat.jpg");
        Assert.Equal(SHA256.HashData(Large), await SHA256.HashDataAsync(response.ResponseStream));
        Assert.Contains(cairn.Requests, request => request.Operation == "UploadPart");
    }

    [Fact]
    public async Task The_Minio_client_stores_lists_and_shares_an_object()
    {
        FakeTimeProvider clock = new();
        await using var cairn = await CairnServer.StartAsync(o => o.TimeProvider = clock);

        // This client signs with the year of its caller's calendar, which is wrong in Thai. The process keeps its culture.
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        using var minio = new MinioClient().WithEndpoint(cairn.Endpoint).WithCredentials(cairn.AccessKey, cairn.SecretKey).Build();
        await minio.MakeBucketAsync(new MakeBucketArgs().WithBucket("photos"));
        await minio.PutObjectAsync(new PutObjectArgs()
            .WithBucket("photos").WithObject("cat.jpg").WithStreamData(new MemoryStream(Large)).WithObjectSize(Large.Length));
        var listed = await minio.ListObjectsEnumAsync(new ListObjectsArgs().WithBucket("photos")).ToListAsync();
        Assert.Equal("cat.jpg", Assert.Single(listed).Key);

        var share = new PresignedGetObjectArgs().WithBucket("photos").WithObject("cat.jpg").WithExpiry(600);
        string link = await minio.PresignedGetObjectAsync(share);
        Assert.Equal(SHA256.HashData(Large), SHA256.HashData(await Browser.GetByteArrayAsync(link)));
        clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal(HttpStatusCode.Forbidden, (await Browser.GetAsync(link)).StatusCode);
    }

    [Fact]
    public async Task The_init_file_and_dates_do_not_depend_on_the_culture_or_the_time_zone()
    {
        FakeTimeProvider clock = new();
        await using var cairn = await StartWithEverythingAsync(clock);
        using IAmazonS3 s3 = cairn.CreateS3Client(new BasicAWSCredentials("IRIS-key", "the secret of Iris"));
        string[] keys = ["I", "Z", "a", "i", "\u0131"];
        await Task.WhenAll(keys.Select(key => s3.PutObjectAsync(new() { BucketName = "images", Key = key, ContentBody = key })));
        var listed = (await s3.ListObjectsV2Async(new() { BucketName = "images" })).S3Objects;
        Assert.Equal(keys, listed.Select(one => one.Key));
        Assert.Equal(clock.GetUtcNow().UtcDateTime, listed[0].LastModified);
        clock.Advance(TimeSpan.FromHours(47));
        Assert.Equal(keys.Length, (await s3.ListObjectsV2Async(new() { BucketName = "images" })).KeyCount);
        clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal(0, (await s3.ListObjectsV2Async(new() { BucketName = "images" })).KeyCount);
        Assert.Equal(Environment.GetEnvironmentVariable("LC_ALL"), CultureInfo.CurrentCulture.Name.Replace('-', '_'));
    }

    [Fact]
    public async Task A_disposed_server_leaves_nothing_in_the_process()
    {
        // Every part of a server refers to its clock, so a timer, thread or static field that keeps a part also keeps the clock.
        WeakReference clock = await Task.Run(UseServerAsync);
        for (int attempt = 0; attempt < 200 && clock.IsAlive; attempt++)
        {
            await Task.Delay(100);
            GC.Collect();
        }

        Assert.False(clock.IsAlive);
        Assert.False(AppContext.TryGetSwitch("Microsoft.AspNetCore.Server.Kestrel.DisableHttp1LineFeedTerminators", out _));
    }

    private static async Task<WeakReference> UseServerAsync()
    {
        FakeTimeProvider clock = new();
        await using var cairn = await StartWithEverythingAsync(clock);
        await cairn.ResetAsync();
        using IAmazonS3 s3 = cairn.CreateS3Client();
        await new TransferUtility(s3).UploadAsync(new MemoryStream(Large), "images", "cat.jpg");
        Assert.Contains("<html", await Browser.GetStringAsync(cairn.ConsoleEndpoint), StringComparison.Ordinal);
        return new WeakReference(clock);
    }

    private static Task<CairnServer> StartWithEverythingAsync(TimeProvider clock) =>
        CairnServer.StartAsync(o => (o.InitFile, o.TimeProvider, o.ConsolePort) = ("store.yaml", clock, 0));
}
