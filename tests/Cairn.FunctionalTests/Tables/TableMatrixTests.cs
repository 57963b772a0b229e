using System.Text.Json;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Postgres;
using Cairn.FunctionalTests.Sessions;
using Cairn.FunctionalTests.WebConsole;
using Cairn.Http.Tables;
using Cairn.TablesApi.Rpc.Contract;
using Cairn.TestRunner;
using Grpc.Core;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>Each kind of user gets exactly what the policy says, on every interface.</summary>
[StartFirst]
[Trait("suite", "slow")]
public sealed class TableMatrixTests(S3Server server)
{
    private const string All = "hr.salaries sales.leads sales.orders";

    // Statements on ordinary objects and on files in the tables bucket, with the status that the user must get.
    private readonly List<(string Sql, int Status)> _objects = [];

    private delegate Task<(int Status, string Text)> Sender(string method, string path, string? body = null);

    [Theory]
    [InlineData("root", All, All, All)]
    [InlineData("reader of all tables", All, "", "")]
    [InlineData("owner of a namespace", "sales.leads sales.orders", "sales.orders", "")]
    [InlineData("reader of one table", "sales.orders", "", "")]
    [InlineData("temporary credentials", "sales.leads", "", "")]
    [InlineData("readwrite", "", "", "")]
    [InlineData("reader of the bucket", "", "", All)]
    [InlineData("another account", "", "", "")]
    public async Task A_user_gets_what_the_policy_says(string kind, string reads, string writes, string files)
    {
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        KeyProof key = await CreateAsync(tables, kind);
        (string Name, string Value)[] headers =
            [("authorization", $"Bearer {key.AccessKey}:{key.Secret}"), ("x-amz-security-token", key.SessionToken ?? "")];
        Sender OnRestPort(string prefix) =>
            (method, path, body) => ReadAsync(tables.Node.SendAsync($"{method} {prefix}{path}", body, headers));

        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/a.csv", "n\n1\n");
        _objects.Add(($"SELECT n FROM 's3://{bucket}/*.csv'", kind is "root" or "readwrite" ? 200 : 403));
        _objects.Add(($"SELECT location FROM 's3:/{await tables.FindFileAsync("hr.salaries")}'", files == All ? 200 : 403));
        _objects.Add(($"COPY (SELECT 1) TO 's3://{bucket}/out/a.json'", kind is "root" or "readwrite" ? 200 : 403));
        _objects.Add(($"COPY hr.salaries TO 's3://{bucket}/out/b.json'", kind == "root" ? 200 : 403));
        _objects.Add(($"COPY (SELECT 1) TO 's3://{tables.Node.Bucket}/out/a.json'", kind == "root" ? 200 : 403));

        await CheckRoutesAsync(OnRestPort("/v1/"), reads, writes);
        await CheckGrpcAsync(new(tables.Node.Channel), [.. headers.Select(one => new Metadata.Entry(one.Name, one.Value))], reads, writes);
        await CheckPostgresAsync(new(tables.Node), key, reads, writes);
        await CheckCatalogAsync(OnRestPort("/iceberg/v1/"), reads, writes);
        await CheckCatalogAsync((method, path, body) => SendSignedAsync(method, "/_iceberg/v1/" + path, body), reads, writes);
        Assert.Equal(files, await FindAllowedAsync(async name => await SendSignedAsync("GET", await tables.FindFileAsync(name), null)));

        // Temporary credentials cannot sign in to the console.
        if (key.SessionToken is null)
        {
            using Browser browser = await Browser.SignInAsync(tables.Console, key.AccessKey, key.Secret);
            await CheckRoutesAsync(
                (method, path, body) => ReadAsync(
                    browser.SendAsync(new(method), "/cairn/admin/v1/tables/" + path, body is null ? null : new StringContent(body))),
                reads,
                writes);
            string session = (await ReadAsync(browser.GetAsync(Browser.SessionPath))).Text;
            Assert.Equal(reads.Length > 0, session.Contains("admin:ReadTables", StringComparison.Ordinal));
        }

        async Task<(int, string)> SendSignedAsync(string method, string path, string? body)
        {
            RawResponse response =
                await tables.SendToS3Async(new RawRequest(method, path).WithText(body ?? ""), key.AccessKey, key.Secret, key.SessionToken);
            return (response.Status, response.Text);
        }
    }

