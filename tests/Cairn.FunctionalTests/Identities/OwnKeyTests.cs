using System.Net;
using System.Text.Json;
using Amazon.SecurityToken.Model;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Sessions;
using Cairn.S3.Settings;
using Cairn.Security.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Identities;

/// <summary>What users without administrative permissions may do with access keys.</summary>
public sealed class OwnKeyTests(S3Server server)
{
    private const string AllowAll = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*"}]}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_user_creates_lists_changes_and_removes_their_own_keys()
    {
        using TestUser user = await TestUser.AddAsync(server, "readonly");
        KeyReceipt key = await user.Admin.CreateKeyAsync(new KeyRequest(), Token);
        Assert.Equal(
            new[] { user.AccessKey, key.AccessKey! }.Order(StringComparer.Ordinal),
            (await user.Admin.ListKeysAsync(Token)).Select(listed => listed.AccessKey));

        await user.Admin.RemoveKeyAsync(key.AccessKey!, Token);
        await user.Admin.EditKeyAsync(new KeyRequest { AccessKey = user.AccessKey, SecretKey = "another secret" }, Token);
        using TestUser renewed = new(server, user.AccessKey, "another secret");
        Assert.Single(await renewed.Admin.ListKeysAsync(Token));
    }

    [Fact]
    public async Task A_user_can_neither_fill_the_document_of_all_keys_nor_break_the_list_of_links()
    {
        using TestUser user = await TestUser.AddAsync(server, "readonly");
        KeyRequest large = new()
        {
            Policy = JsonElement.Parse($$"""
                {"Version":"2012-10-17","Statement":[{"Sid":"ShareOfOneObject","Effect":"Allow","Action":"s3:GetObject",
                "Resource":"arn:aws:s3:::photos/a","Condition":{"StringLike":{"aws:UserAgent":"{{new string('a', 18_000)}}"} } }]}
                """),
        };
        await user.Admin.CreateKeyAsync(large, Token);
        AdminException refused = await Assert.ThrowsAsync<AdminException>(() => user.Admin.CreateKeyAsync(large, Token));
        Assert.Contains("Remove a key", refused.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await user.Admin.ListKeysAsync(Token)).Length);

        using TestUser root = TestUser.Root(server);
        Assert.NotNull(await root.Admin.ListSharesAsync(await server.NewBucketAsync(), "a", Token));
    }

    [Fact]
    public async Task The_keys_of_others_are_out_of_reach()
    {
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        using TestUser other = await TestUser.AddAsync(server);
        await RefuseAsync(() => user.Admin.CreateKeyAsync(new KeyRequest { User = other.Name }, Token));
        await RefuseAsync(() => user.Admin.RemoveKeyAsync(other.AccessKey, Token));
        await RefuseAsync(() => user.Admin.DisableKeyAsync(other.AccessKey, Token));
        await RefuseAsync(() => user.Admin.EditKeyAsync(new KeyRequest { AccessKey = other.AccessKey, SecretKey = "now mine" }, Token));
        await RefuseAsync(() => user.Admin.RemoveKeyAsync("no-such-key", Token));
    }

    [Fact]
    public async Task Restricted_expiring_temporary_and_denied_credentials_create_no_keys()
    {
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        KeyReceipt restricted = await user.Admin.CreateKeyAsync(new KeyRequest { Policy = JsonElement.Parse(AllowAll) }, Token);
        KeyReceipt expiring = await user.Admin.CreateKeyAsync(new KeyRequest { Expires = DateTimeOffset.UtcNow.AddDays(1) }, Token);
        Credentials temporary = await StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey);
        using TestUser denied = await TestUser.AddWithAsync(server, """{"Effect":"Deny","Action":"admin:*"}""");
        S3ClientOptions[] callers =
        [
            OptionsOf(restricted.AccessKey!, restricted.SecretKey!), OptionsOf(expiring.AccessKey!, expiring.SecretKey!),
            OptionsOf(temporary.AccessKeyId, temporary.SecretAccessKey) with { SessionToken = temporary.SessionToken },
            OptionsOf(denied.AccessKey, denied.SecretKey),
        ];
        foreach (S3ClientOptions caller in callers)
        {
            using AdminClient admin = new(caller);
            await RefuseAsync(() => admin.CreateKeyAsync(new KeyRequest(), Token));
            KeyRequest widening = new() { AccessKey = caller.AccessKey, Clear = ["policy", "expires"] };
            await RefuseAsync(() => admin.EditKeyAsync(widening, Token));
        }

        // The temporary credential itself works, so it was refused for what it is.
        using S3Client client = new(callers[2]);
        Assert.NotNull(await client.ListBucketsAsync(Token));
    }

    [Fact]
    public async Task With_root_access_off_only_users_get_in()
    {
        using TestUser root = TestUser.Root(server);
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        KeyReceipt ofRoot = await root.Admin.CreateKeyAsync(new KeyRequest(), Token);
        Uri closed = await server.StartAsync(new S3Options(), change: parts => parts with
        {
            Credentials = new CredentialDirectory(parts.Credentials.Root, parts.Credentials.Identities) { IsRootAllowed = false },
        });
        using TestUser key = new(server, ofRoot.AccessKey!, ofRoot.SecretKey!);
        Assert.Equal("InvalidAccessKeyId", (await new RawS3(closed, root.Signer).GetAsync("/")).Code);
        Assert.Equal("InvalidAccessKeyId", (await new RawS3(closed, key.Signer).GetAsync("/")).Code);
        Assert.Equal(200, (await new RawS3(closed, user.Signer).GetAsync("/")).Status);
    }

    private static async Task RefuseAsync(Func<Task> request) =>
        Assert.Equal(HttpStatusCode.Forbidden, (await Assert.ThrowsAsync<AdminException>(request)).Status);

    private S3ClientOptions OptionsOf(string accessKey, string secretKey) =>
        new() { Endpoint = server.Address, AccessKey = accessKey, SecretKey = secretKey };
}
