using System.Text;
using System.Text.Json;
using Cairn.Admin.Minio;
using Cairn.FunctionalTests.Hosting;
using Cairn.MinioCiphers;
using Cairn.Primitives.SigV4;
using Xunit;

namespace Cairn.FunctionalTests.Admin;

/// <summary>
/// Method: the requests that mc 2026 sends for its commands, in the order of a session and signed as it signs them. Each answer has
/// the status and the fields that mc reads, and takes effect on requests of the user.
/// </summary>
public sealed class MinioAdminTests(S3Server server)
{
    private const string Secret = "alicesecret1";
    private const string Root = "/minio/admin/v3/";
    private const string Kms = "/minio/kms/v1/";

    private readonly string _suffix = Guid.NewGuid().ToString("N")[..8];

    private string Alice => "alice-" + _suffix;

    private string Staff => "staff-" + _suffix;

    private string ReadMedia => "readmedia-" + _suffix;

    [Fact]
    public async Task Users_groups_and_policies_take_effect()
    {
        string bucket = await server.NewBucketAsync();
        Assert.Equal(200, (await server.Raw.PutAsync($"/{bucket}/song", "la")).Status);
        string document = $$"""
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:GetObject","s3:ListBucket"],
            "Resource":["arn:aws:s3:::{{bucket}}","arn:aws:s3:::{{bucket}}/*"]}]}
            """;

        // mc admin user add, list, info
        await DoneAsync("PUT", "add-user", $"accessKey={Alice}", Seal($$"""{"secretKey":"{{Secret}}","status":"enabled"}"""));
        Assert.Equal("enabled", (await OpenAsync("GET", "list-users")).GetProperty(Alice).GetProperty("status").GetString());
        Assert.Equal("AccessDenied", (await AsAliceAsync("GET", $"/{bucket}/song")).Code);

        // mc admin policy create, attach, info, list, entities
        await DoneAsync("PUT", "add-canned-policy", $"name={ReadMedia}", Encoding.UTF8.GetBytes(document));
        byte[] attachment = Seal($$"""{"policies":["{{ReadMedia}}"],"user":"{{Alice}}"}""");
        JsonElement attached = await OpenAsync("POST", "idp/builtin/policy/attach", "", attachment);
        Assert.Equal(ReadMedia, attached.GetProperty("policiesAttached")[0].GetString());
        Assert.Equal(400, (await SendAsync("POST", "idp/builtin/policy/attach", "", attachment)).Status);
        JsonElement info = await ReadAsync("info-canned-policy", $"name={ReadMedia}&v=2");
        Assert.Equal(ReadMedia, info.GetProperty("PolicyName").GetString());
        Assert.Equal(1, info.GetProperty("Policy").GetProperty("Statement").GetArrayLength());
        Assert.True((await ReadAsync("list-canned-policies")).TryGetProperty("readwrite", out _));
        JsonElement entities = await OpenAsync("GET", "idp/builtin/policy-entities", $"user={Alice}");
        Assert.Equal(ReadMedia, entities.GetProperty("userMappings")[0].GetProperty("policies")[0].GetString());
        Assert.Equal((200, "la"), await TextAsync("GET", $"/{bucket}/song"));
        Assert.Equal("AccessDenied", (await AsAliceAsync("DELETE", $"/{bucket}/song")).Code);

        // mc admin group add, info, list; policy attach --group
        await DoneAsync("PUT", "update-group-members", "", Encoding.UTF8.GetBytes(
            $$"""{"group":"{{Staff}}","members":["{{Alice}}"],"groupStatus":"","isRemove":false}"""));
        await OpenAsync("POST", "idp/builtin/policy/attach", "", Seal($$"""{"policies":["readwrite"],"group":"{{Staff}}"}"""));
        JsonElement group = await ReadAsync("group", $"group={Staff}");
        Assert.Equal(
            (Staff, "enabled", Alice, "readwrite"),
            (group.GetProperty("name").GetString(), group.GetProperty("status").GetString(),
                group.GetProperty("members")[0].GetString(), group.GetProperty("policy").GetString()));
        Assert.Contains(Staff, (await ReadAsync("groups")).EnumerateArray().Select(name => name.GetString()));
        JsonElement user = await ReadAsync("user-info", $"accessKey={Alice}");
        Assert.Equal(
            (ReadMedia, Staff), (user.GetProperty("policyName").GetString(), user.GetProperty("memberOf")[0].GetString()));
        Assert.Equal(204, (await AsAliceAsync("DELETE", $"/{bucket}/song")).Status);

        // mc admin group disable, remove; user disable, remove
        await DoneAsync("PUT", "set-group-status", $"group={Staff}&status=disabled");
        Assert.Equal("AccessDenied", (await AsAliceAsync("PUT", $"/{bucket}/song")).Code);
        byte[] removal = Encoding.UTF8.GetBytes($$"""{"group":"{{Staff}}","members":[],"groupStatus":"","isRemove":true}""");
        Assert.Equal(400, (await SendAsync("PUT", "update-group-members", "", removal)).Status);
        await DoneAsync("PUT", "update-group-members", "", Encoding.UTF8.GetBytes(
            $$"""{"group":"{{Staff}}","members":["{{Alice}}"],"groupStatus":"","isRemove":true}"""));
        await DoneAsync("PUT", "update-group-members", "", removal);
        await DoneAsync("PUT", "set-user-status", $"accessKey={Alice}&status=disabled");
        Assert.Equal("InvalidAccessKeyId", (await AsAliceAsync("GET", $"/{bucket}/song")).Code);
        await OpenAsync("POST", "idp/builtin/policy/detach", "", attachment);
        await DoneAsync("DELETE", "remove-canned-policy", $"name={ReadMedia}");
        await DoneAsync("DELETE", "remove-canned-policy", $"name={ReadMedia}");
        await DoneAsync("DELETE", "remove-user", $"accessKey={Alice}");
        RawResponse missing = await SendAsync("GET", "user-info", $"accessKey={Alice}");
        Assert.Equal((404, "XMinioAdminNoSuchUser"), (missing.Status, Parse(missing.Body).GetProperty("Code").GetString()));
    }

