using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Iceberg;
using Cairn.Tables.IcebergRest;
using Cairn.Tables.Maintenance;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Registration and maintenance of the tables that other engines create.</summary>
[Trait("suite", "gate")]
public sealed class ForeignTableTests
{
    private const string External = "s3://tables/external/default/old";
    private const string Enable = "{'action':'set-properties','updates':{'cairn.maintenance':'true'}}";

    private readonly World _world = new(1);
    private readonly MemoryBucket _bucket;

    public ForeignTableTests() => _bucket = new MemoryBucket(_world.Root.Time);

    [Theory]
    [InlineData("", 9, 8)]
    [InlineData("'cairn.maintenance':'true'", 1, 1)]
    [InlineData("'cairn.maintenance':'true','gc.enabled':'false'", 10, 9)]
    [InlineData("'cairn.maintenance':'true','gc.enabled':'no'", 10, 9)]
    [InlineData("'cairn.maintenance':'true','history.expire.min-snapshots-to-keep':'2'", 2, 9)]
    [InlineData("'cairn.maintenance':'true','history.expire.max-snapshot-age-ms':'999999999'", 10, 9)]
    public void Maintenance_follows_the_properties_and_spares_external_files(string properties, int snapshots, int files) =>
        Run(async (engine, node) =>
        {
            await engine.RegisterAsync(200, "t", await engine.WriteExternalAsync(External));
            string[] external = _bucket.Keys(StoreKeys.External);
            string location = $"{(await engine.LoadAsync("t"))["location"]}";
            for (int file = 0; file < 8; file++)
            {
                await engine.CommitAsync("t", await engine.PutModelFileAsync($"{location}/data/{file}.parquet"));
            }

            await engine.UpdateAsync("t", $"{{'action':'set-properties','updates':{{{properties}}}}}");
            _world.Root.Time.Skew = node.Process.Time.Skew = TimeSpan.FromDays(6);
            await _world.DelayAsync(TimeSpan.FromHours(13));
            Assert.Equal(snapshots, (await engine.LoadAsync("t"))["snapshots"]!.AsArray().Count);
            Assert.Equal(files, _bucket.Keys(StoreKeys.KeyOf($"{location}/data/")).Length);
            Assert.Equal(9, (await node.ReadAllAsync()).Count);

            await node.RunAsync(tables => tables.Definitions.DropAsync("t", cascade: true, default));
            Assert.Empty(_bucket.Keys(StoreKeys.Tables));
            Assert.Equal(external, _bucket.Keys(StoreKeys.External));
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_compaction_gives_up_if_its_file_was_replaced_or_got_an_equality_delete(bool replaces) => Run(async (engine, _) =>
    {
        string location = $"{(await engine.CreateAsync("t"))["metadata"]!["location"]}";
        Task<DataFile> PutAsync(string name) => engine.PutModelFileAsync($"{location}/data/{name}.parquet");
        await engine.CommitAsync("t", await PutAsync("old"));
        TableCore core = new(new(_bucket, null!, engine.Parts.Options, _world.Root.Time, _world.Root.Entropy, _world.Root.Work));
        TableState planned = await core.Names.ReadAsync(TableName.Parse("t"), default);
        FileChange change = new("replace", [await PutAsync("new")], (await core.ReadFilesAsync(planned, default)).Scans);

        if (replaces)
        {
            await engine.OverwriteAsync("t", await PutAsync("old"));
        }
        else
        {
            await engine.CommitAsync("t", await PutAsync("deletes") with { IsDeletes = true, EqualityIds = [1] });
        }

        Assert.Null(await core.CommitFilesAsync(planned, change, core.Roots.Edit, rebase: null, default));
    });

    [Fact]
    public void A_writer_cannot_configure_maintenance() => Run(async (engine, _) =>
    {
        await engine.CreateAsync("t");
        await Without(engine, TableAction.Alter, "t").UpdateAsync("t", Enable, 403);
        await engine.UpdateAsync("t", Enable);
        await Without(engine, TableAction.Alter, "t")
            .UpdateAsync("t", "{'action':'set-properties','updates':{'history.expire.max-ref-age-ms':'1'}}", 403);
    });

    [Fact]
    public void A_file_whose_path_is_spelled_differently_is_no_orphan() => Run(async (engine, node) =>
    {
        string data = $"{(await engine.CreateAsync("t"))["metadata"]!["location"]}/data/";
        DataFile used = await engine.PutModelFileAsync($"{data}used.parquet");
        await engine.PutModelFileAsync($"{data}unused.parquet");

        // The engine of the test commits only a file that exists under the very key of its path.
        DataFile misspelled = await engine.PutModelFileAsync($"{data}/used.parquet");
        await engine.CommitAsync("t", misspelled);
        await _bucket.DeleteAsync(misspelled.Key, default);
        await engine.UpdateAsync("t", Enable);
        _world.Root.Time.Skew = node.Process.Time.Skew = TimeSpan.FromDays(6);
        await _world.DelayAsync(TimeSpan.FromHours(13));
        Assert.Equal(used.Key, Assert.Single(_bucket.Keys(StoreKeys.KeyOf(data))));
    });

    [Fact]
    public void A_restored_column_stops_a_compaction_but_a_new_column_does_not()
    {
        Column kept = new(1, "kept", "long"), dropped = new(2, "dropped", "long");
        MetadataEdit edit = new MetadataEdit("id", External, DateTimeOffset.UnixEpoch).SetColumns([kept, dropped]);
        TableMetadata planned = edit.SetColumns([kept]).Preview();
        Assert.True(CompactionPlan.HasRestoredColumn(planned, edit.SetColumns([kept, dropped]).Preview()));
        Assert.False(CompactionPlan.HasRestoredColumn(planned, edit.SetColumns([kept, new(3, "added", "long")]).Preview()));
    }

    [Fact]
    public void A_time_before_the_snapshot_log_does_not_select_another_branch()
    {
        MetadataEdit edit = new MetadataEdit("id", External, DateTimeOffset.UnixEpoch.AddDays(1)).SetColumns([new(1, "n", "long")]);
        for (long id = 1; id <= 3; id++)
        {
            edit.AddSnapshot(new JsonObject
            {
                ["snapshot-id"] = id,
                ["parent-snapshot-id"] = Math.Min(id - 1, 1),
                ["sequence-number"] = id,
                ["timestamp-ms"] = id,
                ["manifest-list"] = "",
            });
        }

        TableMetadata table =
            edit.SetRef("main", 3).SetRef("audit", new JsonObject { ["type"] = "branch", ["snapshot-id"] = 2L }).Preview();
        Assert.Equal(1, table.FindSnapshot(DateTimeOffset.FromUnixTimeMilliseconds(1))?.Id);
        Assert.Null(table.FindSnapshot(DateTimeOffset.FromUnixTimeMilliseconds(2)));
    }

    [Fact]
    public void A_dropped_table_is_registered_only_by_a_caller_who_could_rename_it() => Run(async (engine, node) =>
    {
        JsonNode created = await engine.CreateAsync("secret");
        await engine.CommitAsync("secret", await engine.PutModelFileAsync($"{created["metadata"]!["location"]}/data/a.parquet"));
        string file = $"{(await engine.CallAsync(200, "GET", $"{OtherEngine.Tables}/secret"))["metadata-location"]}";
        await engine.RegisterAsync(409, "t", file);
        await engine.CallAsync(204, "DELETE", $"{OtherEngine.Tables}/secret");

        Assert.DoesNotContain("secret", $"{await Without(engine, TableAction.Read, "secret").RegisterAsync(403, "t", file)}");
        await Without(engine, TableAction.Drop, "secret").RegisterAsync(403, "t", file);
        await engine.RegisterAsync(400, "t", $"{created["metadata-location"]}");
        await engine.RegisterAsync(200, "t", file);
        Assert.Single(await node.ReadAllAsync());
    });

    [Fact]
    public void External_files_belong_to_the_name_in_their_path_and_then_to_their_table() => Run(async (engine, _) =>
    {
        string file = await engine.WriteExternalAsync(External);
        await Without(engine, TableAction.Read, "old").RegisterAsync(403, "t", file);
        await engine.RegisterAsync(200, "secret", file);
        await engine.RegisterAsync(409, "t", file);
        await engine.CallAsync(204, "DELETE", $"{OtherEngine.Tables}/secret");
        await Without(engine, TableAction.Read, "secret").RegisterAsync(403, "t", file);
        await engine.RegisterAsync(200, "t", file);
    });

    [Theory]
    [InlineData("s3://other/external/default/old", null)]
    [InlineData("s3://tables/external/default", null)]
    [InlineData("s3://tables/external/default/old/inner", null)]
    [InlineData("s3://tables/external/*/*", null)]
    [InlineData("s3://tables/_cairn/log/old", null)]
    [InlineData(External, External + "er/data/a.parquet")]
    [InlineData(External, "s3://tables/tables/other/data/a.parquet")]
    public void Files_in_other_places_are_not_registered(string location, string? dataPath) => Run(async (engine, _) =>
    {
        static void Widen(JsonNode metadata) => metadata["properties"]!["cairn.more-locations"] = $"{External} s3://tables/tables";
        await engine.RegisterAsync(400, "t", await engine.WriteExternalAsync(location, dataPath, Widen));
        Assert.Empty(_bucket.Keys(StoreKeys.Roots));
    });

    [Fact]
    public void A_registered_metadata_log_deletes_nothing() => Run(async (engine, _) =>
    {
        string other = $"{(await engine.CreateAsync("other"))["metadata-location"]}";
        await engine.RegisterAsync(200, "t", await engine.WriteExternalAsync(External, null, metadata =>
            metadata["metadata-log"] = new JsonArray(new JsonObject { ["timestamp-ms"] = 1, ["metadata-file"] = other })));
        for (int commit = 0; commit < 25; commit++)
        {
            await engine.UpdateAsync("t", Enable);
        }

        Assert.Single(_bucket.Keys(StoreKeys.KeyOf(other)));
    });

    [Fact]
    public void Version_1_needs_only_its_required_fields() => Run(async (engine, node) =>
    {
        await engine.RegisterAsync(200, "t", await engine.WriteExternalAsync(External, null, metadata =>
        {
            (metadata["format-version"], metadata["partition-spec"]) = (1, new JsonArray());
            metadata["schema"] = metadata["schemas"]![0]!.DeepClone();
            metadata["snapshots"]![0]!.AsObject().Remove("summary");
            foreach (string name in "schemas current-schema-id partition-specs sort-orders refs properties table-uuid".Split(' '))
            {
                metadata.AsObject().Remove(name);
            }
        }));
        Assert.Single(await node.ReadAllAsync());
        await engine.UpdateAsync("t", "{'action':'upgrade-format-version','format-version':2}");
        await engine.UpdateAsync("t", "{'action':'upgrade-format-version','format-version':1}", 400);
    });

    [Fact]
    public void After_many_replacements_credentials_open_the_used_and_the_newest_locations() => Run(async (engine, _) =>
    {
        string[] locations = [.. Enumerable.Range(0, 200).Select(number => $"s3://tables/tables/t-{number:x32}")];
        await engine.CreateAsync("t");
        await engine.UpdateAsync("t", string.Join(',', locations.Select(place => $"{{'action':'set-location','location':'{place}'}}")));
        await engine.CommitAsync("t", await engine.PutModelFileAsync($"{locations[3]}/data/a.parquet"));
        TableMetadata table = new(Encoding.UTF8.GetBytes($"{await engine.LoadAsync("t")}"));
        Assert.Equal(
            [table.Location, locations[3], .. locations.TakeLast(15).Reverse()],
            await VendedLocations.ChooseAsync(table, new SnapshotReader(_bucket, engine.Parts.Memory), default));
    });

    private static OtherEngine Without(OtherEngine engine, TableAction denied, string name) =>
        engine with { Access = new("user", (action, _, table) => (action, table) != (denied, name)) };

    private void Run(Func<OtherEngine, SimTableNode, Task> test) => _world.Run(async () =>
    {
        TableOptions options = new() { NodeId = "node", BackupInterval = null };
        SimTableNode node = new(_world, _bucket, options);
        TableEnvironment parts = new(_bucket, options, _world.Root.Time, _world.Root.Entropy, _world.Root.Work);
        await test(new OtherEngine(parts, request => node.RunAsync(tables => tables.Iceberg.AnswerAsync(request, default))), node);
    });
}
