using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>SQL reads an object exactly if the S3 API would let the caller read it.</summary>
public sealed class ObjectAccessTests(S3Server server) : IAsyncLifetime
{
    private const string Rows = "salary\n1\n2\n3\n";
    private const string Sse = "x-amz-server-side-encryption";

    private readonly TestUser _root = TestUser.Root(server);
    private TablesWithUsers _tables = null!;
    private string _bucket = "";

    public async ValueTask InitializeAsync() =>
        (_tables, _bucket) = (await TablesWithUsers.StartAsync(server), await server.NewBucketAsync());

    public ValueTask DisposeAsync()
    {
        _root.Dispose();
        return _tables.DisposeAsync();
    }

    [Fact]
    public async Task Conditions_accounts_and_encryption_apply_as_in_S3()
    {
        byte[] key = new byte[32];
        await _root.PutAsync($"/{_bucket}/open/a.csv", Rows, ("x-amz-tagging", "team=x"), (Sse, "AES256"));
        await _root.PutAsync($"/{_bucket}/open/b.csv", Rows);
        RawS3 raw = new(await server.StartAsync(new() { AcceptsPlainCustomerKeys = true }), server.Signer);
        await raw.PutAsync($"/{_bucket}/closed.csv", Rows, ($"{Sse}-customer-algorithm", "AES256"),
            ($"{Sse}-customer-key", Convert.ToBase64String(key)), ($"{Sse}-customer-key-md5", Convert.ToBase64String(MD5.HashData(key))));
        using TestUser user = await TestUser.AddWithAsync(server, """
            {"Effect":"Allow","Action":"s3:GetObject","Resource":"*","Condition":{"StringEquals":{"s3:ExistingObjectTag/team":"x"}}},
            {"Effect":"Allow","Action":"s3:ListBucket","Resource":"*","Condition":{"StringLike":{"s3:prefix":"open/*"}}}
            """);
        Task<string> Read(int status, TestUser caller, string name) => QueryAsync(status, caller, $"FROM 's3://{_bucket}/{name}.csv'");

        await Read(200, _root, "open/*");
        Assert.Contains("salary", await Read(200, user, "open/a*"), StringComparison.Ordinal);
        await Read(403, user, "open/*");
        await Read(403, user, "*/a");
        await Read(404, user, "open/absent");
        string absent = await Read(403, user, "absent");
        Assert.Equal(await Read(403, user, "closed"), absent.Replace("absent", "closed", StringComparison.Ordinal));
        Assert.Contains("SSE-C", await Read(400, _root, "closed"), StringComparison.Ordinal);
        await QueryAsync(403, null, $"FROM 's3://{_bucket}/open/b.csv'");

        await _root.PutAsync($"/{_bucket}/open/b.csv", Rows.Replace("salary", "income", StringComparison.Ordinal));
        Assert.Contains("income", await Read(200, _root, "open/*"), StringComparison.Ordinal);

        using TestTenant tenant = await TestTenant.AddAsync(server);
        string foreign = await tenant.AddBucketAsync();
        await tenant.Root.PutAsync($"/{foreign}/shared/a.csv", Rows, ("x-amz-tagging", "team=x"));
        await QueryAsync(403, user, $"FROM 's3://{foreign}/shared/a.csv'");
        await tenant.ShareAsync(foreign, "*");
        await QueryAsync(200, user, $"FROM 's3://{foreign}/shared/a.csv'");
    }

    [Fact]
    public async Task Views_cursors_and_cached_results_end_with_the_permission()
    {
        const string Listing = "FROM information_schema.columns";
        await _root.PutAsync($"/{_bucket}/a.csv", Rows);
        await QueryAsync(200, _root, $"CREATE VIEW pay AS FROM 's3://{_bucket}/*.csv'");
        using TestUser user = await TestUser.AddWithAsync(
            server, $$"""{"Effect":"Allow","Action":"s3:*","Resource":"*"},{{_tables.Statement("Allow", "*", "default/*")}}""");
        string cursor = $"{JsonNode.Parse(await QueryAsync(200, user, "FROM pay"))!["next_cursor"]}";
        await QueryAsync(200, user, "", cursor);
        Assert.Contains("salary", await QueryAsync(200, user, Listing), StringComparison.Ordinal);

        await _root.PutPolicyAsync(_bucket, $$"""
            {"Statement":[{"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{_bucket}}/a*"}]}
            """);
        await QueryAsync(403, user, "", cursor);
        await QueryAsync(403, user, "DESCRIBE pay");
        Assert.DoesNotContain(_bucket, await QueryAsync(403, user, "FROM pay"), StringComparison.Ordinal);
        Assert.DoesNotContain(_bucket, await QueryAsync(403, null, "FROM pay"), StringComparison.Ordinal);
        Assert.DoesNotContain("salary", await QueryAsync(200, user, Listing), StringComparison.Ordinal);
        Assert.DoesNotContain(_bucket, await QueryAsync(200, null, "FROM information_schema.views"), StringComparison.Ordinal);
    }

    /// <summary>Without a user, this sends the API key that may do everything.</summary>
    private async Task<string> QueryAsync(int status, TestUser? user, string sql, string? cursor = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, "/v1/query")
        {
            Content = new StringContent(JsonSerializer.Serialize(new { sql, cursor, limit = 1, max_age_seconds = 600 })),
            Headers = { { "X-API-Key", user is null ? TestTables.AdminKey : $"{user.AccessKey}:{user.SecretKey}" } },
        };
        using HttpResponseMessage response = await _tables.Node.Http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True((int)response.StatusCode == status, $"{sql}: {text}");
        return text;
    }
}
