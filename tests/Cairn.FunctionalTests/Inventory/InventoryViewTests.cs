using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Inventory;

public sealed class InventoryViewTests(InventoryNode node) : IClassFixture<InventoryNode>
{
    private const string ReadsTables = """{"Effect":"Allow","Action":"admin:ReadTables"}""";
    private const string Views = "GET /iceberg/v1/namespaces/default/views";

    [Fact]
    public async Task A_view_is_shown_only_to_users_who_may_read_its_inventories_and_objects()
    {
        string bucket = await node.Server.NewBucketAsync();
        await node.Server.Raw.PutAsync($"/{bucket}/a.csv", "key\nx\n");
        await node.EnableAsync(bucket);
        await node.QueryAsync($"CREATE VIEW listed AS SELECT key FROM BUCKET_INVENTORY('{bucket}')");
        await node.QueryAsync($"CREATE VIEW changed AS SELECT key FROM bucket_journal('{bucket}')");
        await node.QueryAsync("CREATE VIEW above AS FROM listed");
        await node.QueryAsync("CREATE VIEW plain AS SELECT 'bucket_inventory' AS key");

        // The view above this one was created before it read any object.
        await node.QueryAsync("CREATE VIEW stored AS SELECT 'x' AS key");
        await node.QueryAsync("CREATE VIEW above_stored AS FROM stored");
        await node.QueryAsync($"CREATE OR REPLACE VIEW stored AS FROM 's3://{bucket}/a.csv'");
        using TestUser outsider = await TestUser.AddWithAsync(node.Server, ReadsTables);
        using TestUser lister = await TestUser.AddWithAsync(
            node.Server,
            $$"""{{ReadsTables}},{"Effect":"Allow","Action":"s3:ListBucket","Resource":"arn:aws:s3:::{{bucket}}"}""");

        foreach (TestUser user in new[] { outsider, lister })
        {
            string shown = user == lister ? "above; changed; listed; plain" : "plain";
            (string, string) key = ("X-API-Key", $"{user.AccessKey}:{user.SecretKey}");
            Assert.Equal(
                shown, await node.QueryAsync("SELECT table_name FROM information_schema.views ORDER BY 1", user));
            Assert.Equal(
                shown, await node.QueryAsync("SELECT table_name FROM information_schema.columns ORDER BY 1", user));
            var identifiers = (await node.Tables.ExpectAsync(200, Views, null, key))["identifiers"]!.AsArray();
            Assert.Equal(shown, string.Join("; ", identifiers.Select(view => view!["name"])));
            await node.Tables.ExpectAsync(user == lister ? 200 : 403, $"{Views}/listed", null, key);
        }

        await node.Tables.ExpectAsync(403, $"{Views}/listed");
    }
}
