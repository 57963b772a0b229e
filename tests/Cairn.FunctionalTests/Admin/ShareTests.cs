using System.Net;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Sessions;
using Cairn.FunctionalTests.WebConsole;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

/// <summary>Method: somebody who may read an object gives it away, and a stranger without any key opens the link.</summary>
public sealed class ShareTests(S3Server server) : IDisposable
{
    private const string Key = "a b/ü*?${x}+.txt";

    private readonly HttpClient _stranger = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _stranger.Dispose();

    [Fact]
    public async Task Stranger_reads_the_object_until_the_link_is_ended()
    {
        (string bucket, TestUser user) = await PrepareAsync();
        using TestUser owner = user;
        using AdminClient admin = await ConnectAsync(owner);
        ShareReceipt share = await admin.CreateShareAsync(Request(bucket), Cancellation);
        Assert.StartsWith($"{server.Address}{bucket}/", share.Url, StringComparison.Ordinal);
        Assert.Equal("first", await _stranger.GetStringAsync(share.Url, Cancellation));

        ShareReport listed = Assert.Single((await admin.ListSharesAsync(bucket, Key, Cancellation)).Shares);
        Assert.Equal((share.Id, bucket, Key, share.End), (listed.Id, listed.Bucket, listed.Key, listed.End));
        Assert.Empty((await admin.ListSharesAsync(bucket, "other", Cancellation)).Shares);

        using TestUser other = await TestUser.AddAsync(server, "readwrite");
        using AdminClient others = await ConnectAsync(other);
        Assert.Equal("AccessDenied", await RefuseAsync(() => others.EndShareAsync(share.Id, Cancellation)));
        await admin.EndShareAsync(share.Id, Cancellation);
        Assert.Equal(HttpStatusCode.Forbidden, await StatusOfAsync(share.Url));
        Assert.Equal("NoSuchShare", await RefuseAsync(() => admin.EndShareAsync(share.Id, Cancellation)));
        Assert.Equal("NoSuchShare", await RefuseAsync(() => admin.EndShareAsync(owner.AccessKey, Cancellation)));
    }

