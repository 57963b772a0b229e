using System.Net;
using System.Text.Json.Nodes;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Objects.Inventory;
using Cairn.Primitives.Inventory;
using Xunit;

namespace Cairn.FunctionalTests.Inventory;

/// <summary>Inventories and journals as clients see them. InventorySoakTests kills nodes.</summary>
public sealed class InventoryTests(InventoryNode node) : IClassFixture<InventoryNode>
{
    private const string Tagging = "x-amz-tagging";

    private S3Server Server => node.Server;

    [Fact]
    public async Task Existing_objects_and_later_changes_appear_with_their_properties()
    {
        string bucket = await Server.NewBucketAsync(), inventory = $"bucket_inventory('{bucket}')", journal = $"bucket_journal('{bucket}')";
        await Server.Raw.PutAsync($"/{bucket}/old.pdf", "12345", (Tagging, "a=1&A=2"), ("x-amz-meta-by", "\"me'"), ("content-type", "x/y"));
        await Server.Client.CreateBucketMetadataConfigurationAsync(new()
        {
            BucketName = bucket,
            MetadataConfiguration = new()
            {
                JournalTableConfiguration =
                    new() { RecordExpiration = new() { Expiration = "ENABLED", Days = int.MaxValue } },
                InventoryTableConfiguration = new() { ConfigurationState = "ENABLED" },
            },
        });
        await node.WaitUntilActiveAsync(bucket);
        var status = await Server.Client.GetBucketMetadataConfigurationAsync(new() { BucketName = bucket });
        Assert.Equal(
            "ACTIVE", status.GetBucketMetadataConfigurationResult.MetadataConfigurationResult.JournalTableConfigurationResult.TableStatus);
        Assert.Equal("old.pdf - 5 827ccb0eea8a706c4c34a16891f84e7b 1 2 \"me' x/y true", await node.QueryAsync(
            "SELECT key, version_id, size, e_tag, object_tags['a'] t, object_tags['A'] u, user_metadata['by'], content_type, "
            + $"last_modified_date > now() - INTERVAL 1 HOUR FROM {inventory}"));

        await EnableVersioningAsync(bucket);
        string version = (await Server.Raw.PutAsync($"/{bucket}/new", "1")).Header("x-amz-version-id")!;
        string history = $"SELECT record_type, is_delete_marker, size FROM {journal} WHERE key = 'new' ORDER BY sequence_number";
        await InventoryNode.WaitAsync(async () => await node.QueryAsync(history) != "");
        await Server.Client.PutObjectTaggingAsync(
            new() { BucketName = bucket, Key = "new", Tagging = new() { TagSet = [new Tag { Key = "a", Value = "3" }] } });
        await Server.Client.DeleteObjectAsync(bucket, "new");
        await Server.Client.DeleteObjectAsync(bucket, "old.pdf", "null");
        await InventoryNode.WaitAsync(async () => "new true false 3; new false true -" == await node.QueryAsync(
            $"SELECT key, version_id = '{version}', is_latest, object_tags['a'] FROM {inventory} ORDER BY is_latest"));
        Assert.Equal("CREATE false 1; UPDATE_METADATA false 1; DELETE true -", await node.QueryAsync(history));

        await node.QueryAsync($"FROM {inventory} i JOIN {journal} USING (key) WHERE bucket_journal.size = i.size");
        await node.QueryAsync($"CREATE TABLE copied AS SELECT key, size FROM {inventory}");
        Assert.Equal("2", await node.QueryAsync("SELECT count(*) FROM copied"));
        foreach (string sql in new[]
        {
            $"DELETE FROM {inventory}", $"INSERT INTO {journal} VALUES (1)", "FROM bucket_inventory()", "FROM bucket_journal(NULL)",
            "FROM bucket_inventory($1)", "FROM bucket_inventory('a', 'b', 'c')", "FROM \"@bucket\".x", $"FROM {inventory} WITH ORDINALITY",
        })
        {
            Assert.Equal(400, (await node.SendAsync(new { sql })).Status);
        }
    }