    /// <summary>This needs its own store, because a role would invalidate the other tests' role names.</summary>
    [Fact]
    public async Task A_role_gets_what_its_policy_says_even_if_root_assumes_it()
    {
        await using S3Server own = new();
        await own.InitializeAsync();
        await new TableMatrixTests(own)
            .A_user_gets_what_the_policy_says("role", "sales.leads sales.orders", "sales.orders", "");
    }

    private async Task CheckRoutesAsync(Sender send, string reads, string writes)
    {
        Task<(int Status, string Text)> Query(string sql) => send("POST", "query", $$"""{"sql": "{{sql}}"}""");
        await CheckObjectsAsync(sql => send("POST", "query", JsonSerializer.Serialize(new { sql })));
        Assert.Equal(reads, FindNames((await send("GET", "tables")).Text));
        Assert.Equal(reads, await FindAllowedAsync(name => send("GET", $"tables/{name}")));
        Assert.Equal(reads, await FindAllowedAsync(name => send("GET", $"data/{name}/a")));
        Assert.Equal(reads, await FindAllowedAsync(name => Query($"SELECT n FROM {name}")));
        Assert.Equal(reads, FindNames((await Query("SELECT table_name FROM information_schema.columns")).Text));
        Assert.Equal(writes, await FindAllowedAsync(name => Query($"DELETE FROM {name} WHERE n = 7")));
        Assert.Equal(writes, await FindAllowedAsync(name => send("POST", "data", TablesWithUsers.Row(name))));
        Assert.Equal(writes, await FindAllowedAsync(name => send("DELETE", $"data/{name}/missing")));
        foreach (string path in new[] { "status", "metrics", "metadata/backups", "metadata/status" })
        {
            Assert.Equal(reads == All ? 200 : 403, (await send("GET", path)).Status);
        }
    }

    private static async Task CheckCatalogAsync(Sender send, string reads, string writes)
    {
        const string Commit = """{"updates": [{"action": "set-properties", "updates": {"a": "b"}}]}""";
        string listed = (await send("GET", "namespaces/hr/tables")).Text + (await send("GET", "namespaces/sales/tables")).Text;
        Assert.Equal(reads, FindNames(listed));
        string spaces = (await send("GET", "namespaces")).Text;
        Assert.Equal(reads == All, spaces.Contains("\"hr\"", StringComparison.Ordinal));
        Assert.Equal(reads.Length > 0, spaces.Contains("\"sales\"", StringComparison.Ordinal));
        Assert.Equal(reads, await FindAllowedAsync(name => send("GET", TablesWithUsers.CatalogPath(name))));
        Assert.Equal(reads, await FindAllowedAsync(name => send("GET", TablesWithUsers.CatalogPath(name) + "/credentials")));
        Assert.Equal(writes, await FindAllowedAsync(name => send("POST", TablesWithUsers.CatalogPath(name), Commit)));
    }

    private async Task CheckGrpcAsync(MinIODBService.MinIODBServiceClient client, Metadata key, string reads, string writes)
    {
        await CheckObjectsAsync(sql => ReadAsync(client.QueryDataAsync(new() { Sql = sql }, key)));
        DataRecord row = new() { Payload = new() };
        Assert.Equal(reads, FindNames((await ReadAsync(client.ListTablesAsync(new(), key))).Text));
        Assert.Equal(reads, await FindAllowedAsync(name => ReadAsync(client.GetTableAsync(new() { TableName = name }, key))));
        Assert.Equal(reads, await FindAllowedAsync(name => ReadAsync(client.QueryDataAsync(new() { Sql = $"FROM {name}" }, key))));
        Assert.Equal(writes, await FindAllowedAsync(name => ReadAsync(client.WriteDataAsync(new() { Table = name, Data = row }, key))));
    }

