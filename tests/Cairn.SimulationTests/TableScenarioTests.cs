using System.Text;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;
using Cairn.Tables.Writing;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>What takes hours or days: forgotten lanes, retention, expiry, orphans, and tables that were dropped.</summary>
[Trait("suite", "gate")]
public sealed class TableScenarioTests
{
    private readonly World _world = new(1);
    private readonly MemoryBucket _bucket;
    private readonly SimTableStore _store;

    public TableScenarioTests()
    {
        _bucket = new MemoryBucket(_world.Root.Time);
        _store = new SimTableStore(_world, _bucket, TableMutation.None);
    }

    [Fact]
    public void A_lane_that_was_forgotten_goes_on_without_losing_a_row() => _world.Run(async () =>
    {
        (SimTableNode idle, SimTableNode busy) = (Start("idle"), Start("busy"));
        await WriteAsync(idle, "first");
        for (int hour = 0; hour < 4; hour++)
        {
            await WriteAsync(busy, $"busy{hour}");
            await _world.DelayAsync(TimeSpan.FromMinutes(40));
        }

        Assert.Single((await ReadStateAsync()).Folded);
        await WriteAsync(idle, "second");
        Assert.EndsWith("/000000000002", Assert.Single(_bucket.Keys(StoreKeys.Log)), StringComparison.Ordinal);
        Assert.Equal(6, (await busy.ReadAllAsync()).Count);
        await _world.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Empty(_bucket.Keys(StoreKeys.Log));
        Assert.Equal(6, (await busy.ReadAllAsync()).Count);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_limit_of_producers_ends_after_a_day_without_flushes_and_despite_restarts(bool wasFlushed) => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        await WriteAsync(node, "first");
        await node.RunAsync(tables => tables.FlushAsync("t", default));
        TableRoots roots = NewCore().Roots;
        string lanes = JsonText.EncodeText(Enumerable.Range(0, TableLimits.Lanes).ToDictionary(job => $"p-job{job}", _ => 1));
        await roots.EditAsync((await ReadStateAsync()).Id, table => roots.Edit(table).SetProperty(TableProperties.Folded, lanes), default);

        // Without a flush, the table is as an older release leaves it, and the first refusal starts the day.
        if (wasFlushed)
        {
            await ProduceAsync(node, "job1", 2);
        }
        else
        {
            await Assert.ThrowsAsync<TableException>(() => ProduceAsync(node, "new", 1));
        }

        await PassHoursAsync(23);
        Assert.Equal(TableError.Busy, (await Assert.ThrowsAsync<TableException>(() => ProduceAsync(node, "new", 1))).Error);
        await ProduceAsync(node, "job0", 2);
        await PassHoursAsync(2);
        Assert.False((await ProduceAsync(node, "new", 1)).IsRepeat);
        Assert.True((await ProduceAsync(node, "job0", 2)).IsRepeat);

        async Task PassHoursAsync(int hours)
        {
            await _world.DelayAsync(TimeSpan.FromMinutes(2));
            _world.Root.Time.Skew += TimeSpan.FromHours(hours);
            node.Restart();
            node.Process.Time.Skew = _world.Root.Time.Skew;
        }
    });

    [Fact]
    public void An_active_producer_can_send_removed_batches_again_days_after_a_restore() => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        await ProduceAsync(node, "app", 1);
        string backup = (await node.RunAsync(tables => tables.Backups.BackUpAsync(default))).Name;
        await ProduceAsync(node, "app", 2);
        await node.RunAsync(tables => tables.Restores.RestoreAsync(new() { BackupFile = backup, Overwrites = true }, default));
        for (int batch = 3; batch < 6; batch++)
        {
            await ProduceAsync(node, "app", batch);
            await _world.DelayAsync(TimeSpan.FromHours(13));
        }

