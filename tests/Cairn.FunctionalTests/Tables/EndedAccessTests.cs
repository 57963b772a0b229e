using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Inventory;
using Cairn.FunctionalTests.Postgres;
using Cairn.Http.Tables;
using Cairn.Security.Identities;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Rpc.Contract;
using Grpc.Core;
using Xunit;
using static Cairn.FunctionalTests.Postgres.WireClient;

namespace Cairn.FunctionalTests.Tables;

/// <summary>Tokens, connections, cursors and streams end with their source, and stay ended.</summary>
[Trait("suite", "slow")]
public sealed class EndedAccessTests(S3Server server)
{
    private const string Listing = "GET /v1/tables";
    private const string Paged = "{'sql': 'FROM range(9)', 'limit': 1, 'max_age_seconds': 600}";
    private const string AllTables = """{"Effect":"Allow","Action":"s3tables:*","Resource":"*"}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Enabling_a_user_revives_no_transaction_copy_load_or_cursor()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using TestUser root = TestUser.Root(server), user = await TestUser.AddWithAsync(server, AllTables);
        (string, string Value) key = Key($"{user.AccessKey}:{user.SecretKey}");
        using WireClient writer = await SignInAsync(node, user.AccessKey, user.SecretKey);
        using WireClient reader = await SignInAsync(node, user.AccessKey, user.SecretKey);
        using WireClient copier = await SignInAsync(node, user.AccessKey, user.SecretKey);
        await node.Tables.QueryAsync("CREATE TABLE t (n INTEGER)");
        Assert.EndsWith("C ZT", await writer.CallAsync(Query("BEGIN; INSERT INTO t (n) VALUES (1)")));
        Assert.Equal("C ZI", await reader.CallAsync(Query("DECLARE c CURSOR WITH HOLD FOR SELECT 1")));
        await copier.SendAsync(Query("COPY t (n) FROM STDIN"), Message("d", "2\n"u8.ToArray()));
        Assert.Equal('G', (await copier.ReadAsync()).Type);
        string cursor = await OpenCursorAsync(node.Tables, key);
        using TcpClient loader = new();
        await loader.ConnectAsync(IPAddress.Loopback, node.Tables.Http.BaseAddress!.Port);
        using StreamReader responses = new(loader.GetStream());
        await loader.Client.SendAsync(Encoding.UTF8.GetBytes("POST /v1/tables/t/load HTTP/1.1\r\nHost: a\r\n"
            + $"X-API-Key: {key.Value}\r\nContent-Length: 4\r\nExpect: 100-continue\r\n\r\n"));
        Assert.Equal("HTTP/1.1 100 Continue", await responses.ReadLineAsync() + await responses.ReadLineAsync());

        await root.Admin.DisableUserAsync(user.Name, default);
        await root.Admin.EnableUserAsync(user.Name, default);

        Assert.Equal("28P01 closed", await writer.CallAsync(Query("COMMIT")));
        Assert.Equal("T 28P01 closed", await reader.CallAsync(Query("FETCH c")));
        Assert.Equal("28P01 closed", await copier.CallAsync(Message("c")));
        await loader.Client.SendAsync("n\n3\n"u8.ToArray());
        Assert.Equal("HTTP/1.1 401 Unauthorized", await responses.ReadLineAsync());
        await node.Tables.ExpectAsync(403, "POST /v1/query", cursor, key);
        await OpenCursorAsync(node.Tables, key);
        Assert.Equal("[]", await node.Tables.QueryAsync("FROM t"));
    }

    [Fact]
    public async Task A_result_stops_on_every_port_when_its_table_is_denied()
    {
        // The result is much larger than the buffers between the server and a client that does not read.
        const string Sql = "SELECT repeat(s, 100000) AS s FROM t";
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        using TestUser root = TestUser.Root(server);
        string policy = TestUser.NewName("policy");
        await GrantAsync("t");
        using TestUser user = await TestUser.AddAsync(server, policy);
        string key = $"{user.AccessKey}:{user.SecretKey}";
        await node.Tables.QueryAsync("CREATE TABLE t AS SELECT `x` AS s FROM range(500)");
        using WireClient copier = await SignInAsync(node, user.AccessKey, user.SecretKey);
        await copier.SendAsync(Query($"COPY ({Sql}) TO STDOUT"));
        Assert.Equal('H', (await copier.ReadAsync()).Type);
        using var stream = new MinIODBService.MinIODBServiceClient(node.Tables.Channel)
            .StreamQuery(new() { Sql = Sql }, [new("x-api-key", key)]);
        Assert.True(await stream.ResponseStream.MoveNext());
        using HttpRequestMessage request = new(HttpMethod.Post, "/v1/query?format=csv");
        request.Content = new StringContent($$"""{"sql": "{{Sql}}"}""");
        request.Headers.Add("X-API-Key", key);
        using var export = await node.Tables.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        export.EnsureSuccessStatusCode();

        await GrantAsync("other");

        Assert.EndsWith("42501 ZI", await copier.CallAsync());
        RpcException refusal =
            await Assert.ThrowsAsync<RpcException>(async () => await stream.ResponseStream.ReadAllAsync().CountAsync());
        Assert.Equal(StatusCode.PermissionDenied, refusal.StatusCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => export.Content.CopyToAsync(Stream.Null));

        Task GrantAsync(string table)
        {
            string statement = AllTables.Replace("\"*\"", $"\"arn:aws:s3tables:::bucket/*/table/default/{table}\"");
            return root.Admin.PutPolicyAsync(
                policy, Encoding.UTF8.GetBytes($"{{\"Statement\":[{statement}]}}"), default);
        }
    }

    [Fact]
    public async Task The_derived_key_follows_root_and_its_tokens_stay_ended()
    {
        await using S3Server own = new();
        await own.InitializeAsync();
        CredentialDirectory? root = null;
        await using TestTables node = await TestTables.StartAsync(
            own, [], change: parts => parts with { RootPassword = () => root?.Root.SecretKey ?? S3Server.SecretKey });
        await own.StartAsync(new(), change: parts =>
        {
            root = parts.Credentials;
            return parts with { Tables = node.Host.Routes };
        });
        IdentityStore identities = root!.Identities!;
        await identities.RenewStoreKeyAsync(default);
        string derived = new NodeSecret(S3Server.SecretKey).ApiKey;
        Action<bool>[] switches =
        [
            isOn => identities.Configure(settings => settings with { IsRootAllowed = isOn }),
            isOn => root.ChangeRootPassword(isOn ? S3Server.SecretKey : "another password"),
        ];
        foreach (Action<bool> turn in switches)
        {
            JsonNode tokens = await GetTokensAsync(node, derived);
            foreach (bool isOn in new[] { false, true })
            {
                turn(isOn);
                await identities.RenewStoreKeyAsync(default);

                await node.ExpectAsync(isOn ? 200 : 401, Listing, null, Key(derived));
                await node.ExpectAsync(isOn ? 200 : 401, "POST /v1/auth/token", $"{{'api_key': '{derived}'}}");
                await AssertEndedAsync(node, tokens);
            }
        }
    }

    [Fact]
    public async Task The_callers_of_a_separate_node_end_with_its_store_key()
    {
        using TestUser root = TestUser.Root(server), user = await TestUser.AddAsync(server, "readwrite");
        await using TestTables node = await TestTables.StartAsync(server,
        [
            ("CAIRN_TABLES_STORE", server.Address.Authority), ("CAIRN_TABLES_STORE_ACCESS_KEY", user.AccessKey),
            ("CAIRN_TABLES_STORE_SECRET_KEY", user.SecretKey),
        ]);
        string derived = new NodeSecret(user.SecretKey).ApiKey;
        JsonNode tokens = await GetTokensAsync(node, derived);

        await root.Admin.DisableUserAsync(user.Name, default);
        await root.Admin.EnableUserAsync(user.Name, default);

        await WaitForRefusalAsync((string)tokens["access_token"]!);
        await AssertEndedAsync(node, tokens);
        await GetTokensAsync(node, derived);
        await root.Admin.DisableUserAsync(user.Name, default);
        await WaitForRefusalAsync(derived);

        Task WaitForRefusalAsync(string key) => InventoryNode.WaitAsync(async () =>
        {
            using HttpResponseMessage response = await node.SendAsync(Listing, null, Key(key));
            return response.StatusCode == HttpStatusCode.Unauthorized;
        });
    }

    [Fact]
    public async Task Configuring_a_removed_key_of_a_separate_node_again_revives_no_token()
    {
        string bucket = await server.NewBucketAsync();
        JsonNode removed, kept;
        await using (TestTables first = await StartAsync(TestTables.Keys))
        {
            removed = await GetTokensAsync(first, TestTables.ReadKey);
            kept = await GetTokensAsync(first, TestTables.AdminKey);
        }

        await (await StartAsync(TestTables.Keys[..1])).DisposeAsync();
        await using TestTables node = await StartAsync(TestTables.Keys);

        await AssertEndedAsync(node, removed);
        JsonNode renewed = await GetTokensAsync(node, TestTables.ReadKey);
        await using TestTables other = await StartAsync(TestTables.Keys);
        await AssertEndedAsync(other, removed);
        await other.ExpectAsync(200, Listing, null, Key((string)kept["access_token"]!));
        await other.ExpectAsync(200, Listing, null, Key((string)renewed["access_token"]!));

        Task<TestTables> StartAsync((string, string)[] keys) =>
            TestTables.StartAsync(server, [.. TestTables.OverS3(server.Address), .. keys], bucket);
    }

    [Fact]
    public async Task A_key_that_was_configured_again_under_a_wrong_clock_gets_valid_tokens()
    {
        string bucket = await server.NewBucketAsync();
        JsonNode removed;
        await using (TestTables first = await StartAsync())
        {
            removed = await GetTokensAsync(first, TestTables.ReadKey);
        }

        // The record is changed to what a clock that is a year ahead would have written.
        using S3Client client = new(server.OwnApi);
        S3ObjectPage page = await client.ListObjectsAsync(bucket, new S3ListQuery { Prefix = "_cairn/auth/keys/" }, Token);
        string name = Assert.Single(page.Objects).Key;
        using S3Object stored = await client.GetObjectAsync(bucket, name, range: null, Token);
        long future = DateTimeOffset.UtcNow.AddYears(1).ToUnixTimeSeconds();
        JsonNode record = (await JsonNode.ParseAsync(stored.Content, cancellationToken: Token))!;
        byte[] changed = JsonSerializer.SerializeToUtf8Bytes(record.AsObject().ToDictionary(entry => entry.Key, _ => future));
        await client.PutObjectAsync(bucket, name, changed, Token);

        await using TestTables node = await StartAsync();
        await AssertEndedAsync(node, removed);
        JsonNode renewed = await GetTokensAsync(node, TestTables.ReadKey);
        await node.ExpectAsync(200, Listing, null, Key((string)renewed["access_token"]!));

        Task<TestTables> StartAsync() => TestTables.StartAsync(server, [.. TestTables.OverS3(server.Address), .. TestTables.Keys], bucket);
    }

    [Fact]
    public async Task Tokens_from_a_clock_that_was_ahead_stay_ended_when_their_date_comes()
    {
        await using S3Server own = new();
        await own.InitializeAsync();
        ShiftedTime time = new();
        IdentityStore identities = null!;
        Uri address = await own.StartAsync(new(), identityTime: time, change: parts =>
        {
            identities = parts.Credentials.Identities!;
            return parts;
        });
        await using TestTables node = await TestTables.StartAsync(own, [.. TestTables.OverS3(address), .. TestTables.Keys]);
        JsonNode before = await GetTokensAsync(node, TestTables.ReadKey);

        // Only the store's clock changes, so the node's own check of a token's date refuses nothing.
        time.Shift = TimeSpan.FromDays(30);
        JsonNode ahead = await node.CallAsync("POST /v1/auth/token", $"{{'api_key': '{TestTables.ReadKey}'}}");
        JsonNode refreshed = await node.CallAsync("POST /v1/auth/refresh", $"{{'refresh_token': '{before["refresh_token"]}'}}");
        time.Shift = TimeSpan.Zero;
        await identities.Eras.StepAsync(Token);
        time.Shift = TimeSpan.FromDays(30);

        await AssertEndedAsync(node, refreshed);
        await node.ExpectAsync(200, Listing, null, Key((string)before["access_token"]!));
        await AssertEndedAsync(node, ahead);
        await GetTokensAsync(node, TestTables.ReadKey);
    }

    [Fact]
    public async Task A_damaged_origin_is_refused_or_judged_and_other_identities_are_ignored()
    {
        string bucket = await server.NewBucketAsync();
        string present = Uri.UnescapeDataString((await AskAsync(OriginHeaders.Present)).Header(OriginHeaders.Origin)!);
        Assert.Equal("true", (await AskAsync("""{"sources":[{"name":"nobody"}]}""")).Header(OriginHeaders.Holds));
        string[] damaged =
        [
            "null", "{}", """{"sources":[null]}""", """{"sources":[{}]}""", new('[', 500),
            .. Enumerable.Range(0, present.Length).Select(index => present.Remove(index, 1)),
        ];
        foreach (string text in damaged)
        {
            Assert.True((await AskAsync(text)).Status is 200 or 400, text);
        }

        Task<RawResponse> AskAsync(string text) => server.Raw.SendAsync(
            new RawRequest("HEAD", $"/{bucket}") { Headers = [(OriginHeaders.Origin, Uri.EscapeDataString(text))] });
    }

    private static (string, string) Key(string text) => ("X-API-Key", text);

    private static async Task<JsonNode> GetTokensAsync(TestTables node, string key)
    {
        JsonNode tokens = await node.CallAsync("POST /v1/auth/token", $"{{'api_key': '{key}'}}");
        await node.ExpectAsync(200, Listing, null, Key((string)tokens["access_token"]!));
        return tokens;
    }

    private static async Task AssertEndedAsync(TestTables node, JsonNode tokens)
    {
        await node.ExpectAsync(401, Listing, null, Key((string)tokens["access_token"]!));
        await node.ExpectAsync(401, "POST /v1/auth/refresh", $"{{'refresh_token': '{tokens["refresh_token"]}'}}");
    }

    /// <summary>Returns the request for the second page of a query that may be cached, after trying it.</summary>
    private static async Task<string> OpenCursorAsync(TestTables node, (string, string) key)
    {
        JsonNode first = await node.ExpectAsync(200, "POST /v1/query", Paged, key);
        string request = $"{{'cursor': '{first["next_cursor"]}'}}";
        await node.ExpectAsync(200, "POST /v1/query", request, key);
        return request;
    }

    private sealed class ShiftedTime : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