    [Fact]
    public async Task Link_to_a_version_keeps_to_it()
    {
        (string bucket, TestUser user) = await PrepareAsync();
        using TestUser owner = user;
        string version = (await server.Client.ListVersionsAsync(bucket, Cancellation)).Versions.Single(item => item.Key == Key).VersionId;
        using TestUser root = TestUser.Root(server);
        using AdminClient admin = await ConnectAsync(root);
        ShareReceipt current = await admin.CreateShareAsync(Request(bucket), Cancellation);
        ShareReceipt first = await admin.CreateShareAsync(Request(bucket) with { Version = version }, Cancellation);
        await PutAsync(bucket, "second");
        Assert.Equal("second", await _stranger.GetStringAsync(current.Url, Cancellation));
        Assert.Equal("first", await _stranger.GetStringAsync(first.Url, Cancellation));
        Assert.Equal(
            [null, version],
            (await admin.ListSharesAsync(bucket, Key, Cancellation)).Shares.Select(share => share.Version).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Link_outlasts_the_console_session_but_ends_when_sessions_are_revoked()
    {
        (string bucket, TestUser user) = await PrepareAsync();
        using TestUser owner = user;
        Uri console = await server.StartConsoleAsync(change: parts => parts with { PublicAddress = new(server.Address) });
        using Browser browser = await Browser.SignInAsync(console, owner.AccessKey, owner.SecretKey);
        using HttpResponseMessage answer = await browser.SendAsync(
            HttpMethod.Post,
            AdminPaths.Root + AdminPaths.Shares,
            new StringContent($$"""{"bucket":"{{bucket}}","key":"{{Key}}","version":null,"seconds":604800}"""));
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        string url = System.Text.Json.JsonElement.Parse(await answer.Content.ReadAsStringAsync(Cancellation))
            .GetProperty("url").GetString()!;
        using TestUser root = TestUser.Root(server);
        using AdminClient admin = await ConnectAsync(owner);
        ShareReport link = Assert.Single((await admin.ListSharesAsync(bucket, Key, Cancellation)).Shares);
        Assert.True(link.End > link.Created.AddDays(6));
        Assert.Equal(HttpStatusCode.OK, await StatusOfAsync(url));
        await root.Admin.RevokeSessionsAsync(owner.Name, Cancellation);
        Assert.Equal(HttpStatusCode.Forbidden, await StatusOfAsync(url));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Link_ends_with_the_key_that_made_it(bool isRemoved)
    {
        (string bucket, TestUser user) = await PrepareAsync();
        using TestUser owner = user, root = TestUser.Root(server);
        using AdminClient admin = await ConnectAsync(owner), ofRoot = await ConnectAsync(root);
        ShareReceipt share = await admin.CreateShareAsync(Request(bucket), Cancellation);
        ShareReceipt other = await ofRoot.CreateShareAsync(Request(bucket), Cancellation);
        await (isRemoved
            ? root.Admin.RemoveKeyAsync(owner.AccessKey, Cancellation)
            : root.Admin.DisableKeyAsync(owner.AccessKey, Cancellation));
        Assert.Equal((HttpStatusCode.Forbidden, HttpStatusCode.OK), (await StatusOfAsync(share.Url), await StatusOfAsync(other.Url)));
    }

    [Fact]
    public async Task Link_made_with_temporary_keys_ends_with_them()
    {
        (string bucket, TestUser user) = await PrepareAsync();
        using TestUser owner = user, root = TestUser.Root(server);
        Uri address = await server.StartAsync(new(), change: parts => parts with { PublicAddress = new(server.Address) });
        Amazon.SecurityToken.Model.Credentials keys = await StsRequests.AssumeRoleAsync(address, owner.AccessKey, owner.SecretKey);
        RawRequest request = new("POST", AdminPaths.Root + AdminPaths.Shares)
        {
            Signer = new(keys.AccessKeyId, keys.SecretAccessKey, "us-east-1"), Headers = [("x-amz-security-token", keys.SessionToken)],
        };
        RawResponse made = await new RawS3(address, server.Signer).SendAsync(
            request.WithText($$"""{"bucket":"{{bucket}}","key":"{{Key}}","version":null,"seconds":604800}"""));
        ShareReceipt share = System.Text.Json.JsonSerializer.Deserialize(made.Body, AdminJson.Default.ShareReceipt)!;
        Assert.Equal(keys.Expiration!.Value.ToUniversalTime(), share.End.UtcDateTime);
        Assert.Equal(HttpStatusCode.OK, await StatusOfAsync(share.Url));
        await root.Admin.RevokeSessionsAsync(owner.Name, Cancellation);
        Assert.Equal(HttpStatusCode.Forbidden, await StatusOfAsync(share.Url));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Key_with_its_own_policy_shares_what_it_may_read(bool isOfRoot)
    {
        (string bucket, TestUser user) = await PrepareAsync();
        using TestUser owner = user, root = TestUser.Root(server);
        KeyReceipt key = await root.Admin.CreateKeyAsync(
            new KeyRequest { User = isOfRoot ? null : owner.Name, Policy = Allow($"{bucket}/a*") }, Cancellation);
        using TestUser limited = new(server, key.AccessKey!, key.SecretKey!);
        using AdminClient admin = await ConnectAsync(limited);
        ShareReceipt share = await admin.CreateShareAsync(Request(bucket), Cancellation);
        Assert.Equal("first", await _stranger.GetStringAsync(share.Url, Cancellation));

        await root.Admin.EditKeyAsync(
            new() { AccessKey = key.AccessKey, Policy = Allow($"{bucket}/b*") }, Cancellation);
        Assert.Equal(HttpStatusCode.Forbidden, await StatusOfAsync(share.Url));
        Assert.Equal("AccessDenied", await RefuseAsync(() => admin.CreateShareAsync(Request(bucket), Cancellation)));
        await admin.EndShareAsync(share.Id, Cancellation);

        static System.Text.Json.JsonElement Allow(string path) => System.Text.Json.JsonElement.Parse(
            $$"""{"Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{path}}"}]}""");
    }

    [Fact]
    public async Task Nobody_gives_away_what_he_cannot_read_or_for_ever()
    {
        (string bucket, TestUser user) = await PrepareAsync();
        using TestUser owner = user;
        using AdminClient admin = await ConnectAsync(owner);
        Assert.Equal("InvalidRequest", await RefuseAsync(Request(bucket) with { Seconds = 0 }));
        Assert.Equal("InvalidRequest", await RefuseAsync(Request(bucket) with { Seconds = 604_801 }));
        Assert.Equal("InvalidRequest", await RefuseAsync(Request(bucket) with { Key = null }));
        Assert.Equal("InvalidArgument", await RefuseAsync(Request(bucket) with { Version = "x" }));
        Assert.Equal("NoSuchKey", await RefuseAsync(Request(bucket) with { Key = "none" }));
        Assert.Equal("AccessDenied", await RefuseAsync(Request(await server.NewBucketAsync())));

        Task<string> RefuseAsync(ShareRequest request) => ShareTests.RefuseAsync(() => admin.CreateShareAsync(request, Cancellation));
    }

    private static ShareRequest Request(string bucket) => new() { Bucket = bucket, Key = Key, Seconds = 3600 };

    private static async Task<string> RefuseAsync(Func<Task> request) => (await Assert.ThrowsAsync<AdminException>(request)).Code;

    /// <summary>A bucket with versions, an object in it, and somebody who may read that bucket and nothing else.</summary>
    private async Task<(string Bucket, TestUser User)> PrepareAsync()
    {
        string bucket = await server.NewBucketAsync();
        await server.Client.PutBucketVersioningAsync(
            new Amazon.S3.Model.PutBucketVersioningRequest { BucketName = bucket, VersioningConfig = new() { Status = "Enabled" } },
            Cancellation);
        await PutAsync(bucket, "first");
        return (bucket, await TestUser.AddWithAsync(
            server, $$"""{"Effect":"Allow","Action":["s3:GetObject","s3:ListBucket"],"Resource":"arn:aws:s3:::{{bucket}}/*"}"""));
    }

    private async Task PutAsync(string bucket, string content) => await server.Client.PutObjectAsync(
        new Amazon.S3.Model.PutObjectRequest { BucketName = bucket, Key = Key, ContentBody = content }, Cancellation);

    /// <summary>A node whose links begin with the address of another one.</summary>
    private async Task<AdminClient> ConnectAsync(TestUser user) => new(new Cairn.Client.S3.S3ClientOptions
    {
        Endpoint = await server.StartAsync(new S3Options(), change: parts => parts with { PublicAddress = new(server.Address) }),
        AccessKey = user.AccessKey,
        SecretKey = user.SecretKey,
    });

    private async Task<HttpStatusCode> StatusOfAsync(string url)
    {
        using HttpResponseMessage answer = await _stranger.GetAsync(url, Cancellation);
        return answer.StatusCode;
    }
}