        Assert.False((await ProduceAsync(node, "app", 2)).IsRepeat);
        Assert.Equal(5, (await node.ReadAllAsync()).Count);
    });

    [Fact]
    public void A_writer_never_finds_the_name_free_while_a_restore_replaces_its_table() => _world.Run(async () =>
    {
        (SimTableNode writer, SimTableNode restorer) = (Start("writer"), Start("restorer"));
        await WriteAsync(writer, "saved");
        string backup = (await restorer.RunAsync(tables => tables.Backups.BackUpAsync(default))).Name;
        await restorer.RunAsync(tables => tables.Definitions.DropAsync("t", cascade: false, default));
        await WriteAsync(writer, "later");
        Task restoring =
            restorer.RunAsync(tables => tables.Restores.RestoreAsync(new() { BackupFile = backup, Overwrites = true }, default));
        while (!restoring.IsCompleted)
        {
            Assert.NotNull(await NewCore().Names.FindAsync(TableName.Parse("t"), default));
            await _world.DelayAsync(TimeSpan.FromMilliseconds(0.1));
        }

        await restoring;
        await WriteAsync(writer, "tail");
        Assert.Equal(["saved", "tail"], (await restorer.ReadAllAsync()).Select(row => row.Id));
    });

    [Fact]
    public void Replaced_files_go_when_no_snapshot_or_backup_needs_them() => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        for (int row = 0; row < 10; row++)
        {
            await WriteAsync(node, $"r{row}");
            await node.RunAsync(tables => tables.FlushAsync("t", default));
            if (row == 1)
            {
                await node.RunAsync(tables => tables.Backups.BackUpAsync(default));
            }
        }

        await _world.DelayAsync(TimeSpan.FromHours(1));
        Assert.Equal(11, CountFiles());
        _world.Root.Time.Skew = node.Process.Time.Skew = TimeSpan.FromDays(8);
        await _world.DelayAsync(TimeSpan.FromHours(7));
        Assert.Equal(11, CountFiles());
        await _world.DelayAsync(TimeSpan.FromHours(7));
        Assert.Equal(3, CountFiles());
        Assert.Equal(10, (await node.ReadAllAsync()).Count);

        string backup = (await node.RunAsync(tables => tables.Backups.ListAsync(30, default))).Single().Name;
        await node.RunAsync(tables => tables.Restores.RestoreAsync(new() { BackupFile = backup, Overwrites = true }, default));
        Assert.Equal(["r0", "r1"], (await node.ReadAllAsync()).Select(row => row.Id));
    });

    [Fact]
    public void Retention_drops_whole_days_and_keeps_the_rest() => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        await node.RunAsync(tables => tables.Definitions.CreateAsync("t", new() { RetentionDays = 3 }, [], false, default));
        await WriteAsync(node, "old", TimeSpan.FromDays(5));
        await WriteAsync(node, "kept", TimeSpan.FromDays(2.9));
        await _world.DelayAsync(TimeSpan.FromMinutes(12));
        Assert.Equal("kept", Assert.Single(await node.ReadAllAsync()).Id);

        // A clock that is far ahead of the store's drops nothing.
        node.Process.Time.Skew = TimeSpan.FromDays(365);
        await _world.DelayAsync(TimeSpan.FromMinutes(12));
        Assert.Single(await node.ReadAllAsync());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_separate_node_moves_the_history_back_only_if_the_store_has_gone_back_too(bool isCorrection) => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        _world.Root.Time.Skew = node.Process.Time.Skew = TimeSpan.FromDays(30);
        long before = await CommitAsync("before");

        node.Process.Time.Skew = TimeSpan.Zero;
        _world.Root.Time.Skew = isCorrection ? TimeSpan.Zero : _world.Root.Time.Skew;
        await _world.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(isCorrection, await CommitAsync("after") < before);

        async Task<long> CommitAsync(string row)
        {
            await WriteAsync(node, row);
            await node.RunAsync(tables => tables.FlushAsync("t", default));
            return (await ReadStateAsync()).Metadata.History[^1].TimeMs;
        }
    });

    [Fact]
    public void A_write_after_a_drop_at_another_node_goes_to_the_new_table() => _world.Run(async () =>
    {
        (SimTableNode writer, SimTableNode dropper) = (Start("writer"), Start("dropper"));
        await WriteAsync(writer, "before");
        await dropper.RunAsync(tables => tables.Definitions.DropAsync("t", cascade: false, default));
        await WriteAsync(writer, "after");
        Assert.Equal("after", Assert.Single(await dropper.ReadAllAsync()).Id);

        Assert.Equal(2, _bucket.Keys(StoreKeys.Roots).Length);
        _world.Root.Time.Skew = writer.Process.Time.Skew = dropper.Process.Time.Skew = TimeSpan.FromDays(31);
        await _world.DelayAsync(TimeSpan.FromMinutes(12));
        Assert.Single(_bucket.Keys(StoreKeys.Roots));
        Assert.Single(_bucket.Keys(StoreKeys.Tables).DistinctBy(key => key.Split('/')[1]));
    });

    [Fact]
    public void A_lost_catalog_keeps_its_files_and_log_until_it_is_restored() => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        await WriteAsync(node, "folded");
        await node.RunAsync(tables => tables.FlushAsync("t", default));
        await WriteAsync(node, "logged");
        await _bucket.LoseCatalogAsync();
        _world.Root.Time.Skew = node.Process.Time.Skew = TimeSpan.FromDays(40);
        await _world.DelayAsync(TimeSpan.FromHours(1));
        await node.RunAsync(tables => tables.Restores.RestoreAsync(new(), default));
        Assert.Equal(["folded", "logged"], (await node.ReadAllAsync()).Select(row => row.Id));
    });

    [Fact]
    public void A_node_without_tables_writes_nothing() => _world.Run(async () =>
    {
        Start("node");
        await _world.DelayAsync(TimeSpan.FromHours(1));
        Assert.Empty(_bucket.Keys(""));
    });

    [Fact]
    public void Rows_that_are_acknowledged_before_a_rename_takes_effect_follow_their_column() => _world.Run(async () =>
    {
        (SimTableNode writer, SimTableNode other) = (Start("writer"), Start("other"));
        Task WriteOldAsync(int row) => writer.RunAsync(tables =>
            tables.Writes.WriteAsync("t", [new($"r{row}", null, "{\"old\":1}"u8.ToArray())], null, default));

        await WriteOldAsync(0);
        Task renaming = other.RunAsync(tables => tables.Definitions.AlterAsync("t", [new("rename", "old", NewName: "value")], default));
        int count = 1;
        for (; _bucket.Keys(StoreKeys.Tables).All(key => !key.EndsWith(".avro", StringComparison.Ordinal)); count++)
        {
            await WriteOldAsync(count);
        }

        await renaming;
        Assert.NotEmpty(_bucket.Keys(StoreKeys.Log));

        // The model's files have no field ids, so only the last row, which was in the log, is looked at.
        async Task<string> ReadLastAsync() => Encoding.UTF8.GetString((await other.RunAsync(tables =>
            tables.Queries.QueryAsync(new("SELECT * FROM t", TableAccess.Full), default))).Rows[count - 1].Span);
        Assert.EndsWith("\"value\":1}", await ReadLastAsync(), StringComparison.Ordinal);
        await writer.RunAsync(tables => tables.FlushAsync("t", default));
        Assert.EndsWith("\"value\":1}", await ReadLastAsync(), StringComparison.Ordinal);
        Assert.Equal(["id", "timestamp", "value"], (await ReadStateAsync()).Metadata.Columns.Select(column => column.Name));

        // Afterwards the old name is free.
        await WriteOldAsync(count);
        await writer.RunAsync(tables => tables.FlushAsync("t", default));
        Assert.Equal("old", (await ReadStateAsync()).Metadata.Columns[^1].Name);
    });

    [Fact]
    public void Writers_that_wait_for_their_answers_share_one_put() => _world.Run(async () =>
    {
        const int Writers = 16, Rounds = 20;
        SimTableNode node = Start("node");
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            for (int round = 0; round < Rounds; round++)
            {
                await WriteAsync(node, $"{writer}-{round}");
                await _world.DelayAsync(TimeSpan.FromMilliseconds(1));
            }
        }));
        Assert.InRange(_bucket.Keys(StoreKeys.Log).Length, Rounds, Rounds + 2);
    });

    [Fact]
    public void Many_tables_take_turns_to_write_and_are_folded_side_by_side() => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        Task WriteAllAsync() => Task.WhenAll(Enumerable.Range(0, 300).Select(table => node.RunAsync(tables =>
            tables.Writes.WriteAsync($"t{table}", [new(null, null, "{\"value\":1}"u8.ToArray())], null, default))));
        await WriteAllAsync();

        // A root and a put take at most 32 ms. Only lanes that take turns need longer.
        TimeSpan began = _world.Now;
        await WriteAllAsync();
        Assert.InRange((_world.Now - began).TotalMilliseconds, 60, 200);

        // One after the other, these folds take more than half a minute.
        await _world.DelayAsync(TimeSpan.FromSeconds(75));
        Assert.Empty(_bucket.Keys(StoreKeys.Log));
    });

    [Fact]
    public void Slow_listings_do_not_keep_rows_in_the_log_for_many_intervals() => _world.Run(async () =>
    {
        _store.LogListingDelay = TimeSpan.FromSeconds(20);
        SimTableNode node = Start("node");
        for (int row = 0; row < 60; row++)
        {
            await WriteAsync(node, $"r{row}");
            await _world.DelayAsync(TimeSpan.FromSeconds(10));
            Assert.InRange(_bucket.Keys(StoreKeys.Log).Length, 0, 12);
        }
    });

    [Theory]
    [InlineData(1, true)]
    [InlineData(32, false)]
    public void Only_the_puts_of_few_writers_are_spaced(int writers, bool areSpaced) => _world.Run(async () =>
    {
        // This store answers at once.
        SimTableNode node = new(_world, _bucket, new TableOptions { NodeId = "node", BackupInterval = null });
        TimeSpan began = _world.Now;
        await Task.WhenAll(Enumerable.Range(0, writers).Select(async writer =>
        {
            for (int round = 0; round < 50; round++)
            {
                await WriteAsync(node, $"{writer}-{round}");
            }
        }));
        Assert.Equal(areSpaced, _world.Now - began > TimeSpan.FromMilliseconds(100));
    });

    [Fact]
    public void The_backlog_counts_each_row_once_until_it_is_folded() => _world.Run(async () =>
    {
        SimTableNode node = Start("node");
        for (int row = 0; row < 6; row++)
        {
            await (row == 3 ? node.RunAsync(tables => tables.FlushAsync("t", default)) : Task.CompletedTask);
            await WriteAsync(node, $"r{row}");
            await _world.DelayAsync(TimeSpan.FromSeconds(4));
            Assert.Equal((row % 3) + 1, await node.RunAsync(tables => Task.FromResult(tables.Backlog.Rows)));
        }
    });

    [Fact]
    public void Rows_are_written_without_metadata_that_has_left_the_cache() => _world.Run(async () =>
    {
        (SimTableNode node, TableCore other) = (Start("node"), NewCore());
        await WriteAsync(node, "first");
        for (int number = 0; number < 7; number++)
        {
            (TableState large, _) = await other.EnsureTableAsync(TableName.Parse($"large{number}"), new(), [], default);
            await other.Roots.EditAsync(large.Id, state => other.Roots.Edit(state).SetProperty("text", new('x', 4 << 20)), default);
            await node.RunAsync(tables => tables.Definitions.DescribeAsync($"{large.Name}", default));
        }

        // Whoever reads the file fails now.
        await _bucket.DeleteAsync((await ReadStateAsync()).Root.Metadata, default);
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
        await WriteAsync(node, "second");
        Assert.Equal(TableError.Damaged, (await Assert.ThrowsAsync<TableException>(node.ReadAllAsync)).Error);
    });

    [Fact]
    public void A_newer_snapshot_pushes_the_former_and_its_merged_manifests_out_of_the_caches() => _world.Run(async () =>
    {
        (SimTableNode node, TableCore reader) = (Start("node"), NewCore());
        List<(TableState State, SnapshotFiles Files)> seen = [];
        while (seen.Count < 2 || seen[^1].Files.Manifests.Count > 1)
        {
            await WriteAsync(node, $"r{seen.Count}");
            await node.RunAsync(tables => tables.FlushAsync("t", default));
            TableState state = await ReadStateAsync();
            seen.Add((state, await reader.ReadFilesAsync(state, default)));
        }

        await _bucket.DeleteAllAsync(_bucket.Keys(StoreKeys.Tables).Where(key => key.EndsWith(".avro", StringComparison.Ordinal)), default);
        Assert.Same(seen[^1].Files, await reader.ReadFilesAsync(seen[^1].State, default));
        await Assert.ThrowsAsync<FileGoneException>(() => reader.ReadFilesAsync(seen[^2].State, CancellationToken.None));
        await Assert.ThrowsAsync<FileGoneException>(() => reader.Snapshots.ReadEntriesAsync(
            seen[^2].State.Metadata, seen[^2].Files.Manifests[0].Manifest, CancellationToken.None));
    });

    private static Task<WriteReceipt> ProduceAsync(SimTableNode node, string producer, int batch) => node.RunAsync(tables =>
        tables.Writes.WriteAsync("t", [new($"{producer}{batch}", null, "{\"value\":1}"u8.ToArray())], new(producer, batch), default));

    private SimTableNode Start(string id) => new(_world, _store, new TableOptions { NodeId = id, BackupInterval = null });

    private int CountFiles() => _bucket.Keys(StoreKeys.Tables).Count(key => key.EndsWith(".parquet", StringComparison.Ordinal));

    private Task<WriteReceipt> WriteAsync(SimTableNode node, string id, TimeSpan age = default) => node.RunAsync(tables =>
        tables.Writes.WriteAsync("t", [new(id, _world.Root.Time.GetUtcNow() - age, "{\"value\":1}"u8.ToArray())], null, default));

    private Task<TableState> ReadStateAsync() => NewCore().Names.ReadAsync(TableName.Parse("t"), default);

    private TableCore NewCore() =>
        new(new(_bucket, null!, new() { NodeId = "" }, _world.Root.Time, _world.Root.Entropy, _world.Root.Work));
}