    [Fact]
    public async Task Service_accounts_take_effect()
    {
        await DoneAsync("PUT", "add-user", $"accessKey={Alice}", Seal($$"""{"secretKey":"{{Secret}}","status":"enabled"}"""));
        await OpenAsync("POST", "idp/builtin/policy/attach", "", Seal($$"""{"policies":["readwrite"],"user":"{{Alice}}"}"""));
        string key = "svc-" + _suffix;
        JsonElement created = (await OpenAsync("PUT", "add-service-account", "", Seal(
            $$"""{"targetUser":"{{Alice}}","accessKey":"{{key}}","secretKey":"svcsecret001"}"""))).GetProperty("credentials");
        Assert.Equal(
            (key, "svcsecret001", "1970-01-01T00:00:00Z"),
            (created.GetProperty("accessKey").GetString(), created.GetProperty("secretKey").GetString(),
                created.GetProperty("expiration").GetString()));
        Assert.Equal(200, (await SignedAsync(key, "svcsecret001")).Status);

        JsonElement listed = Assert.Single(
            (await OpenAsync("GET", "list-service-accounts", $"user={Alice}")).GetProperty("accounts").EnumerateArray());
        Assert.Equal(
            (key, "1970-01-01T00:00:00Z"),
            (listed.GetProperty("accessKey").GetString(), listed.GetProperty("expiration").GetString()));
        Assert.Equal(key, (await OpenAsync("GET", "list-access-keys-bulk", "all=true&listType=all"))
            .GetProperty(Alice).GetProperty("serviceAccounts")[0].GetProperty("accessKey").GetString());
        JsonElement info = await OpenAsync("GET", "info-access-key", $"accessKey={key}");
        Assert.Equal(
            (Alice, "on", true),
            (info.GetProperty("parentUser").GetString(), info.GetProperty("accountStatus").GetString(),
                info.GetProperty("impliedPolicy").GetBoolean()));

        byte[] change = Seal("""{"newSecretKey":"svcsecret002"}""");
        Assert.Equal(204, (await SendAsync("POST", "update-service-account", $"accessKey={key}", change)).Status);
        Assert.Equal("SignatureDoesNotMatch", (await SignedAsync(key, "svcsecret001")).Code);
        Assert.Equal(200, (await SignedAsync(key, "svcsecret002")).Status);
        await SendAsync("POST", "update-service-account", $"accessKey={key}", Seal("""{"newStatus":"off"}"""));
        Assert.Equal("InvalidAccessKeyId", (await SignedAsync(key, "svcsecret002")).Code);
        Assert.Equal(204, (await SendAsync("DELETE", "delete-service-account", $"accessKey={key}")).Status);
        await DoneAsync("DELETE", "remove-user", $"accessKey={Alice}");
    }