    [Fact]
    public async Task A_user_learns_only_what_the_policies_allow()
    {
        string bucket = await Server.NewBucketAsync(), inventory = $"bucket_inventory('{bucket}')";
        await EnableVersioningAsync(bucket);
        foreach (string key in new[] { "1/gone", "1/open", "1/open", "1/shut", "secret" })
        {
            await Server.Raw.PutAsync($"/{bucket}/{key}", key, (Tagging, key == "1/open" ? "t=7" : "t=secret"), ("x-amz-meta-m", "8"));
        }

        await Server.Client.DeleteObjectAsync(bucket, "1/gone");
        await node.EnableAsync(bucket);
        string Allow(string action, string keys, string condition = "") =>
            $$"""{"Effect":"Allow","Action":"s3:{{action}}","Resource":"arn:aws:s3:::{{bucket}}{{keys}}"{{condition}}}""";
        const string ReadsTables = """{"Effect":"Allow","Action":"admin:ReadTables"}""";
        string lists = $"{ReadsTables}," + Allow("ListBucket", "", ""","Condition":{"StringLike":{"s3:prefix":"1/*"}}""");
        using TestUser user =
            await TestUser.AddWithAsync(Server, $"{lists},{Allow("GetObjectTagging", "/1/o*")},{Allow("GetObject", "/1/shut")}");
        using TestUser outsider = await TestUser.AddWithAsync(Server, ReadsTables), root = TestUser.Root(Server);
        using TestUser byTag = await TestUser.AddWithAsync(
            Server, $"{lists}," + Allow("GetObject*", "/*", ""","Condition":{"StringEquals":{"s3:ExistingObjectTag/t":"7"}}"""));

        string all = $"SELECT key, object_tags['t'] t, user_metadata['m'] m FROM {inventory} ORDER BY key";
        await node.QueryAsync($"CREATE VIEW shown AS {all}");
        Assert.Contains("secret", await node.QueryAsync(all));
        Assert.Equal("1/open 7 -; 1/shut - 8", await node.QueryAsync(all, user));
        Assert.Equal("1/open 7 -; 1/shut - 8", await node.QueryAsync("FROM shown ORDER BY key", user));
        Assert.Equal("1/shut", await node.QueryAsync($"SELECT key FROM bucket_inventory('{bucket}', '1/s')", user));
        Assert.Equal("1/open", await node.QueryAsync($"SELECT key FROM {inventory} WHERE key[1]::INT < object_tags['t']::INT", user));
        Assert.Equal("2", await node.QueryAsync($"SELECT count(*) FROM {inventory} WHERE key[1]::INT = 1", user));
        Assert.DoesNotContain("secret", await node.QueryAsync($"SELECT stats(key) FROM {inventory}", user));
        Assert.DoesNotContain("batch", await node.QueryAsync($"EXPLAIN {all}", user));
        Assert.Equal("2", await node.QueryAsync($"SELECT count(*) FROM {inventory}", byTag));
        Assert.Equal(403, (await node.SendAsync(new { sql = all }, byTag)).Status);
        Assert.Equal(403, (await node.SendAsync(new { sql = $"FROM bucket_journal('{bucket}')" }, user)).Status);
        foreach (string sql in new[] { all, "FROM shown", "FROM bucket_inventory('missing')" })
        {
            Assert.Equal(403, (await node.SendAsync(new { sql }, outsider)).Status);
            await node.Tables.ExpectAsync(403, "POST /v1/query", $"{{'sql': '{sql.Replace('\'', '`')}'}}");
        }

        string cursor = (string)JsonNode.Parse((await node.SendAsync(new { sql = all, limit = 1 }, user)).Text)!["next_cursor"]!;
        Assert.Equal(200, (await node.SendAsync(new { sql = all, cursor }, user)).Status);
        string deny = Allow("GetObject", "/1/s*", ""","Principal":"*" """).Replace("Allow", "Deny", StringComparison.Ordinal);
        await root.PutPolicyAsync(bucket, $$"""{"Statement":[{{deny}}]}""");
        Assert.Equal(403, (await node.SendAsync(new { sql = all, cursor }, user)).Status);
        Assert.Equal("1/open 7 -; 1/shut - -", await node.QueryAsync(all, user));
    }

    [Fact]
    public async Task Competing_feeds_record_each_change_once_and_lost_changes_leave_a_gap()
    {
        string bucket = await Server.NewBucketAsync(), journal = $"bucket_journal('{bucket}')";
        await node.EnableAsync(bucket);
        InventoryModel model = await FindModelAsync(bucket);
        InventoryCatalog catalog = Server.Store.Inventories;
        await Task.WhenAll(Enumerable.Range(0, 20).Select(number => Server.Raw.PutAsync($"/{bucket}/{number}", "x")));
        string counts = $"SELECT count(DISTINCT key), count(*) FROM {journal}";
        await InventoryNode.WaitAsync(async () =>
        {
            await Task.WhenAll(
                Enumerable.Range(0, 3).Select(_ => catalog.Tables!.CreateFeed(catalog.OpenSource(model.Id))(model, default)));
            return (await node.QueryAsync(counts)).StartsWith("20 ", StringComparison.Ordinal);
        });
        Assert.Equal("20 20", await node.QueryAsync(counts));

        // A follower that is registered again has missed changes, as it has after an overflow of the log or a restore.
        await Server.Store.Changes.EndAsync($"cairn:inventory:{model.Id}", default);
        await Server.Client.DeleteObjectAsync(bucket, "0");
        await Server.Store.Changes.FollowAsync($"cairn:inventory:{model.Id}", default);
        await node.WaitUntilActiveAsync(bucket);
        Assert.Equal("19", await node.QueryAsync($"SELECT count(*) FROM bucket_inventory('{bucket}')"));
        Assert.Equal("CREATE 20; GAP 1", await node.QueryAsync(
            $"SELECT record_type, count(*) FROM {journal} WHERE record_type <> 'DELETE' GROUP BY 1 ORDER BY 1"));
    }

