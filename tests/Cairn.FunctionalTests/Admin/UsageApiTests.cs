using System.Text;
using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Sharing;
using Cairn.Primitives.SigV4;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

/// <summary>Sizes and quotas. The store is this class's own, because counting concerns all of its buckets.</summary>
public sealed class UsageApiTests(S3Server server) : IClassFixture<S3Server>
{
    private const string Exceeded = "XMinioAdminBucketQuotaExceeded";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Figures_are_shown_only_to_those_who_may_list_the_keys()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/{bucket}/mine", "12345");
        await server.Raw.PutAsync($"/{bucket}/theirs", "123");
        using TestUser user = await TestUser.AddWithAsync(server, $$"""
            {"Effect":"Allow","Action":"s3:ListAllMyBuckets","Resource":"*"},
            {"Effect":"Allow","Action":"s3:ListBucket","Resource":"*","Condition":{"StringLike":{"s3:prefix":"{{bucket}}*"} } }
            """);
        using TestTenant tenant = await TestTenant.AddAsync(server);
        string own = await tenant.AddBucketAsync();

        Assert.Equal(new UsageFigures(5, 5, 1, 1, 0), (await user.Admin.GetUsageAsync(bucket, bucket + "/", Token)).Usage);
        Assert.Null((await user.Admin.ListBucketsAsync(bucket, Token)).Buckets[0].Usage);
        Assert.Equal(own, Assert.Single((await tenant.Root.Admin.ListBucketsAsync("", Token)).Buckets).Name);
        Func<Task>[] refused =
        [
            () => user.Admin.GetUsageAsync(bucket, "", Token),
            () => user.Admin.KeepUsageAsync(Token),
            () => tenant.Root.Admin.GetUsageAsync(bucket, "", Token),
            () => tenant.Root.Admin.SetQuotaAsync(own, 0, Token),
        ];
        await Assert.AllAsync(refused, async ask => Assert.Equal("AccessDenied", (await Assert.ThrowsAsync<AdminException>(ask)).Code));
    }

    [Fact]
    public async Task Both_admin_apis_tell_the_kept_figures()
    {
        using TestUser root = TestUser.Root(server);
        Assert.Contains(await root.Admin.ListFollowersAsync(Token), follower => follower.Name == "cairn:usage");
        await root.Admin.KeepUsageAsync(Token);
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/a", "12345");
        while ((await root.Admin.ListBucketsAsync(bucket, Token)).Buckets[0].Growth != 5)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), Token);
        }

        JsonNode usage = JsonNode.Parse((await MinioAsync("GET", "datausageinfo", bucket)).Text)!["bucketsUsageInfo"]![bucket]!;
        JsonNode account = JsonNode.Parse((await MinioAsync("GET", "accountinfo", bucket)).Text)!["Buckets"]!.AsArray()
            .Single(listed => (string?)listed!["name"] == bucket)!;
        Assert.Equal((5, 1, 5, 1), ((int)usage["size"]!, (int)usage["objectsCount"]!, (int)account["size"]!, (int)account["objects"]!));
    }

    [Fact]
    public async Task A_quota_that_mc_sets_holds_for_every_kind_of_write()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/first", "12345");
        RawResponse set = await MinioAsync(
            "PUT", "set-bucket-quota", bucket, """{"quota":9,"size":0,"rate":0,"requests":0,"quotatype":"hard"}""");
        Assert.Equal((200, ""), (set.Status, set.Text));
        Assert.Equal(
            """{"quota":9,"size":9,"rate":0,"requests":0,"quotatype":"hard"}""",
            (await MinioAsync("GET", "get-bucket-quota", bucket)).Text);
        string upload = (await server.Client.InitiateMultipartUploadAsync(bucket, "parts", Token)).UploadId;
        RawRequest part = new("PUT", $"/{bucket}/parts") { Query = $"partNumber=1&uploadId={upload}" };
        string etag = (await server.Raw.SendAsync(part.WithText("1234"))).Header("ETag")!;
        Assert.Equal(200, (await server.Raw.PutAsync($"/{bucket}/second", "1234")).Status);

        RawRequest put = new("PUT", $"/{bucket}/third");
        RawRequest complete = (part with { Method = "POST", Query = $"uploadId={upload}" }).WithText(
            $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>");
        (string, string)[] copy = [("x-amz-copy-source", $"/{bucket}/first")];
        while (await server.Store.Usage.FindAllAsync(Token) is var all && !all!.Any(b => b.Bucket.Name == bucket && b.Totals?.Bytes == 9))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), Token);
        }

        await Assert.AllAsync(
            [put.WithText("1"), put with { Headers = copy }, part.WithText("1"), part with { Headers = copy }, complete],
            async request => Assert.Equal(Exceeded, (await server.Raw.SendAsync(request)).Code));
        using HttpClient browser = new();
        using ByteArrayContent form = new UploadFormBuilder(bucket).With("key", "form").SignV4().Build();
        using HttpResponseMessage posted = await browser.PostAsync(new Uri(server.Address, bucket), form, Token);
        Assert.Equal(400, (int)posted.StatusCode);
        Assert.Contains(Exceeded, await posted.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);

        await MinioAsync("PUT", "set-bucket-quota", bucket, """{"quota":0,"size":0,"rate":0,"requests":0}""");
        Assert.Equal(200, (await server.Raw.SendAsync(complete)).Status);
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"size":-1}""")]
    [InlineData("""{"size":"1"}""")]
    [InlineData("""{"size":1e30}""")]
    [InlineData("""{"size":1,"rate":5}""")]
    [InlineData("""{"size":1,"quotatype":"fifo"}""")]
    public async Task A_quota_that_cannot_be_kept_is_refused(string document) =>
        Assert.Equal(400, (await MinioAsync("PUT", "set-bucket-quota", await server.NewBucketAsync(), document)).Status);

    [Fact]
    public void A_damaged_quota_is_read_or_refused()
    {
        Random random = new(1);
        for (int round = 0; round < 1000; round++)
        {
            byte[] document = """{"quota":9,"size":0,"quotatype":"hard"}"""u8.ToArray();
            document[random.Next(document.Length)] = (byte)random.Next(256);
            Assert.True(Record.Exception(() => MinioQuota.Parse(document)) is null or FormatException);
        }
    }

    private Task<RawResponse> MinioAsync(string method, string path, string bucket, string body = "") =>
        server.Raw.SendAsync(new RawRequest(method, "/minio/admin/v3/" + path)
        {
            Query = $"bucket={bucket}",
            Body = Encoding.UTF8.GetBytes(body),
            Signer = new SigV4Signer(S3Server.AccessKey, S3Server.SecretKey, ""),
        });
}