    [Theory]
    [InlineData("add-canned-policy")]
    [InlineData("add-service-account")]
    [InlineData("update-service-account")]
    public async Task A_policy_keeps_the_meaning_that_it_has_in_MinIO_or_is_refused(string route)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/song", "la");
        string user = $$"""{"accessKey":"{{Alice}}","secretKey":"{{Secret}}","status":"enabled"}""";
        if (route == "update-service-account")
        {
            await OpenAsync("PUT", "add-service-account", "", Seal(user));
        }

        RawResponse refused = await StoreAsync("*-private");
        Assert.Contains("would allow more", refused.Text, StringComparison.Ordinal);
        Assert.InRange((await StoreAsync(bucket)).Status, 200, 204);
        if (route == "add-canned-policy")
        {
            await DoneAsync("PUT", "add-user", $"accessKey={Alice}", Seal(user));
            await DoneAsync("PUT", "set-user-or-group-policy", $"policyName={ReadMedia}&userOrGroup={Alice}");
        }

        RawRequest version = new("DELETE", $"/{bucket}/song")
        {
            Query = "versionId=null",
            Signer = new SigV4Signer(Alice, Secret, "us-east-1"),
        };
        Assert.Equal("AccessDenied", (await server.Raw.SendAsync(version)).Code);
        Assert.Equal(200, (await AsAliceAsync("GET", $"/{bucket}")).Status);

