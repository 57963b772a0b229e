using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Sharing;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>Vended credentials follow their table's name, and can be renewed.</summary>
public sealed class VendedCredentialTests(S3Server server)
{
    private const string Renewal = "client.refresh-credentials-endpoint";
    private const string Schema =
        "{'type': 'struct', 'fields': [{'id': 1, 'name': 'a', 'type': 'long', 'required': false}]}";

    [Fact]
    public async Task They_work_only_while_the_user_may_use_the_present_name_of_the_table()
    {
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(
            server,
            $"{tables.Statement("Allow", "*", "sales/*")},{tables.Statement("Allow", "GetTableData", "archive/*")}");
        JsonNode config = (await CallAsync(tables, user, "GET /iceberg/v1/namespaces/sales/tables/orders"))["config"]!;
        string file = await tables.FindFileAsync("sales.orders");
        string[] path = file.Split('/', 3);
        RawRequest list = new("GET", "/" + path[1]) { Query = $"prefix=tables%2F{file.Split('/')[3]}%2F" };
        string keys = $"<Delete><Object><Key>{path[2]}.parquet</Key></Object></Delete>";
        string digest = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(keys)));
        RawRequest deleteMany = new RawRequest("POST", "/" + path[1]) { Query = "delete" }.WithText(keys);
        deleteMany = deleteMany with { Headers = [.. deleteMany.Headers, ("x-amz-checksum-sha256", digest)] };

        UploadFormBuilder form = new(path[1])
        {
            AccessKey = $"{config["s3.access-key-id"]}",
            SecretKey = $"{config["s3.secret-access-key"]}",
        };
        form.With("key", path[2] + ".parquet").With("x-amz-security-token", $"{config["s3.session-token"]}").SignV4();

        foreach ((string sql, int status) in new[]
        {
            ("ALTER TABLE sales.orders RENAME TO sold", 200),
            ("ALTER TABLE sales.sold SET SCHEMA hr", 403),
            ("CREATE TABLE sales.orders (n int)", 403),
            ("ALTER TABLE hr.sold SET SCHEMA archive", 403),
            ("ALTER TABLE archive.sold SET SCHEMA sales", 200),
            ("ALTER TABLE sales.sold SET SCHEMA hr", 403),
            ("DROP TABLE hr.sold", 403),
        })
        {
            await tables.Node.QueryAsync(sql);
            foreach (RawRequest request in new[] { new("GET", file), list, new("PUT", file + ".parquet") })
            {
                Assert.Equal((sql, request, status), (sql, request, (await SendAsync(tables, config, request)).Status));
            }

            Assert.Equal(status == 200, (await SendAsync(tables, config, deleteMany)).Text.Contains("<Deleted>"));
            using HttpResponseMessage posted =
                await tables.Node.Http.PostAsync(new Uri(tables.S3, path[1]), form.Build());
            Assert.Equal(status == 200 ? 204 : 403, (int)posted.StatusCode);
        }
    }

    [Fact]
    public async Task They_open_the_location_of_a_table_that_is_not_committed_yet()
    {
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(server, tables.Statement("Allow", "*", "sales/*"));
        JsonNode staged = await CallAsync(
            tables,
            user,
            "POST /iceberg/v1/namespaces/sales/tables",
            $"{{'name': 'new', 'stage-create': true, 'schema': {Schema}}}");
        RawRequest put = new("PUT", $"{staged["metadata"]!["location"]}/data/a.parquet"["s3:/".Length..]);
        Assert.Equal(200, (await SendAsync(tables, staged["config"]!, put)).Status);
        Assert.Null(staged["config"]![Renewal]);
    }

    [Fact]
    public async Task The_settings_of_a_table_name_a_route_that_renews_them()
    {
        const string Tables = "/iceberg/v1/namespaces/sales%1Feu/tables";
        await using TablesWithUsers tables = await TablesWithUsers.StartAsync(server);
        using TestUser user = await TestUser.AddWithAsync(server, tables.Statement("Allow", "*", "sales.eu/*"));
        await tables.Node.CallAsync("POST /iceberg/v1/namespaces", "{'namespace': ['sales', 'eu']}");
        JsonNode created = await CallAsync(tables, user, $"POST {Tables}", $"{{'name': 'orders', 'schema': {Schema}}}");
        RawRequest read = new("GET", await tables.FindFileAsync("sales%1Feu.orders"));
        foreach (JsonNode table in new[] { created, await CallAsync(tables, user, $"GET {Tables}/orders") })
        {
            JsonNode renewed = await tables.Node.ExpectAsync(
                200, $"GET /iceberg/{table["config"]![Renewal]}", null, KeyOf(user));
            JsonNode config = Assert.Single(renewed["storage-credentials"]!.AsArray())!["config"]!;
            Assert.NotNull(config["s3.session-token-expires-at-ms"]);
            Assert.Equal(200, (await SendAsync(tables, config, read)).Status);
        }
    }

    private static Task<JsonNode> CallAsync(TablesWithUsers tables, TestUser user, string line, string? body = null) =>
        tables.Node.ExpectAsync(200, line, body, KeyOf(user), ("X-Iceberg-Access-Delegation", "vended-credentials"));

    private static (string, string) KeyOf(TestUser user) => ("X-API-Key", $"{user.AccessKey}:{user.SecretKey}");

    private static Task<RawResponse> SendAsync(TablesWithUsers tables, JsonNode config, RawRequest request) =>
        tables.SendToS3Async(
            request,
            $"{config["s3.access-key-id"]}",
            $"{config["s3.secret-access-key"]}",
            $"{config["s3.session-token"]}");
}