    [Fact]
    public async Task A_recreated_bucket_starts_without_tables_and_the_old_files_are_deleted()
    {
        string bucket = await Server.NewBucketAsync(), sql = $"FROM bucket_journal('{bucket}')";
        await node.EnableAsync(bucket);
        string id = (await FindModelAsync(bucket)).Id;
        Assert.Equal(HttpStatusCode.Conflict, (await Assert.ThrowsAsync<S3Exception>(() => node.EnableAsync(bucket))).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await Assert.ThrowsAsync<S3Exception>(() => node.EnableAsync("cairn-tables"))).Status);
        await Assert.ThrowsAsync<S3Exception>(() => node.Client.SetJournalExpiryAsync(bucket, 6, default));
        await node.Client.SetInventoryTableAsync(bucket, isEnabled: false, default);
        Assert.Equal(404, (await node.SendAsync(new { sql = $"FROM bucket_inventory('{bucket}')" })).Status);
        Assert.Equal("", await node.QueryAsync(sql));

        await node.Client.DeleteBucketAsync(bucket, default);
        await node.Client.CreateBucketAsync(bucket, default);
        Assert.Equal(404, (await node.SendAsync(new { sql })).Status);
        Assert.Null(await node.Client.FindMetadataStatusAsync(bucket, default));
        await InventoryNode.WaitAsync(async () => !(await Server.Store.Changes.ListFollowersAsync(default)).Demand()
            .Any(follower => follower.Name.EndsWith(id, StringComparison.Ordinal)));
        Assert.Empty(await ListFilesAsync(id));
    }

    [Fact]
    public async Task The_status_names_the_cause_when_the_tables_cannot_be_read()
    {
        string bucket = await Server.NewBucketAsync();
        await node.EnableAsync(bucket);
        await Server.Raw.PutAsync($"/cairn-tables/_cairn/inventories/{(await FindModelAsync(bucket)).Id}/root", """{"format": 2}""");
        await Server.Raw.PutAsync($"/{bucket}/waiting", "x");
        await InventoryNode.WaitAsync(async () => (await node.Client.FindMetadataStatusAsync(bucket, default))!.LagSeconds > 0);
        S3MetadataStatus status = (await node.Client.FindMetadataStatusAsync(bucket, default))!;
        Assert.Equal(("FAILED", "FAILED"), (status.Journal, status.Inventory));
        Assert.Contains("Upgrade this node", status.Error);
        await node.Client.DeleteMetadataTablesAsync(bucket, default);
        Assert.Null(await node.Client.FindMetadataStatusAsync(bucket, default));
    }

    [Fact]
    public async Task The_backfill_continues_inside_a_key_with_many_versions()
    {
        string bucket = await Server.NewBucketAsync();
        await Server.Raw.PutAsync($"/{bucket}/b", "");
        await EnableVersioningAsync(bucket);
        foreach (char key in "abbbbc")
        {
            await Server.Raw.PutAsync($"/{bucket}/{key}", "");
        }

        InventorySource source =
            Server.Store.Inventories.OpenSource($"{(await Server.Store.GetBucketAsync(bucket, default)).Demand().Id}-0");
        List<string> keys = [];
        for (string? position = ""; position is not null;)
        {
            (IReadOnlyList<ObservedVersion> versions, position) = await source.ListAsync(position, limit: 2, default);
            keys.AddRange(versions.Select(version => version.Description.Key));
        }

        Assert.Equal("abbbbbc", string.Concat(keys));
    }

    [Fact]
    public async Task An_inventory_catches_up_after_its_root_was_restored()
    {
        string bucket = await Server.NewBucketAsync();
        string count = $"SELECT count(*) FROM bucket_inventory('{bucket}')";
        await node.EnableAsync(bucket);
        string key = $"_cairn/inventories/{(await FindModelAsync(bucket)).Id}/root";
        byte[] saved = (await node.Tables.Host.Store.ReadAsync(key, default))!.Content;
        await Server.Raw.PutAsync($"/{bucket}/later", "");
        await InventoryNode.WaitAsync(async () => await node.QueryAsync(count) == "1");
        await node.Tables.Host.Store.PutAsync(key, saved, default, default);
        await InventoryNode.WaitAsync(async () => await node.SendAsync(new { sql = count }) is (200, _)
            && await node.QueryAsync(count) == "1");
    }

    private async Task<InventoryModel> FindModelAsync(string bucket) =>
        (await Server.Store.Inventories.FindModelAsync((await Server.Store.GetBucketAsync(bucket, default)).Demand().Id, default)).Value!;

    private async Task<string[]> ListFilesAsync(string id) =>
        [.. (await node.Tables.Host.Store.ListAsync($"_cairn/inventories/{id}/", "", default)).Objects.Select(item => item.Key)];

    private async Task EnableVersioningAsync(string bucket) =>
        await Server.Client.PutBucketVersioningAsync(
            new() { BucketName = bucket, VersioningConfig = new() { Status = VersionStatus.Enabled } });
}
