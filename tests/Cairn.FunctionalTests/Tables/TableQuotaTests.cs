using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

public sealed class TableQuotaTests(S3Server server)
{
    [Fact]
    public async Task A_full_bucket_refuses_only_new_rows_and_tables()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        using TestUser root = TestUser.Root(server);
        await node.QueryAsync("CREATE TABLE junk AS SELECT md5(range::VARCHAR) AS h FROM range(50000)");
        await node.QueryAsync("CREATE TABLE unused (n INT)");
        await node.QueryAsync("CREATE TABLE small AS SELECT 1 AS n");
        await node.CallAsync("POST /v1/data", "{'table': 'small', 'id': 'logged', 'payload': {'n': 2}}");
        await root.Admin.SetQuotaAsync(node.Bucket, 500_000, default);
        await Waiting.UntilAsync(async () => await TryWriteAsync() is null ? "The quota does not apply yet." : null);

        foreach (string sql in (string[])["INSERT INTO small (n) VALUES (3)", "UPDATE small SET n = 3", "CREATE TABLE more (n INT)"])
        {
            Assert.Contains("cascade", (string)(await node.ExpectAsync(503, "POST /v1/query", $"{{'sql': '{sql}'}}"))["error"]!);
        }

        JsonNode page = await node.CallAsync("POST /v1/query", "{'sql': 'FROM junk LIMIT 500', 'limit': 100}");
        await node.CallAsync("POST /v1/query", $"{{'sql': 'FROM junk LIMIT 500', 'cursor': '{page["next_cursor"]}'}}");
        await node.QueryAsync("DELETE FROM small WHERE n <> 2");
        await node.CallAsync("POST /v1/tables/small/compact");
        Assert.Equal("[{'n':2}]", await node.QueryAsync("SELECT n FROM small"));
        await node.QueryAsync("DROP TABLE unused");
        await node.CallAsync("DELETE /v1/tables/junk?cascade=true");
        await Waiting.UntilAsync(TryWriteAsync);

        async Task<string?> TryWriteAsync()
        {
            using HttpResponseMessage response = await node.SendAsync(
                "POST /v1/data", "{'table': 'small', 'payload': {'n': 0}}", ("X-API-Key", TestTables.AdminKey));
            return response.IsSuccessStatusCode ? null : await response.Content.ReadAsStringAsync();
        }
    }
}
