using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Sessions;
using Cairn.Http.Hosting;
using Cairn.Primitives.SigV4;
using Cairn.TablesApi.Hosting;
using Cairn.TablesApi.Rpc.Contract;
using Cairn.Telemetry.Audit;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>How users of the store sign in to the tables, what stays hidden from them, and the S3 credentials that they get.</summary>
public sealed class TableUserTests(S3Server server)
{
    private static readonly (string, string) Delegation = ("X-Iceberg-Access-Delegation", "remote-signing, vended-credentials");

    [Fact]
    public async Task Only_a_valid_secret_or_signature_signs_in()
    {
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        using TestUser root = TestUser.Root(server), user = await TestUser.AddWithAsync(server, tables.Statement("Allow", "*", "*"));
        var session = await StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey);
        await tables.Node.ExpectAsync(200, "GET /v1/tables", null, Basic(user));
        await tables.Node.ExpectAsync(401, "GET /v1/tables", null, Basic(user), ("X-Amz-Security-Token", session.SessionToken));
        foreach (string wrong in new[]
        {
            $"Bearer {user.AccessKey}:wrong", $"Bearer {user.AccessKey}:", "Bearer :", "Basic !", "AWS4-HMAC-SHA256 x",
            $"Bearer {session.AccessKeyId}:{session.SecretAccessKey}", "Bearer nobody:no such secret key exists in this directory",
        })
        {
            await tables.Node.ExpectAsync(401, "GET /v1/tables", null, ("Authorization", wrong));
        }

        RawS3 raw = new(tables.Node.Http.BaseAddress!, new SigV4Signer(user.AccessKey, user.SecretKey, "us-east-1", "s3tables"));
        RawRequest write = new RawRequest("POST", "/v1/data").WithText(TablesWithUsers.Row("t"));
        Assert.Equal(200, (await raw.SendAsync(write)).Status);
        Assert.Equal(400, (await raw.SendAsync(write with { PayloadHash = new string('0', 64) })).Status);
        Assert.Contains("UNSIGNED-PAYLOAD", (await raw.SendAsync(write with { Path = "/v1/tables/t/load" })).Text);
        Assert.Equal(401, (await raw.SendAsync(write with { Signer = user.Signer })).Status);

        MinIODBService.MinIODBServiceClient client = new(tables.Node.Channel);
        using var stream = client.StreamWrite([new("authorization", Basic(user).Value)]);
        StreamWriteRequest rows = new() { Table = "streamed", Records = { new DataRecord { Payload = new() } } };
        await stream.RequestStream.WriteAsync(rows);
        while ((int)(await tables.Node.CallAsync("GET /v1/tables?pattern=streamed"))["total"]! == 0)
        {
            Assert.False(stream.ResponseAsync.IsCompleted);
        }