    private async Task CheckPostgresAsync(PostgresNode node, KeyProof key, string reads, string writes)
    {
        await CheckObjectsAsync(QueryAsync);
        Assert.Equal(reads, FindNames((await QueryAsync("SELECT string_agg(relname, ' ') FROM pg_class")).Text));
        Assert.Equal(reads, await FindAllowedAsync(name => QueryAsync($"SELECT n FROM {name}")));
        Assert.Equal(writes, await FindAllowedAsync(name => QueryAsync($"INSERT INTO {name} (id) VALUES ('b')")));
        Assert.Equal(writes, await FindAllowedAsync(name => QueryAsync($"BEGIN; DELETE FROM {name}; ROLLBACK")));
        Assert.Equal(reads, await FindAllowedAsync(name =>
            QueryAsync($"BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM {name}")));
        Assert.Equal(writes == All ? 200 : 403, (await QueryAsync("CREATE TEMP TABLE t (n int)")).Status);
        Assert.Equal(reads, await FindAllowedAsync(name => QueryAsync($"DECLARE c CURSOR WITH HOLD FOR FROM {name}; FETCH c")));
        Assert.Equal(reads, await FindAllowedAsync(name => RunAsync(db => CopyTests.ReadAsync(db, $"COPY {name} TO STDOUT"))));
        Assert.Equal(writes, await FindAllowedAsync(name => RunAsync(async db =>
        {
            await CopyTests.WriteAsync(db, $"COPY {name} (id) FROM STDIN", "c\n");
            return "";
        })));

        Task<(int Status, string Text)> QueryAsync(string sql) => RunAsync(async db => $"{await db.Command(sql).ExecuteScalarAsync()}");

        async Task<(int Status, string Text)> RunAsync(Func<NpgsqlConnection, Task<string>> run)
        {
            try
            {
                string settings = key.SessionToken is null ? "" : $"Options='-c session_token={key.SessionToken}'";
                await using NpgsqlConnection connection = await node.ConnectAsync(key.AccessKey, key.Secret, settings);
                return (200, await run(connection));
            }
            catch (PostgresException refusal) when (refusal.SqlState == PostgresErrorCodes.InsufficientPrivilege)
            {
                return (403, refusal.MessageText);
            }
        }
    }

    private async Task CheckObjectsAsync(Func<string, Task<(int Status, string Text)>> query)
    {
        foreach ((string sql, int expected) in _objects)
        {
            (int status, string text) = await query(sql);
            Assert.True(status == expected, $"{sql}: {status} {text}");
        }
    }

    private static string FindNames(string listing) =>
        string.Join(' ', TablesWithUsers.Names.Where(name => listing.Contains(name.Split('.')[1], StringComparison.Ordinal)));

    private static async Task<string> FindAllowedAsync(Func<string, Task<(int Status, string Text)>> attempt)
    {
        List<string> allowed = [];
        foreach (string name in TablesWithUsers.Names)
        {
            (int status, string text) = await attempt(name);
            Assert.True(status is 200 or 403, $"{name}: {status} {text}");
            allowed.AddRange(status == 200 ? [name] : []);
        }

        return string.Join(' ', allowed);
    }

    private static async Task<(int Status, string Text)> ReadAsync(Task<HttpResponseMessage> request)
    {
        using HttpResponseMessage response = await request;
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private static async Task<(int Status, string Text)> ReadAsync<T>(AsyncUnaryCall<T> call)
    {
        try
        {
            return (200, $"{await call}");
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.PermissionDenied)
        {
            return (403, failure.Message);
        }
    }

    private async Task<KeyProof> CreateAsync(TablesWithUsers tables, string kind)
    {
        string owner =
            $"{tables.Statement("Allow", "*", "sales/*")},{tables.Statement("Deny", "PutTableData", "sales/leads")}";
        using TestUser user = kind switch
        {
            "root" or "role" => TestUser.Root(server),
            "readwrite" => await TestUser.AddAsync(server, "readwrite"),
            "another account" => (await TestTenant.AddAsync(server)).Root,
            "reader of all tables" => await TestUser.AddWithAsync(server, """{"Effect":"Allow","Action":"admin:ReadTables"}"""),
            "reader of one table" => await TestUser.AddWithAsync(server, tables.Statement("Allow", "GetTableData", "sales/orders")),
            "reader of the bucket" => await TestUser.AddWithAsync(
                server, $$"""{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{tables.Node.Bucket}}/*"}"""),
            _ => await TestUser.AddWithAsync(server, owner),
        };
        if (kind == "role")
        {
            JsonElement trust = TestPolicies.Of(TestPolicies.TrustsEverybody);
            await user.Admin.PutRoleAsync(
                new() { Name = kind, Trust = trust, Policy = TestPolicies.Of(owner) }, default);
            var assumed = await StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey, role: kind);
            return new(assumed.AccessKeyId, assumed.SecretAccessKey, assumed.SessionToken);
        }

        if (kind != "temporary credentials")
        {
            return new(user.AccessKey, user.SecretKey);
        }

        string limit = $$"""{"Statement":[{{tables.Statement("Allow", "*", "*/leads")}},{{tables.Statement("Allow", "*", "hr/*")}}]}""";
        var session = await StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey, limit);
        return new(session.AccessKeyId, session.SecretAccessKey, session.SessionToken);
    }
}
