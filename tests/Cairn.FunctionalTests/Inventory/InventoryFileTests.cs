using System.Text;
using System.Text.Json.Nodes;
using Cairn.Cli.Backup.Buckets;
using Cairn.Cli.Mirror;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Primitives.Inventory;
using Cairn.Primitives.Memory;
using Cairn.Tables;
using Cairn.Tables.Iceberg;
using Xunit;

namespace Cairn.FunctionalTests.Inventory;

/// <summary>Access to the tables bucket does not reveal what other buckets contain.</summary>
[Trait("suite", "slow")]
public sealed class InventoryFileTests(InventoryNode node) : IClassFixture<InventoryNode>
{
    private const string Tables = "cairn-tables";

    [Fact]
    public async Task The_files_of_an_inventory_need_permission_to_read_its_whole_bucket()
    {
        string bucket = await node.Server.NewBucketAsync();
        await node.Server.Raw.PutAsync($"/{bucket}/private/a", "text");
        await node.EnableAsync(bucket);
        string[] files = await ListAsync(InventoryModel.FilePrefix);
        string root = files.Single(file => file.EndsWith("/root", StringComparison.Ordinal));
        string both = $"{Allow(Tables)},{Allow(bucket)}";
        using TestUser engine = await TestUser.AddWithAsync(node.Server, Allow(Tables));
        using TestUser backup = await TestUser.AddWithAsync(node.Server, both);

        Assert.Equal(200, (await node.Server.Raw.GetAsync(root)).Status);
        Assert.Equal(200, (await backup.GetAsync(root)).Status);
        foreach (string file in files)
        {
            Assert.Equal(403, (await engine.GetAsync(file)).Status);
        }

        Assert.Equal(403, (await engine.GetAsync(root, "versionId=null")).Status);
        Assert.Equal(403, (await engine.PutAsync($"/{Tables}/copy", "", ("x-amz-copy-source", root))).Status);
        Assert.Equal(403, (await node.SendAsync(new { sql = $"FROM read_json('s3:/{root}')" }, engine)).Status);
        foreach (string action in new[] { "ListBucketVersions", "GetObject", "GetObjectVersionTagging" })
        {
            string resource = action == "ListBucketVersions" ? bucket : $"{bucket}/private/*";
            using TestUser partial = await TestUser.AddWithAsync(node.Server, $"{both},{Deny(action, resource)}");
            Assert.Equal(403, (await partial.GetAsync(root)).Status);
        }

        // A root that names the files of another inventory is not followed.
        string text = (await node.Server.Raw.GetAsync(root)).Text;
        string foreign = text.Replace("inventories/", "inventories/0", StringComparison.Ordinal);
        Assert.Equal(200, (await engine.PutAsync(root, foreign)).Status);
        (_, string refusal) = await node.SendAsync(new { sql = $"FROM bucket_inventory('{bucket}')" });
        Assert.Contains("foreign files", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_view_does_not_store_the_keys_that_its_glob_matches()
    {
        const string Views = "SELECT table_name FROM information_schema.views";
        string bucket = await node.Server.NewBucketAsync();
        await node.Server.Raw.PutAsync($"/{bucket}/dismissals.csv", "n\n1\n");
        await node.QueryAsync($"CREATE VIEW matched AS FROM 's3://{bucket}/*.csv'");
        await node.QueryAsync("CREATE VIEW above AS FROM matched");

        RawResponse[] files =
            await Task.WhenAll((await ListAsync("")).Select(file => node.Server.Raw.GetAsync(file)));

        Assert.Contains(files, file => file.Text.Contains("*.csv", StringComparison.Ordinal));
        Assert.DoesNotContain(files, file => file.Text.Contains("dismissals", StringComparison.Ordinal));
        foreach ((string denied, string shown) in new[] { ("dismissals.csv", ""), ("other.txt", "above; matched") })
        {
            string statements = $"{Allow(bucket)},{Deny("GetObject", $"{bucket}/{denied}")}";
            using TestUser user = await TestUser.AddWithAsync(
                node.Server, $$"""{"Effect":"Allow","Action":"admin:ReadTables"},{{statements}}""");
            Assert.Equal(shown, await node.QueryAsync($"{Views} ORDER BY 1", user));
        }
    }

    [Fact]
    public async Task A_backup_and_a_mirror_skip_closed_files_with_a_warning()
    {
        const string Folder = InventoryModel.FilePrefix + "gone/";
        string copy = await node.Server.NewBucketAsync();
        await node.Tables.Host.Store.PutAsync(Folder + "file", "rows"u8.ToArray(), default, default);
        using TestUser user = await TestUser.AddWithAsync(node.Server, Allow(Tables));
        using S3Client client =
            new(new() { Endpoint = node.Server.Address, AccessKey = user.AccessKey, SecretKey = user.SecretKey });
        List<string> warnings = [];
        RemoteBucket saved = new(client, user.Admin, Tables, warnings.Add);
        RemoteBucket ofRoot = new(node.Client, user.Admin, Tables, warnings.Add);
        using BucketMirror mirror =
            new(new(client, Tables, Folder), new(node.Client, copy, ""), new(), TextWriter.Null);

        Assert.Empty(await mirror.CompareAsync(default));
        Assert.Empty(await mirror.ApplyAsync([Folder + "file"], areLogged: true, default));
        Assert.Empty(await saved.ListAsync(Folder, isFewWanted: true, default).ToArrayAsync());
        Assert.Single(await ofRoot.ListAsync(Folder, isFewWanted: true, default).ToArrayAsync());
        Assert.Contains("inventories", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_table_with_a_forged_location_does_not_reach_an_inventory()
    {
        await node.QueryAsync("CREATE TABLE forged AS SELECT 1 AS n");
        string file = (await ListAsync("tables/")).First(key => key.EndsWith(".json", StringComparison.Ordinal));
        JsonNode metadata = JsonNode.Parse((await node.Server.Raw.GetAsync(file)).Text)!;
        metadata["location"] = $"s3://{Tables}/_cairn";
        TableMetadata table = new(Encoding.UTF8.GetBytes(metadata.ToJsonString()));
        Snapshot snapshot = new(1, 0, null, $"s3://{Tables}/{InventoryModel.FilePrefix}1-a/file", "append", 0);
        SnapshotReader reader = new(node.Tables.Host.Store, MemoryBudget.CreateAmple(TimeProvider.System));

        TableException refusal =
            await Assert.ThrowsAsync<TableException>(() => reader.ReadAsync(table, snapshot, default));

        Assert.Contains("outside the table's location", refusal.Message, StringComparison.Ordinal);
    }

    private static string Allow(string bucket) =>
        $$"""{"Effect":"Allow","Action":"s3:*","Resource":["arn:aws:s3:::{{bucket}}","arn:aws:s3:::{{bucket}}/*"]}""";

    private static string Deny(string action, string resource) =>
        $$"""{"Effect":"Deny","Action":"s3:{{action}}","Resource":"arn:aws:s3:::{{resource}}"}""";

    private async Task<string[]> ListAsync(string prefix)
    {
        S3ObjectPage page = await node.Client.ListObjectsAsync(Tables, new S3ListQuery { Prefix = prefix }, default);
        return [.. page.Objects.Select(item => $"/{Tables}/{item.Key}")];
    }
}