        await root.Admin.DisableUserAsync(user.Name, default);
        await tables.Node.ExpectAsync(401, "GET /v1/tables", null, Basic(user));
        await stream.RequestStream.WriteAsync(rows);
        await stream.RequestStream.CompleteAsync();
        Assert.Equal(StatusCode.Unauthenticated, (await Assert.ThrowsAsync<RpcException>(() => stream.ResponseAsync)).StatusCode);
    }

    [Fact]
    public async Task A_hidden_table_is_refused_exactly_like_a_missing_one()
    {
        const string Catalog = "/iceberg/v1/namespaces";
        const string Hidden = "{'namespace': ['%'], 'name': 'salaries'}", Own = "{'namespace': ['sales'], 'name': 'orders'}";
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(server, tables.Statement("Allow", "*", "sales/*"));
        foreach (string request in new[]
        {
            "GET /v1/tables/%.salaries|", "DELETE /v1/tables/%.SALARIES?if_exists|", "POST /v1/tables|{'table_name': '%.salaries'}",
            "POST /v1/tables/%.salaries/schema|", "PUT /v1/tables/%.salaries/config|", "POST /v1/tables/%.salaries/load|a\n1",
            "POST /v1/tables/%.salaries/fold|", "POST /v1/tables/%.salaries/compact|", "PUT /v1/data/%.salaries/a|{'payload': {}}",
            "POST /v1/data/batch|{'table': '%.salaries', 'records': [{'payload': {}}]}", "POST /v1/metadata/backup|",
            "POST /v1/metadata/restore|{'from_latest': true}", "POST /v1/query|{'sql': 'FROM %.salaries', 'dry_run': true}",
            $"GET {Catalog}/%|", $"GET {Catalog}?parent=%|", $"GET {Catalog}/%/tables|", $"DELETE {Catalog}/%|",
            $"POST {Catalog}|{Hidden}", $"POST {Catalog}/%/properties|{{}}", $"POST {Catalog}/%/tables|{Hidden}",
            $"DELETE {Catalog}/%/tables/salaries|", $"POST {Catalog}/%/tables/salaries|{{'requirements': [{{'type': 'assert-create'}}]}}",
            $"POST /iceberg/v1/tables/rename|{{'source': {Hidden}, 'destination': {Own}}}",
            $"POST /iceberg/v1/tables/rename|{{'source': {Own}, 'destination': {Hidden}}}",
        })
        {
            Assert.Equal(await RefuseAsync(request, "hr"), await RefuseAsync(request, "zz"));
        }

        async Task<string> RefuseAsync(string request, string space)
        {
            string[] parts = request.Replace("%", space, StringComparison.Ordinal).Split('|');
            return $"{await tables.Node.ExpectAsync(403, parts[0], parts[1], Basic(user))}".Replace(space, "%", StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Lifting_a_general_Deny_needs_access_to_the_closed_bucket_if_the_user_would_gain_it()
    {
        const string General = """{"Effect":"Allow","Action":["s3:*","admin:AttachUserOrGroupPolicy"],"Resource":"*"}""";
        const string Named = """{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::cairn-tables/*"}""";
        const string Suspension = """{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":"s3:*","Resource":"*"}]}""";
        using TestUser root = TestUser.Root(server), helpDesk = await TestUser.AddWithAsync(server, General);
        using TestUser owner = await TestUser.AddWithAsync(server, $"{General},{Named}");
        using TestUser engine = await TestUser.AddWithAsync(server, Named), ordinary = await TestUser.AddAsync(server, "readwrite");
        PolicyAttachment suspension = new() { Policy = TestUser.NewName("suspension"), User = engine.Name };
        await root.Admin.PutPolicyAsync(suspension.Policy, Encoding.UTF8.GetBytes(Suspension), default);
        await root.Admin.AttachPolicyAsync(suspension, default);
        await root.Admin.AttachPolicyAsync(suspension with { User = ordinary.Name }, default);

        await helpDesk.Admin.DetachPolicyAsync(suspension with { User = ordinary.Name }, default);
        AdminException refusal = await Assert.ThrowsAsync<AdminException>(() => helpDesk.Admin.DetachPolicyAsync(suspension, default));
        Assert.Contains("permission to s3:GetObject", refusal.Message, StringComparison.Ordinal);
        await owner.Admin.DetachPolicyAsync(suspension, default);
    }

    [Fact]
    public async Task Errors_name_no_column_to_a_user_who_may_only_write()
    {
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(server, tables.Statement("Allow", "PutTableData", "*"));
        await tables.Node.QueryAsync("CREATE TABLE t (secret_a int NOT NULL, secret_b int)");
        await tables.Node.CallAsync("POST /v1/data", "{'table': 't', 'id': 'a', 'payload': {'secret_a': 1, 'secret_b': 'text'}}");
        await tables.Node.QueryAsync("ALTER TABLE t SET (reject_misfits = true)");
        foreach ((string line, string body) in new[]
        {
            ("POST /v1/query", "{'sql': 'INSERT INTO t VALUES (NULL, 1)'}"), ("POST /v1/data", "{'table': 't', 'payload': {}}"),
            ("POST /v1/tables/t/load", "n\n1"), ("PUT /v1/data", "{'table': 't', 'id': 'a', 'payload': {}, 'partial': true}"),
        })
        {
            Assert.DoesNotContain("secret", $"{await tables.Node.ExpectAsync(400, line, body, Basic(user))}");
        }

        await tables.Node.ExpectAsync(200, "POST /v1/query", "{'sql': 'INSERT INTO t (secret_a) VALUES (1)'}", Basic(user));
    }

    [Fact]
    public async Task A_writer_neither_reads_nor_creates_tables_and_sees_no_names_in_the_metrics()
    {
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(server, tables.Statement("Allow", "PutTableData", "sales/*"));
        await tables.Node.ExpectAsync(200, "POST /v1/data", TablesWithUsers.Row("sales.orders"), Basic(user));
        await tables.Node.ExpectAsync(403, "POST /v1/data", TablesWithUsers.Row("sales.fresh"), Basic(user));
        await tables.Node.ExpectAsync(403, "POST /iceberg/v1/namespaces/sales/tables/orders", "{}", Basic(user));

        string scrape = $"GET {TablePorts.AddressOf(tables.Node.Host.Ports.Metrics)}/metrics";
        foreach ((string Name, string Value) header in new[] { ("Accept", "*/*"), Basic(user), ("X-API-Key", TestTables.ReadKey) })
        {
            bool isShown = header.Name == "X-API-Key";
            using HttpResponseMessage response = await tables.Node.SendAsync(scrape, null, header);
            string metrics = await response.Content.ReadAsStringAsync();
            Assert.Equal(isShown, metrics.Contains("salaries", StringComparison.Ordinal));
            Assert.Equal(!isShown, metrics.Contains("miniodb_write_records_total{table=\"_other\"} 4\n", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("user", 200)]
    [InlineData("session", 403)]
    [InlineData("root", 200)]
    [InlineData(TestTables.AdminKey, 200)]
    [InlineData(TestTables.WriteKey, 403)]
    [InlineData(TestTables.ReadKey, 403)]
    public async Task Vended_credentials_open_the_files_of_one_table_only(string caller, int writeStatus)
    {
        const string Load = "GET /iceberg/v1/namespaces/sales/tables/orders";
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        using TestUser root = TestUser.Root(server), user = await TestUser.AddWithAsync(server, tables.Statement("Allow", "*", "*"));
        const string NoUploads = """{"Effect":"Deny","Action":"s3:PutObject","Resource":"*"}""";
        var session = await StsRequests.AssumeRoleAsync(
            server.Address, user.AccessKey, user.SecretKey, $$"""{"Statement":[{{tables.Statement("Allow", "*", "*")}},{{NoUploads}}]}""");
        (string, string)[] headers = caller switch
        {
            "user" => [Basic(user)],
            "root" => [Basic(root)],
            "session" =>
                [("X-API-Key", $"{session.AccessKeyId}:{session.SecretAccessKey}"), ("X-Amz-Security-Token", session.SessionToken)],
            _ => [("X-API-Key", caller)],
        };
        Assert.Empty((await tables.Node.ExpectAsync(200, Load, null, headers))["config"]!.AsObject());
        JsonNode config = (await tables.Node.ExpectAsync(200, Load, null, [.. headers, Delegation]))["config"]!;
        async Task<int> StatusOfAsync(RawRequest request) => (await tables.SendToS3Async(
            request, $"{config["s3.access-key-id"]}", $"{config["s3.secret-access-key"]}", $"{config["s3.session-token"]}")).Status;

        (string own, string other) = (await tables.FindFileAsync("sales.orders"), await tables.FindFileAsync("sales.leads"));
        RawRequest list = new("GET", "/" + tables.Node.Bucket);
        Assert.Equal(200, await StatusOfAsync(new("GET", own)));
        Assert.Equal(200, await StatusOfAsync(list with { Query = $"prefix=tables%2F{own.Split('/')[3]}%2F" }));
        Assert.Equal(writeStatus, await StatusOfAsync(new("PUT", own + ".parquet")));
        foreach (RawRequest denied in new RawRequest[]
        {
            new("GET", other), new("PUT", other + ".parquet"), new("PUT", own), new("DELETE", own), list, list with { Query = "policy" },
            new("PUT", own + ".copy") { Headers = [("x-amz-copy-source", other)] }, new("GET", "/_iceberg/v1/namespaces"),
        })
        {
            Assert.Equal((denied, 403), (denied, await StatusOfAsync(denied)));
        }

        string policy = (await root.Admin.ListUsersAsync(default)).Single(each => each.Name == user.Name).Policies[0];
        foreach ((string action, string table, int status) in
            new[] { ("*", "sales/leads", 403), ("*TableData", "*", 403), ("*", "sales/orders", 200) })
        {
            await root.Admin.PutPolicyAsync(
                policy, Encoding.UTF8.GetBytes($$"""{"Statement":[{{tables.Statement("Allow", action, table)}}]}"""), default);
            Assert.Equal(caller is "user" or "session" ? status : 200, await StatusOfAsync(new("GET", own)));
        }

        await root.Admin.DisableUserAsync(user.Name, default);
        Assert.Equal(caller is "user" or "session" ? 403 : 200, await StatusOfAsync(new("GET", own)));
    }

    [Theory]
    [InlineData("", 200)]
    [InlineData("127.0.0.1", 403)]
    public async Task The_address_of_a_proxy_satisfies_no_condition_and_secrets_are_not_audited(string proxies, int status)
    {
        using TestUser user = await TestUser.AddWithAsync(
            server, """{"Effect":"Allow","Action":"admin:ReadTables","Condition":{"IpAddress":{"aws:SourceIp":"127.0.0.0/8"}}}""");
        string file = Path.GetTempFileName();
        await using (AuditLog audit = AuditLog.Open(new AuditOptions { File = file }, TimeProvider.System, NullLogger.Instance)!)
        {
            await using TestTables node = await TestTables.StartAsync(server);
            await server.StartAsync(
                new() { TrustedProxies = TrustedProxies.Parse(proxies)! },
                audit: audit,
                change: parts => parts with { Tables = node.Host.Routes });
            await node.ExpectAsync(status, "GET /v1/tables", null, Basic(user));
            await node.ExpectAsync(status, "GET /v1/tables", null, ("Authorization", $"Bearer {user.AccessKey}:{user.SecretKey}"));
            await node.Host.DrainAsync(TimeSpan.FromMinutes(1));
        }

        string records = await File.ReadAllTextAsync(file);
        File.Delete(file);
        Assert.Contains(status == 200 ? $"user {user.Name}" : "Forbidden", records);
        Assert.DoesNotContain(user.SecretKey, records);
        Assert.DoesNotContain(Basic(user).Value["Basic ".Length..], records);
    }

    [Fact]
    public async Task The_sql_command_signs_in_with_temporary_credentials()
    {
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(server, tables.Statement("Allow", "*", "sales/*"));
        var session = await StsRequests.AssumeRoleAsync(server.Address, user.AccessKey, user.SecretKey);
        using Process shell = Process.Start(new ProcessStartInfo("bash", ["-c", """
            exec 2>&1
            printf 'n\n41\n' | cairn sql import /dev/stdin --table sales.orders --time-zone Europe/Berlin
            echo 'SELECT sum(n) AS total FROM sales.orders; FROM hr.salaries' | cairn sql --format csv
            """])
        {
            RedirectStandardOutput = true,
            Environment =
            {
                ["PATH"] = $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}",
                ["TABLES_ENDPOINT"] = tables.Node.Http.BaseAddress!.ToString(),
                ["TABLES_API_KEY"] = "",
                ["AWS_ACCESS_KEY_ID"] = session.AccessKeyId,
                ["AWS_SECRET_ACCESS_KEY"] = session.SecretAccessKey,
                ["AWS_SESSION_TOKEN"] = session.SessionToken,
            },
        })!;
        Assert.Contains("total\n42\ncairn sql: You do not have permission to read", await shell.StandardOutput.ReadToEndAsync());
    }

    private static (string Name, string Value) Basic(TestUser user) =>
        ("Authorization", "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user.AccessKey}:{user.SecretKey}")));
}
