using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.SecurityToken;
using Cairn.FunctionalTests.Hosting;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Cairn.FunctionalTests.InProcess;

public sealed class FakeClockTests : InProcessTest
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    // It starts at midnight on January 1, 2000.
    private readonly FakeTimeProvider _clock = new();

    private DateTime Now => _clock.GetUtcNow().UtcDateTime;

    [Fact]
    public async Task Requests_may_be_signed_with_either_clock_but_not_with_a_third()
    {
        await StartOnClockAsync();
        _clock.Advance(100 * Year);
        await PutAsync("key");
        Assert.Equal(Now, (await Sdk.GetObjectMetadataAsync(Bucket, "key", Token)).LastModified);
        RawRequest get = new("GET", "/photos/key");
        Assert.Equal(200, (await Raw.SendAsync(get with { Time = Now })).Status);
        Assert.Equal("RequestTimeTooSkewed", (await Raw.SendAsync(get with { Time = Now - Hour })).Code);
    }

    [Fact]
    public async Task An_object_expires_exactly_at_its_midnight()
    {
        await StartWithRuleAsync();
        await PutAsync("key");
        _clock.Advance(TimeSpan.FromDays(31) - TimeSpan.FromTicks(1));
        Assert.Equal("text", await ReadAsync("key"));
        _clock.Advance(TimeSpan.FromTicks(1));
        RawResponse[] responses = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Raw.GetAsync("/photos/key")));
        Assert.All(responses, response => Assert.Equal("NoSuchKey", response.Code));
    }

    [Theory]
    [InlineData(38, 1)]
    [InlineData(39, 0)]
    [InlineData(36_500, 0)]
    public async Task One_jump_expires_a_version_and_later_deletes_it(int days, int versionsLeft)
    {
        await StartWithRuleAsync();
        await Sdk.PutBucketVersioningAsync(new() { BucketName = Bucket, VersioningConfig = new() { Status = "Enabled" } }, Token);
        await PutAsync("key");
        _clock.Advance(TimeSpan.FromDays(days));
        List<S3ObjectVersion> versions = (await Sdk.ListVersionsAsync(Bucket, Token)).Versions ?? [];
        Assert.Equal(versionsLeft, versions.Count(version => version.IsDeleteMarker != true));
    }

    [Fact]
    public async Task An_object_with_a_storage_class_and_a_key_ARN_of_AWS_is_archived_with_the_clock()
    {
        const string Arn = "arn:aws:kms:eu-west-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab";
        await StartOnClockAsync();
        LifecycleTransition archive = new() { Days = 90, StorageClass = S3StorageClass.Glacier };
        LifecycleRule rule = new() { Status = "Enabled", Filter = new(), Transitions = [archive] };
        await Sdk.PutLifecycleConfigurationAsync(Bucket, new LifecycleConfiguration { Rules = [rule] }, Token);
        string body = new('x', 200_000);
        await Raw.PutAsync(
            "/photos/key",
            body,
            ("x-amz-storage-class", "STANDARD_IA"),
            ("x-amz-server-side-encryption", "aws:kms"),
            ("x-amz-server-side-encryption-aws-kms-key-id", Arn));
        Assert.Equal("STANDARD_IA", (await Sdk.GetObjectMetadataAsync(Bucket, "key", Token)).StorageClass.Value);

        _clock.Advance(Year);
        GetObjectMetadataResponse archived = await Sdk.GetObjectMetadataAsync(Bucket, "key", Token);
        Assert.Equal(S3StorageClass.Glacier, archived.StorageClass);
        Assert.Equal(Arn, archived.ServerSideEncryptionKeyManagementServiceKeyId);
        Assert.Equal(body, await ReadAsync("key"));
    }

    [Fact]
    public async Task Retention_ends_with_the_clock()
    {
        await StartOnClockAsync();
        await Sdk.PutBucketAsync(new PutBucketRequest { BucketName = "locked", ObjectLockEnabledForBucket = true }, Token);
        PutObjectRequest request = new()
        {
            BucketName = "locked",
            Key = "a",
            ContentBody = "a",
            ObjectLockMode = ObjectLockMode.Compliance,
            ObjectLockRetainUntilDate = Now + Year,
        };
        PutObjectResponse put = await Sdk.PutObjectAsync(request, Token);
        _clock.Advance(Year - Hour);
        Assert.Equal("AccessDenied", await CatchCodeAsync(() => Sdk.DeleteObjectAsync("locked", "a", put.VersionId, Token)));
        _clock.Advance(2 * Hour);
        Assert.Equal(HttpStatusCode.NoContent, (await Sdk.DeleteObjectAsync("locked", "a", put.VersionId, Token)).HttpStatusCode);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_link_lasts_its_lifetime_on_the_clock_before_and_after_a_jump(bool startsToday, bool usesRealTime)
    {
        _clock.SetUtcNow(startsToday ? DateTime.UtcNow : Now);
        await StartOnClockAsync();
        await PutAsync("key");
        foreach (TimeSpan jump in new[] { TimeSpan.Zero, Hour, Year })
        {
            _clock.Advance(jump);
            DateTime expires = (usesRealTime ? DateTime.UtcNow : Now) + Hour;
            await AssertLastsAnHourAsync(Sdk.GetPreSignedURL(new() { BucketName = Bucket, Key = "key", Expires = expires }));
        }
    }

    [Fact]
    public async Task Links_of_other_clients_expire_with_the_clock()
    {
        await StartOnClockAsync(pauses: 1);
        await PutAsync("key");
        RawRequest get = new("GET", "/photos/key");
        await AssertLastsAnHourAsync($"{Running.Endpoint}photos/key?{Raw.Presign(get, Hour)}");
        _clock.Advance(Year);
        await AssertLastsAnHourAsync($"{Running.Endpoint}photos/key?{Raw.Presign(get, Hour, Now)}");
    }

    [Fact]
    public async Task Temporary_credentials_expire_with_the_clock()
    {
        _clock.SetUtcNow(DateTime.UtcNow);
        await StartOnClockAsync();
        using AmazonSecurityTokenServiceClient sts = new(
            Running.AccessKey, Running.SecretKey, new AmazonSecurityTokenServiceConfig { ServiceURL = Running.Endpoint.ToString() });
        var role = await sts.AssumeRoleAsync(new() { RoleArn = "arn:aws:iam::123456789012:role/app", RoleSessionName = "test" }, Token);
        using IAmazonS3 session = Running.CreateS3Client(role.Credentials, config => config.MaxErrorRetry = 0);
        await PutAsync("key", client: session);
        _clock.Advance(2 * Hour);
        Assert.Equal("ExpiredToken", await CatchCodeAsync(() => ReadAsync("key", session)));
        Assert.Equal("AssumeRole", Running.Requests[0].Operation);
    }

    [Fact]
    public async Task A_quota_follows_writes_and_deletions_while_the_clock_stands_still_or_jumps()
    {
        await StartOnClockAsync();
        RawRequest quota = new("PUT", "/minio/admin/v3/set-bucket-quota")
        {
            Query = "bucket=photos",
            Signer = new(Running.AccessKey, Running.SecretKey, ""),
        };
        Assert.Equal(200, (await Raw.SendAsync(quota.WithText("""{"quota":1000,"quotatype":"hard"}"""))).Status);
        string body = new('x', 600);
        for (int round = 0; round < 2; round++)
        {
            await PutWhenThereIsSpaceAsync("/photos/a", body);
            Assert.Contains("Quota", (await Raw.PutAsync("/photos/b", body)).Code);
            await Sdk.DeleteObjectAsync(Bucket, "a", Token);
            await PutWhenThereIsSpaceAsync("/photos/b", body);
            await Sdk.DeleteObjectAsync(Bucket, "b", Token);
            _clock.Advance(Year);
        }
    }

    // Usage is counted in the background. The limit only guards against a hang.
    private async Task PutWhenThereIsSpaceAsync(string path, string body)
    {
        for (int attempt = 0; (await Raw.PutAsync(path, body)).Status != 200; attempt++)
        {
            Assert.True(attempt < 300, $"The quota still refuses {path} at {Now:O}.");
            await Task.Delay(100, Token);
        }
    }

    private async Task AssertLastsAnHourAsync(string link)
    {
        _clock.Advance(0.9 * Hour);
        Assert.Equal(HttpStatusCode.OK, await VisitAsync(link));
        _clock.Advance(0.2 * Hour);
        Assert.Equal(HttpStatusCode.Forbidden, await VisitAsync(link));
    }

    private Task StartOnClockAsync(int pauses = 0) => StartAsync(options =>
    {
        options.TimeProvider = _clock;
        options.MaxClockPauses = pauses;
    });

    private async Task StartWithRuleAsync()
    {
        await StartOnClockAsync();
        LifecycleRule rule = new()
        {
            Status = "Enabled",
            Filter = new(),
            Expiration = new() { Days = 30 },
            NoncurrentVersionExpiration = new() { NoncurrentDays = 7 },
        };
        await Sdk.PutLifecycleConfigurationAsync(Bucket, new LifecycleConfiguration { Rules = [rule] }, Token);
    }
}