        Task<RawResponse> StoreAsync(string name)
        {
            string policy = $$"""
                {"Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"arn:aws:s3:::{{bucket}}/*"},
                {"Effect":"Deny","Action":["s3:DeleteObject","s3:DeleteBucket"],"Resource":"arn:aws:s3:::{{name}}/*"}]}
                """;
            return route switch
            {
                "add-canned-policy" => SendAsync("PUT", route, $"name={ReadMedia}", Encoding.UTF8.GetBytes(policy)),
                "add-service-account" => SendAsync("PUT", route, "", Seal($"{user[..^1]},\"policy\":{policy}}}")),
                _ => SendAsync("POST", route, $"accessKey={Alice}", Seal($"{{\"newPolicy\":{policy}}}")),
            };
        }
    }

    // mc admin kms key status, list, create
    [Fact]
    public async Task Master_keys_are_shown_as_those_of_a_key_service()
    {
        JsonElement status = await ReadAsync("key/status", "key-id=", Kms);
        Assert.Equal(S3Server.MasterKeyNames[0], status.GetProperty("key-id").GetString());
        Assert.False(status.TryGetProperty("encryption-error", out _));
        status = await ReadAsync("key/status", "key-id=unheard-of", Kms);
        Assert.Contains("no master key unheard-of", status.GetProperty("encryption-error").GetString(), StringComparison.Ordinal);

        Assert.Equal(
            S3Server.MasterKeyNames,
            (await ReadAsync("key/list", "pattern=%2A", Kms)).EnumerateArray().Select(key => key.GetProperty("name").GetString()));
        Assert.Equal(
            "older/key",
            Assert.Single((await ReadAsync("key/list", "pattern=old%2A", Kms)).EnumerateArray()).GetProperty("name").GetString());
        Assert.Equal("test-key", (await ReadAsync("status", "", Kms)).GetProperty("default-key-id").GetString());
        RawResponse created = await SendAsync("POST", "key/create", "key-id=new", root: Kms);
        Assert.Equal((501, "NotImplemented"), (created.Status, Parse(created.Body).GetProperty("Code").GetString()));
        Assert.Contains("cairn admin encryption create-key", created.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_is_not_there_or_not_right_is_told_as_clients_read_it()
    {
        RawResponse unknown = await SendAsync("GET", "tier");
        Assert.Equal((501, "NotImplemented"), (unknown.Status, Parse(unknown.Body).GetProperty("Code").GetString()));
        byte[] clear = Encoding.UTF8.GetBytes("""{"secretKey":"alicesecret1","status":"enabled"}""");
        Assert.Equal(400, (await SendAsync("PUT", "add-user", $"accessKey={Alice}", clear)).Status);
        Assert.Equal(400, (await SendAsync("PUT", "add-user", "", Seal("{}"))).Status);
        Assert.Equal(400, (await SendAsync("PUT", "add-user", $"accessKey={Alice}", Seal("""{"secretKey":7}"""))).Status);
        Assert.Equal(400, (await SendAsync("PUT", "add-user", $"accessKey={Alice}", Seal("[]"))).Status);
        Assert.Equal(405, (await SendAsync("GET", "add-user", $"accessKey={Alice}")).Status);
        Assert.Equal(404, (await SendAsync("GET", "user-info", $"accessKey={Alice}")).Status);
    }

    [Fact]
    public async Task A_user_without_rights_to_administer_cannot()
    {
        await DoneAsync("PUT", "add-user", $"accessKey={Alice}", Seal($$"""{"secretKey":"{{Secret}}","status":"enabled"}"""));
        await OpenAsync("POST", "idp/builtin/policy/attach", "", Seal($$"""{"policies":["readwrite"],"user":"{{Alice}}"}"""));
        var signer = new SigV4Signer(Alice, Secret, "");
        foreach (AdminRow row in MinioTable.Rows.Where(row => !row.IsAuthorizedByObject && !row.IsSelfService)
            .Select(row => new AdminRow(row.Method, row.Path)))
        {
            RawResponse got = await server.Raw.SendAsync(
                new RawRequest(row.Method, Root + row.Path) { Query = $"accessKey={Alice}", Signer = signer });
            Assert.Equal((403, "AccessDenied"), (got.Status, Parse(got.Body).GetProperty("Code").GetString()));
        }

        await DoneAsync("DELETE", "remove-user", $"accessKey={Alice}");
    }

    private readonly record struct AdminRow(string Method, string Path);

    private static byte[] Seal(string json) => SealedBody.Seal(Encoding.UTF8.GetBytes(json), S3Server.SecretKey);

    private static JsonElement Parse(byte[] json) => JsonDocument.Parse(json).RootElement;

    private Task<RawResponse> SendAsync(string method, string path, string query = "", byte[]? body = null, string root = Root) =>
        server.Raw.SendAsync(new RawRequest(method, root + path)
        {
            Query = query,
            Body = body ?? [],
            Signer = new SigV4Signer(S3Server.AccessKey, S3Server.SecretKey, ""),
        });

    /// <summary>mc takes any other success for a failure here.</summary>
    private async Task DoneAsync(string method, string path, string query, byte[]? body = null)
    {
        RawResponse got = await SendAsync(method, path, query, body);
        Assert.Equal((200, ""), (got.Status, got.Text));
    }

    private async Task<JsonElement> ReadAsync(string path, string query = "", string root = Root)
    {
        RawResponse got = await SendAsync("GET", path, query, root: root);
        Assert.True(got.Status == 200, got.Text);
        return Parse(got.Body);
    }

    private async Task<JsonElement> OpenAsync(string method, string path, string query = "", byte[]? body = null)
    {
        RawResponse got = await SendAsync(method, path, query, body);
        Assert.True(got.Status == 200, got.Text);
        return Parse((await SealedBody.OpenAsync(got.Body, S3Server.SecretKey, TestContext.Current.CancellationToken))!);
    }

    private Task<RawResponse> AsAliceAsync(string method, string path) => server.Raw.SendAsync(
        new RawRequest(method, path) { Signer = new SigV4Signer(Alice, Secret, "us-east-1") });

    private async Task<(int Status, string Text)> TextAsync(string method, string path)
    {
        RawResponse got = await AsAliceAsync(method, path);
        return (got.Status, got.Text);
    }

    private Task<RawResponse> SignedAsync(string key, string secret) =>
        server.Raw.SendAsync(new RawRequest("GET", "/") { Signer = new SigV4Signer(key, secret, "us-east-1") });
}
