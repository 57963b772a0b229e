using System.Collections.Concurrent;
using System.Net;
using Amazon.S3;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Sessions;
using Cairn.FunctionalTests.Sharing;
using Cairn.Objects.Buckets;
using Cairn.Objects.Versions;
using Cairn.Primitives.Memory;
using Cairn.S3.Settings;
using Cairn.Security.Limits;
using Xunit;

namespace Cairn.FunctionalTests.Identities;

/// <summary>The limits run on a clock that only the test advances, so every count is exact.</summary>
public sealed class LimitTests(S3Server server) : IAsyncLifetime
{
    private const int Bandwidth = 64 << 10;

    private readonly StoppedTime _time = new();
    private readonly TestUser _root = TestUser.Root(server);
    private readonly MemoryBudget _memory = MemoryBudget.CreateAmple(TimeProvider.System);
    private Allowances _allowances = null!;
    private TestTenant _tenant = null!;
    private string _bucket = null!;
    private Uri _address = null!;
    private RawS3 _raw = null!;

    private RawRequest Get => new("GET", $"/{_bucket}/shared/b");

    public async ValueTask InitializeAsync()
    {
        _tenant = await TestTenant.AddAsync(server);
        _bucket = await _tenant.AddBucketAsync();
        _address = await server.StartAsync(new S3Options { MemoryWait = TimeSpan.Zero }, identityTime: _time, change: parts =>
        {
            _allowances = parts.Credentials.Identities!.Allowances;
            return parts with { PublicAddress = new(server.Address), Memory = _memory };
        });
        _raw = new RawS3(_address, _tenant.Root.Signer);
    }

