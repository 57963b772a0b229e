using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Which state and which name a table has after a restore of the catalog.</summary>
public sealed class CatalogRestoreTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private readonly PostgresDialect _session = new(tables);

    [Fact]
    public async Task Rules_comments_and_tags_go_back_but_no_serial_number_is_used_twice()
    {
        await _session.RunAsync(
            "CREATE TABLE ruled (k serial PRIMARY KEY, state text DEFAULT 'unpaid', code varchar(5), amount smallint)",
            "INSERT INTO ruled (amount) VALUES (1)",
            "COMMENT ON TABLE ruled IS 'saved'",
            "ALTER TABLE ruled CREATE TAG audited");
        RestoreRequest request = await BackUpAsync("ruled");
        await _session.RunAsync(
            "ALTER TABLE ruled ALTER state SET DEFAULT 'paid', ALTER code TYPE text, ALTER amount TYPE bigint",
            "INSERT INTO ruled (amount) VALUES (2)",
            "COMMENT ON TABLE ruled IS 'later'",
            "COMMENT ON COLUMN ruled.code IS 'later'",
            "ALTER TABLE ruled DROP TAG audited",
            "ALTER TABLE ruled CREATE TAG later");
        await DeleteSavedMetadataAsync(request);

        Assert.Equal("Restored as it was in the backup.", Assert.Single(await RestoreAsync(request)).Message);
        await _session.RefuseAsync("INSERT INTO ruled (code) VALUES ('far too long')", SqlCondition.StringTooLong);
        await Assert.ThrowsAsync<TableException>(() => _session.RunAsync("INSERT INTO ruled (amount) VALUES (100000)"));
        await _session.RunAsync("INSERT INTO ruled (amount) VALUES (3)");
        Assert.Equal("1,unpaid 3,unpaid", await _session.ReadAsync("SELECT k, state FROM ruled ORDER BY k"));
        JsonNode metadata = await tables.Other.LoadAsync("ruled");
        Assert.Equal(["saved"], metadata["properties"]!.AsObject().Where(p => Comments.IsComment(p.Key)).Select(p => $"{p.Value}"));
        Assert.All(["audited", "later"], tag => Assert.NotNull(metadata["refs"]![tag]));
    }

    [Fact]
    public async Task The_layout_and_properties_of_another_engines_table_go_back()
    {
        await tables.Other.CreateAsync("layout");
        await tables.Other.UpdateAsync("layout", "{'action':'set-properties','updates':{'owner':'saved'}}");
        RestoreRequest request = await BackUpAsync("layout");
        JsonNode saved = await tables.Other.LoadAsync("layout");
        await tables.Other.UpdateAsync("layout", """
            {'action':'set-properties','updates':{'owner':'later','more':'later'}},
            {'action':'add-schema','schema':{'type':'struct','fields':[{'id':1,'name':'m','required':false,'type':'long'}]}},
            {'action':'set-current-schema','schema-id':-1},
            {'action':'add-spec','spec':{'fields':[{'source-id':1,'name':'m','transform':'identity'}]}},
            {'action':'set-default-spec','spec-id':-1},
            {'action':'add-sort-order','sort-order':{'fields':[
                {'source-id':1,'transform':'identity','direction':'asc','null-order':'nulls-first'}]}},
            {'action':'set-default-sort-order','sort-order-id':-1},
            {'action':'remove-schemas','schema-ids':[0]}
            """);

        Assert.Equal(RestoreOutcome.Restored, Assert.Single(await RestoreAsync(request)).Outcome);
        JsonNode restored = await tables.Other.LoadAsync("layout");
        Assert.All(
            ["properties", "default-spec-id", "default-sort-order-id"],
            field => Assert.True(JsonNode.DeepEquals(saved[field], restored[field]), $"{restored[field]}"));
        Assert.Equal(["n"], await _session.ListColumnsAsync("layout"));
    }

    [Theory]
    [InlineData("recent", true)]
    [InlineData("aged", false)]
    public async Task A_backup_of_an_older_release_is_restored_whole_or_says_what_it_lacks(string table, bool hasMetadata)
    {
        await _session.RunAsync($"CREATE TABLE {table} (n int DEFAULT 1)");
        RestoreRequest request = await BackUpAsync(table);
        JsonObject file = await ReadBackupAsync(request);
        Assert.True(file.Remove("states") && file.Remove("states_checksum"));
        await tables.Bucket.PutAsync(StoreKeys.Backups + request.BackupFile, JsonText.Encode(file), PutCondition.None, default);
        await _session.RunAsync($"ALTER TABLE {table} ALTER n SET DEFAULT 2", $"INSERT INTO {table} VALUES (7)");
        if (!hasMetadata)
        {
            await DeleteSavedMetadataAsync(request);
        }

        string message = Assert.Single(await RestoreAsync(request)).Message;
        await _session.RunAsync($"INSERT INTO {table} VALUES (DEFAULT)");
        Assert.Equal(hasMetadata ? "1" : "2", await _session.ReadAsync($"SELECT n FROM {table}"));
        Assert.Equal(!hasMetadata, message.Contains("Check its defaults", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("nightly", "DROP TABLE %", "CREATE TABLE % AS SELECT 2 AS n")]
    [InlineData("rebuilt", "ALTER TABLE % RENAME TO %_old", "CREATE TABLE % AS SELECT 2 AS n", "DROP TABLE %_old")]
    public async Task A_replaced_table_returns_only_under_its_saved_name(string table, params string[] changes)
    {
        await tables.RunAsync($"CREATE TABLE {table} AS SELECT 1 AS n");
        RestoreRequest request = await BackUpAsync(table + "*");
        await tables.RunAsync([.. changes.Select(sql => sql.Replace("%", table, StringComparison.Ordinal))]);

        Assert.All(await RestoreAsync(request with { Overwrites = false }), item => Assert.Equal(RestoreOutcome.Skipped, item.Outcome));
        Assert.Contains("would replace", Assert.Single(await RestoreAsync(request with { IsDryRun = true })).Message);
        Assert.Equal($"{table}=2", await ReadAllAsync(table));

        RestoredTable report = Assert.Single(await RestoreAsync(request with { Patterns = [table] }));
        Assert.Equal($"{table}=1", await ReadAllAsync(table));
        string file = report.Message.Split(' ').Single(word => word.StartsWith("s3://", StringComparison.Ordinal));
        await tables.Other.RegisterAsync(200, $"{table}_later", file);
        Assert.Equal($"{table}=1 {table}_later=2", await ReadAllAsync(table));
    }

    [Fact]
    public async Task Swapped_names_go_back_and_a_filter_can_keep_a_later_name()
    {
        await tables.RunAsync("CREATE TABLE swap_a AS SELECT 1 AS n", "CREATE TABLE swap_b AS SELECT 2 AS n");
        RestoreRequest request = await BackUpAsync("swap*");
        await tables.RunAsync(
            "ALTER TABLE swap_a RENAME TO swap_c", "ALTER TABLE swap_b RENAME TO swap_a", "ALTER TABLE swap_c RENAME TO swap_b");
        Assert.All(await RestoreAsync(request), item => Assert.DoesNotContain("dropped", item.Message, StringComparison.Ordinal));
        Assert.Equal("swap_a=1 swap_b=2", await ReadAllAsync("swap"));

        await tables.RunAsync("ALTER TABLE swap_a RENAME TO swap_c", "UPDATE swap_c SET n = 3");
        await RestoreAsync(request with { Patterns = ["swap_c"] });
        Assert.Equal("swap_b=2 swap_c=1", await ReadAllAsync("swap"));
    }

    [Fact]
    public async Task A_view_keeps_the_name_of_a_saved_table()
    {
        await tables.RunAsync("CREATE TABLE viewed AS SELECT 1 AS n");
        RestoreRequest request = await BackUpAsync("viewed*");
        await tables.RunAsync("DROP TABLE viewed", "CREATE VIEW viewed AS SELECT 2 AS n");
        Assert.Equal(RestoreOutcome.Failed, Assert.Single(await RestoreAsync(request)).Outcome);
        Assert.Equal("", await ReadAllAsync("viewed"));
    }

    [Fact]
    public async Task A_table_of_a_lost_catalog_waits_until_its_name_is_free()
    {
        await tables.RunAsync("CREATE TABLE lost AS SELECT 1 AS n");
        string id = (string)(await tables.Other.LoadAsync("lost"))["table-uuid"]!;
        await tables.Bucket.DeleteAllAsync([StoreKeys.Roots + id, StoreKeys.Names + "default/lost"], default);
        await tables.RunAsync("CREATE TABLE lost AS SELECT 2 AS n");
        RestoreRequest request = new() { Patterns = ["lost"] };

        Assert.Contains(await RestoreAsync(request), item => item.Outcome == RestoreOutcome.Failed);
        Assert.Empty(tables.Bucket.Keys(StoreKeys.Roots + id));
        await tables.RunAsync("ALTER TABLE lost RENAME TO lost_later");
        await RestoreAsync(request);
        Assert.Equal("lost=1 lost_later=2", await ReadAllAsync("lost"));
    }

    [Fact]
    public async Task A_producer_can_send_removed_batches_again_or_continue()
    {
        Assert.Equal("1", await SendAsync("app", 1));
        RestoreRequest first = await BackUpAsync("produced");
        await SendAsync("app", 2, 3, 4);
        await SendAsync("late", 1, 2);
        await RestoreAsync(first);
        Assert.Equal(TableError.Conflict, (await Assert.ThrowsAsync<TableException>(() => SendAsync("app", 3))).Error);
        Assert.Equal("1 2 5", await SendAsync("app", 1, 2, 2, 5));

        // This backup lacks the batches 3 and 4, but has a later one.
        RestoreRequest second = await BackUpAsync("produced");
        Assert.Equal("1 2 3 4 5 6", await SendAsync("app", 2, 3, 4, 5, 6));
        await RestoreAsync(second);
        Assert.Equal("1 2 5", await SendAsync("app", 1, 2, 5));
        Assert.Equal("1 2 3 4 5 6", await SendAsync("app", 3, 4, 5, 6));
        await RestoreAsync(first);
        await RestoreAsync(second);
        Assert.Equal("1 2 3 5", await SendAsync("app", 1, 2, 3));
        Assert.Equal("1 1 2 2 3 5", await SendAsync("late", 1, 2, 1));

        async Task<string> SendAsync(string producer, params int[] batches)
        {
            foreach (int batch in batches)
            {
                byte[] row = Encoding.UTF8.GetBytes($$"""{"n":{{batch}}}""");
                await tables.Service.Writes.WriteAsync("produced", [new(null, null, row)], new(producer, batch), default);
            }

            return await tables.ReadAsync("SELECT n::INT FROM produced ORDER BY n");
        }
    }

    [Fact]
    public async Task Time_travel_finds_no_rows_after_a_restore_to_an_empty_state()
    {
        await tables.RunAsync("CREATE TABLE emptied (n INT)");
        RestoreRequest request = await BackUpAsync("emptied");
        await tables.RunAsync("INSERT INTO emptied (n) VALUES (1)");
        await RestoreAsync(request);
        await tables.RunAsync("INSERT INTO emptied (n) VALUES (2)");

        JsonArray history = (await tables.Other.LoadAsync("emptied"))["snapshot-log"]!.AsArray();
        Assert.Equal("1", await ReadAtAsync("emptied", (long)history[0]!["timestamp-ms"]!));
        Assert.Equal("", await ReadAtAsync("emptied", (long)history[^1]!["timestamp-ms"]! - 1));
        Assert.Equal("2", await tables.ReadAsync("SELECT n FROM emptied"));
    }

    [Fact]
    public async Task Time_travel_finds_no_rows_after_an_engine_has_removed_the_main_branch()
    {
        await tables.Other.CreateAsync("cleared");
        await tables.Other.CommitAsync("cleared", await tables.Other.PutModelFileAsync(
            $"{(await tables.Other.LoadAsync("cleared"))["location"]}/data/rows.parquet"));
        JsonNode changed = await tables.Other.UpdateAsync("cleared", "{'action':'remove-snapshot-ref','ref-name':'main'}");
        Assert.Equal("", await ReadAtAsync("cleared", (long)changed["metadata"]!["last-updated-ms"]!));
    }

    private Task<string> ReadAtAsync(string table, long timeMs) =>
        tables.ReadAsync($"SELECT n FROM {table} AT (TIMESTAMP => '{DateTimeOffset.FromUnixTimeMilliseconds(timeMs):O}')");

    private async Task<RestoreRequest> BackUpAsync(string pattern) =>
        new() { BackupFile = (await tables.Service.Backups.BackUpAsync(default)).Name, Overwrites = true, Patterns = [pattern] };

    private async Task<IReadOnlyList<RestoredTable>> RestoreAsync(RestoreRequest request) =>
        (await tables.Service.Restores.RestoreAsync(request, default)).Tables;

    private async Task<JsonObject> ReadBackupAsync(RestoreRequest request) =>
        JsonNode.Parse((await tables.Bucket.ReadAsync(StoreKeys.Backups + request.BackupFile, default))!.Content)!.AsObject();

    /// <summary>Twenty commits have the same effect.</summary>
    private async Task DeleteSavedMetadataAsync(RestoreRequest request)
    {
        JsonArray entries = (await ReadBackupAsync(request))["tables"]!.AsArray();
        await tables.Bucket.DeleteAsync($"{entries.Single(entry => $"{entry!["name"]}" == request.Patterns[0])!["metadata"]}", default);
    }

    private async Task<string> ReadAllAsync(string prefix)
    {
        List<string> found = [];
        foreach (TableDescription table in await tables.Service.Definitions.ListAsync(prefix + "*", TableAccess.Full, default))
        {
            found.Add($"{table.Name}={await tables.ReadAsync($"SELECT n FROM {table.Name}")}");
        }

        return string.Join(' ', found);
    }
}