    public ValueTask DisposeAsync()
    {
        _tenant.Dispose();
        _root.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Requests_above_the_rate_get_a_delayed_SlowDown_until_time_passes_or_the_limit_is_removed()
    {
        await LimitAsync(new() { RequestsPerSecond = 4 });
        Assert.Equal(4, await CountAdmittedAsync(Get));
        Assert.InRange(_time.Waits.Max().TotalSeconds, 0.2, 1);

        _time.Elapsed += TimeSpan.FromSeconds(0.5);
        Assert.Equal(2, await CountAdmittedAsync(Get));
        _time.Elapsed += TimeSpan.FromHours(1);
        Assert.Equal(4, await CountAdmittedAsync(Get));

        RawResponse metrics = await _raw.SendAsync(new("GET", "/cairn/metrics") { Signer = server.Signer });
        Assert.Matches($"cairn_limit_refused_total.*account=.{_tenant.Id}.,scope=.account.*}} 3\n", metrics.Text);
        await LimitAsync(new() { RequestsPerSecond = 0 });
        Assert.Equal(200, (await _raw.SendAsync(Get)).Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Temporary_credentials_links_forms_and_other_APIs_share_the_allowance(bool isKeyLimit)
    {
        TestUser user = _tenant.Root;
        using AdminClient admin = Connect(user);
        using AmazonS3Client session = StsRequests.CreateS3(
            _address, await StsRequests.AssumeRoleAsync(_address, user.AccessKey, user.SecretKey));
        await LimitAsync(new() { AccessKey = isKeyLimit ? user.AccessKey : null, RequestsPerSecond = 10 });

        Uri link = new((await admin.CreateShareAsync(new() { Bucket = _bucket, Key = "shared/b", Seconds = 3600 }, default)).Url);
        Assert.Equal(200, (await _raw.SendAsync(Get with { IsSigned = false, Host = link.Authority, Query = link.Query[1..] })).Status);
        Assert.Equal(200, (await _raw.SendAsync(Get with { IsSigned = false, Query = _raw.Presign(Get, TimeSpan.FromHours(1)) })).Status);
        await session.GetObjectMetadataAsync(_bucket, "a");
        await StsRequests.AssumeRoleAsync(_address, user.AccessKey, user.SecretKey);
        Assert.Equal(HttpStatusCode.NoContent, await PostFormAsync(user.SecretKey, [1]));
        Assert.Equal(403, (await _raw.GetAsync("/_iceberg/v1/config")).Status);
        Assert.Equal(403, (await _raw.GetAsync($"/{await server.NewBucketAsync()}")).Status);

        Assert.Equal(2, await CountAdmittedAsync(Get));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await PostFormAsync(user.SecretKey, [1]));
    }

    [Fact]
    public async Task Keys_share_the_limit_of_the_account_and_a_refusal_is_charged_to_neither()
    {
        KeyReceipt key = await _tenant.Root.Admin.CreateKeyAsync(new(), default);
        RawRequest limited = Get with { Signer = new(key.AccessKey!, key.SecretKey!, "us-east-1") };
        await LimitAsync(new() { RequestsPerSecond = 5 });
        await LimitAsync(new() { AccessKey = key.AccessKey, RequestsPerSecond = 2 });
        Assert.Equal((2, 3), (await CountAdmittedAsync(limited), await CountAdmittedAsync(Get)));

        _time.Elapsed += TimeSpan.FromSeconds(1);
        Assert.Equal((5, 0), (await CountAdmittedAsync(Get), await CountAdmittedAsync(limited)));
        await LimitAsync(new() { RequestsPerSecond = 0 });
        Assert.Equal(2, await CountAdmittedAsync(limited));
    }

    [Fact]
    public async Task Wrong_signatures_use_no_allowance_and_anonymous_users_have_their_own()
    {
        await _raw.SendAsync(new("DELETE", $"/{_bucket}") { Query = "publicAccessBlock" });
        await _tenant.ShareAsync(_bucket, "*");
        await LimitAsync(new() { RequestsPerSecond = 2 });
        Assert.Equal(403, (await _raw.SendAsync(Get with { Signer = new(_tenant.Root.AccessKey, "wrong secret", "us-east-1") })).Status);
        Assert.Equal(403, (await _raw.SendAsync(new("GET", $"/{_bucket}/a") { IsSigned = false })).Status);
        Assert.Equal(HttpStatusCode.Forbidden, await PostFormAsync("wrong secret", [1]));
        Assert.Equal((2, 2), (await CountAdmittedAsync(Get with { IsSigned = false }), await CountAdmittedAsync(Get)));
    }

    [Fact]
    public async Task A_limited_key_obtains_no_other_key_and_keeps_its_limit_with_a_new_secret()
    {
        AdminClient admin = _tenant.Root.Admin;
        KeyReceipt other = await admin.CreateKeyAsync(new(), default);
        await LimitAsync(new() { AccessKey = _tenant.Root.AccessKey, RequestsPerSecond = 1000 });
        Assert.Contains("has limits", (await FailAsync(admin.CreateKeyAsync(new(), default))).Message);
        KeyRequest edit = new() { AccessKey = other.AccessKey, SecretKey = "another secret" };
        Assert.Contains("has limits", (await FailAsync(admin.EditKeyAsync(edit, default))).Message);

        await admin.EditKeyAsync(edit with { AccessKey = _tenant.Root.AccessKey }, default);
        LimitReport kept = new(_tenant.Id, 1000, 0, 0) { AccessKey = _tenant.Root.AccessKey };
        Assert.Contains(kept, await _root.Admin.ListLimitsAsync(default));
    }

    [Fact]
    public async Task Only_administrators_of_the_store_change_limits_and_they_always_can()
    {
        using TestUser user = await TestUser.AddAsync(server, "readwrite"), administrator = await TestUser.AddAsync(server, "consoleAdmin");
        await LimitAsync(new() { AccessKey = administrator.AccessKey, RequestsPerSecond = 1 });
        await LimitAsync(new() { RequestsPerSecond = 100 });
        await LimitAsync(new() { BytesPerSecond = Bandwidth });
        LimitRequest lift = new() { Account = _tenant.Id, RequestsPerSecond = 0 };
        Assert.Equal("AccessDenied", (await FailAsync(_tenant.Root.Admin.SetLimitsAsync(lift, default))).Code);
        Assert.Equal("AccessDenied", (await FailAsync(user.Admin.SetLimitsAsync(lift, default))).Code);
        Assert.Equal(new(_tenant.Id, 100, Bandwidth, 0), Assert.Single(await _tenant.Root.Admin.ListLimitsAsync(default)));

        using AdminClient admin = Connect(administrator);
        await admin.ListUsersAsync(default);
        Assert.Equal("SlowDown", (await FailAsync(admin.ListUsersAsync(default))).Code);
        await admin.SetLimitsAsync(new() { AccessKey = administrator.AccessKey, RequestsPerSecond = 0 }, default);
        await admin.ListUsersAsync(default);
    }

    [Theory]
    [InlineData("{'requestsPerSecond':1}", "either an account or an access key")]
    [InlineData("{'account':'acme','requestsPerSecond':1}", "12-digit")]
    [InlineData("{'account':'000000000000','requestsPerSecond':1}", "own account cannot")]
    [InlineData("{'account':'999999999999','requestsPerSecond':1}", "NoSuchAccount")]
    [InlineData("{'accessKey':'" + S3Server.AccessKey + "','requestsPerSecond':1}", "root credential")]
    [InlineData("{'accessKey':'missing','requestsPerSecond':1}", "NoSuch")]
    [InlineData("{'accessKey':'key'}", "Specify a request rate")]
    [InlineData("{'accessKey':'key','requestsPerSecond':-1}", "request rate must")]
    [InlineData("{'accessKey':'key','bytesPerSecond':50}", "64 KiB")]
    [InlineData("{'accessKey':'key','storedBytes':-1}", "number of bytes")]
    [InlineData("{'accessKey':'key','requestsPerSecond':1,'bandwith':1}", "bandwith")]
    public async Task Invalid_limits_are_rejected(string json, string cause)
    {
        RawRequest request = new("POST", AdminPaths.Root + AdminPaths.Limits);
        RawResponse response = await server.Raw.SendAsync(request.WithText(json.Replace('\'', '"')));
        Assert.InRange(response.Status, 400, 404);
        Assert.Contains(cause, response.Text);
    }

    [Theory]
    [InlineData("get")]
    [InlineData("put")]
    [InlineData("chunked")]
    [InlineData("form")]
    [InlineData("copy")]
    [InlineData("part copy")]
    public async Task Transfers_wait_for_bandwidth_and_a_long_queue_causes_SlowDown(string kind)
    {
        byte[] content = new byte[10 * Bandwidth];
        new Random(1).NextBytes(content);
        RawRequest put = new("PUT", $"/{_bucket}/large") { Body = content };
        await _raw.SendAsync(put);
        RawUpload upload = await RawUpload.BeginAsync(_raw, put.Path);
        using AmazonS3Client sdk = StsRequests.CreateS3(
            _address, await StsRequests.AssumeRoleAsync(_address, _tenant.Root.AccessKey, _tenant.Root.SecretKey));
        await LimitAsync(new() { BytesPerSecond = Bandwidth });

        Assert.True(kind switch
        {
            "get" => (await _raw.GetAsync(put.Path)).Body.SequenceEqual(content),
            "put" => (await _raw.SendAsync(put)).Status == 200,
            "chunked" => await sdk.PutObjectAsync(new() { BucketName = _bucket, Key = "large", InputStream = new MemoryStream(content) })
                is { HttpStatusCode: HttpStatusCode.OK },
            "form" => await PostFormAsync(_tenant.Root.SecretKey, content) == HttpStatusCode.NoContent,
            "copy" => (await _raw.PutAsync($"/{_bucket}/copy", "", ("x-amz-copy-source", put.Path))).Status == 200,
            _ => (await upload.PutAsync(1, [], ("x-amz-copy-source", put.Path))).Status == 200,
        });

        // The first of the ten seconds is the burst.
        Assert.InRange(_time.Waits.Max().TotalSeconds, 8.9, 9.4);
        Assert.Equal(0, await CountAdmittedAsync(put));
        _time.Elapsed += TimeSpan.FromSeconds(5);
        Assert.Equal(content, (await _raw.GetAsync(put.Path)).Body);
    }

    [Fact]
    public async Task Slowed_transfers_hold_only_a_part_of_the_memory()
    {
        await LimitAsync(new() { BytesPerSecond = 1 << 30 });
        await _raw.SendAsync(Get);
        MemoryShare part = Assert.Single(_allowances.All).GetPartOf(_allowances.GetLimitedShare(_memory.LargeRequests));
        Assert.Equal(_memory.LargeRequests.CapacityBytes / 4, part.CapacityBytes);
        RawRequest put = new("PUT", $"/{_bucket}/large") { Body = new byte[4 << 20] };
        Assert.Equal(200, (await _raw.SendAsync(put)).Status);

        using MemoryLease? all = await part.TryReserveAsync(long.MaxValue, TimeSpan.FromMinutes(1), default);
        Assert.NotNull(all);
        Assert.Equal(0, await CountAdmittedAsync(put));
        Assert.Equal(200, (await _raw.SendAsync(put with { Path = $"/{await server.NewBucketAsync()}/a", Signer = server.Signer })).Status);
    }

    [Fact]
    public async Task Many_exhausted_bandwidth_limits_leave_memory_for_other_tenants()
    {
        const int TransferBytes = 1 << 20;
        await LimitAsync(new() { BytesPerSecond = 1 << 30 });
        RawRequest put = new("PUT", $"/{_bucket}/large") { Body = new byte[4 << 20] };
        MemoryShare limited = _allowances.GetLimitedShare(_memory.LargeRequests);
        Exhaust(tenants: 6);
        Assert.Equal(200, (await _raw.SendAsync(put)).Status);

        // The node releases its lease only after it has responded.
        MemoryShare own = Assert.Single(_allowances.All).GetPartOf(limited);
        Assert.True(SpinWait.SpinUntil(() => own.UsedBytes == 0, TimeSpan.FromMinutes(1)));
        Exhaust(tenants: 100);
        using MemoryLease? rest = limited.TryReserve(limited.CapacityBytes - limited.UsedBytes);
        Assert.Equal("SlowDown", (await _raw.SendAsync(put)).Code);
        Assert.Equal(200, (await _raw.SendAsync(put with { Path = $"/{await server.NewBucketAsync()}/a", Signer = server.Signer })).Status);

        void Exhaust(int tenants)
        {
            for (int tenant = 0; tenant < tenants; tenant++)
            {
                MemoryShare part = new Allowance(new(LimitScope.Account, "other", new(0, Bandwidth, 0)), _time).GetPartOf(limited);
                while (part.TryReserve(TransferBytes) is not null && limited.TryReserve(TransferBytes) is not null)
                {
                    Assert.NotNull(_memory.LargeRequests.TryReserve(TransferBytes));
                }
            }
        }
    }

    [Fact]
    public async Task Refusals_are_delayed_longer_while_many_connections_flood()
    {
        StoppedTime time = new() { EndsWaits = false };
        Throttle throttle = new Allowances(time).FindThrottle([new(LimitScope.Account, _tenant.Id, new(1, 0, 0))])!;
        Assert.Null(throttle.Admit());

        // The second flood starts with short delays again.
        for (int flood = 0; flood < 2; flood++)
        {
            time.Waits.Clear();
            using CancellationTokenSource disconnect = new();
            Task held = Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => throttle.RefuseAsync(throttle.Admit()!, disconnect.Token)));
            Assert.Equal(1000, time.Waits.Count);
            Assert.All(time.Waits.Take(64), wait => Assert.InRange(wait.TotalSeconds, 0.2, 1));
            Assert.All(time.Waits.Skip(640), wait => Assert.InRange(wait.TotalSeconds, 2, 10));
            await disconnect.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => held);
        }
    }

    [Fact]
    public async Task Refused_bodies_are_read_slowly_without_a_bandwidth_limit()
    {
        await LimitAsync(new() { RequestsPerSecond = 1 });
        await _raw.SendAsync(Get);

        // Another refused request uses up the burst and five more seconds.
        Throttle other = _allowances.FindThrottle([Assert.Single(_allowances.All).Rule])!;
        await other.RefuseAsync(other.Admit()!, default);
        await other.PaceAsync(6 * (32 << 20), default);
        Assert.Equal(5, _time.Waits.Max().TotalSeconds);

        Assert.Equal(0, await CountAdmittedAsync(new("PUT", $"/{_bucket}/large") { Body = new byte[1 << 20] }));
        Assert.True(SpinWait.SpinUntil(() => _time.Waits.Max().TotalSeconds > 5, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_write_that_bypasses_S3_gets_the_quotas_of_its_bucket_and_account()
    {
        await LimitAsync(new() { StoredBytes = 2500 });
        await _root.Admin.SetQuotaAsync(_bucket, 4000, default);
        BucketDescription bucket = (await server.Store.GetBucketAsync(_bucket, default)).Demand();
        PutRequest put = (await BucketDefaults.ApplyAsync(server.Store, bucket, new() { Bucket = _bucket, Key = "k" }, default)).Demand();
        Assert.Equal(new(4000, 2500, 0), put.Quota);
    }

    [Fact]
    public async Task A_key_fills_each_bucket_up_to_its_storage_limit_and_creates_no_buckets()
    {
        const string Exceeded = "storage limit of this access key";
        KeyReceipt key = await _tenant.Root.Admin.CreateKeyAsync(new(), default);
        RawS3 limited = new(_address, new(key.AccessKey!, key.SecretKey!, "us-east-1"));
        string[] buckets = [TestUser.NewName("empty"), TestUser.NewName("empty")];
        await Task.WhenAll(buckets.Select(bucket => _raw.PutAsync($"/{bucket}", "")));
        await LimitAsync(new() { AccessKey = key.AccessKey, StoredBytes = 1500 });
        string text = new('x', 1000);
        foreach (string bucket in buckets)
        {
            Assert.Equal(200, (await limited.PutAsync($"/{bucket}/a", text)).Status);
            Assert.Contains(Exceeded, (await limited.PutAsync($"/{bucket}/b", text)).Text);
            Assert.Equal(200, (await _raw.PutAsync($"/{bucket}/b", text)).Status);
        }

        RawUpload upload = await RawUpload.BeginAsync(limited, $"/{_bucket}/parts");
        Assert.Equal(200, (await upload.PutAsync(1, new byte[1000])).Status);
        Assert.Contains(Exceeded, (await upload.PutAsync(2, new byte[1000])).Text);
        Assert.Equal(200, (await upload.CompleteAsync()).Status);

        Assert.Contains("cannot create buckets", (await limited.PutAsync($"/{TestUser.NewName("more")}", "")).Text);
        Assert.Equal(200, (await limited.PutAsync($"/{_bucket}", "")).Status);
        await _root.Admin.SetQuotaAsync(_bucket, 500, default);
        Assert.Contains("Bucket quota exceeded", (await limited.PutAsync($"/{_bucket}/b", text)).Text);
    }

    [Fact]
    public async Task The_storage_limit_covers_all_buckets_and_all_writers()
    {
        const string Exceeded = "XMinioAdminBucketQuotaExceeded";
        string[] buckets = [TestUser.NewName("empty"), TestUser.NewName("empty")];
        await Task.WhenAll(buckets.Select(bucket => _raw.PutAsync($"/{bucket}", "")));
        await _tenant.Root.PutPolicyAsync(_bucket, $$"""
            {"Statement":[{"Effect":"Allow","Principal":{"AWS":"000000000000"},"Action":"s3:*","Resource":"arn:aws:s3:::{{_bucket}}/*"}]}
            """);
        await LimitAsync(new() { StoredBytes = 2500 });
        string text = new('x', 1000);
        RawUpload upload = await RawUpload.BeginAsync(_raw, $"/{_bucket}/parts");
        Assert.Equal(200, (await upload.PutAsync(1, new byte[1000])).Status);

        // A recount can miss a write that commits meanwhile, so each bucket gets a single write.
        Assert.Equal(200, (await _raw.PutAsync($"/{buckets[0]}/a", text)).Status);
        Assert.Equal(200, (await _raw.PutAsync($"/{buckets[1]}/a", text)).Status);
        Assert.Contains("storage limit", (await _raw.PutAsync($"/{_bucket}/more", text)).Text);
        Assert.Equal(Exceeded, (await _root.PutAsync($"/{_bucket}/more", text)).Code);
        Assert.Equal(Exceeded, (await _raw.PutAsync($"/{_bucket}/copy", "", ("x-amz-copy-source", $"/{buckets[0]}/a"))).Code);
        Assert.Equal(Exceeded, (await upload.PutAsync(2, new byte[1000])).Code);
        Assert.Equal(Exceeded, (await upload.CompleteAsync()).Code);
        Assert.Equal(HttpStatusCode.BadRequest, await PostFormAsync(_tenant.Root.SecretKey, new byte[1000]));

        await _tenant.Root.DeleteAsync($"/{buckets[0]}/a");
        using CancellationTokenSource hang = new(TimeSpan.FromMinutes(2));
        while ((await upload.CompleteAsync()).Code == Exceeded)
        {
            await Task.Delay(100, hang.Token);
        }

        Assert.Equal(1000, (await _raw.GetAsync($"/{_bucket}/parts")).Body.Length);
        Assert.Equal(Exceeded, (await _raw.PutAsync($"/{buckets[0]}/a", text + text)).Code);
    }

    private static Task<AdminException> FailAsync(Task request) => Assert.ThrowsAsync<AdminException>(() => request);

    private Task LimitAsync(LimitRequest limits) =>
        _root.Admin.SetLimitsAsync(limits with { Account = limits.AccessKey is null ? _tenant.Id : null }, default);

    private AdminClient Connect(TestUser user) =>
        new(new S3ClientOptions { Endpoint = _address, AccessKey = user.AccessKey, SecretKey = user.SecretKey });

    /// <summary>Repeats a request until it is refused.</summary>
    private async Task<int> CountAdmittedAsync(RawRequest request)
    {
        int count = 0;
        RawResponse response = await _raw.SendAsync(request);
        for (; response.Status == 200 && count < 20; count++)
        {
            response = await _raw.SendAsync(request);
        }

        Assert.Equal(503, response.Status);
        Assert.Equal(("SlowDown", "1"), (response.Code, response.Header("Retry-After")));
        return count;
    }

    private async Task<HttpStatusCode> PostFormAsync(string secretKey, byte[] file)
    {
        UploadFormBuilder form = new(_bucket) { AccessKey = _tenant.Root.AccessKey, SecretKey = secretKey, File = file };
        using HttpClient browser = new();
        using HttpResponseMessage response =
            await browser.PostAsync(new Uri(_address, _bucket), form.With("key", "large").SignV4().Build());
        return response.StatusCode;
    }

    /// <summary>Records each wait, and ends it either at once or never.</summary>
    private sealed class StoppedTime : TimeProvider
    {
        public bool EndsWaits { get; init; } = true;

        public TimeSpan Elapsed { get; set; }

        public ConcurrentQueue<TimeSpan> Waits { get; } = [];

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits.Enqueue(dueTime);
            return base.CreateTimer(callback, state, EndsWaits ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, period);
        }
    }
}
