using System.Text;
using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;
using Cairn.Tables.Streaming;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>How a Kafka source starts, stops, resumes and moves between nodes.</summary>
[Trait("suite", "gate")]
public sealed class SourceScenarioTests
{
    private readonly World _world = new(1);
    private readonly MemoryTopic _topic = new(partitions: 2);
    private readonly HashSet<string> _cutOff = [];
    private readonly MemoryBucket _bucket;

    public SourceScenarioTests() => _bucket = new MemoryBucket(_world.Root.Time);

    private SimTableNode Node { get => field ??= Start("a"); set; }

    [Theory]
    [InlineData(null, "1 2 3 4")]
    [InlineData("latest", "3 4")]
    [InlineData("2000-01-02", "2 3 4")]
    public void The_start_applies_only_to_existing_partitions(string? start, string rows) => _world.Run(async () =>
    {
        Produce(0, 1, 2);
        await AddAsync(start);
        Node.Restart();
        _topic.AddPartition();
        Produce(1, 3);
        Produce(2, 4);
        await ExpectAsync(SourceState.Running, rows);
    });

    [Fact]
    public void Deleted_messages_stop_the_source_until_the_loss_is_accepted() => _world.Run(async () =>
    {
        await ConsumeAsync();
        await Node.RunAsync(tables => tables.Sources.PauseAsync("s", default));
        Produce(0, 4, 5);
        Produce(1, 6);
        Assert.Equal(3, (await ExpectAsync(SourceState.Paused, "1 2 3")).Lag);

        _topic.DeleteBefore(0, 3);
        Assert.Contains("offsets 2 to 2 of partition 0", (await ExpectAsync(SourceState.Stopped, "1 2 3")).Error);
        Assert.Contains(Node.Failures!, line => line.Contains("Kafka deleted", StringComparison.Ordinal));
        Assert.Contains("--start", (await Assert.ThrowsAsync<TableException>(() => ResumeAsync(null))).Message);
        Assert.Contains("One partition", await ResumeAsync("earliest"));
        await ExpectAsync(SourceState.Running, "1 2 3 5 6");
        Assert.Contains("ignored", await ResumeAsync("earliest"));
        await ExpectAsync(SourceState.Running, "1 2 3 5 6");
    });

    [Fact]
    public void A_transaction_that_stays_open_is_named_while_other_partitions_continue() => _world.Run(async () =>
    {
        await ConsumeAsync();
        _topic.SetOpenTransaction(0, 2);
        Produce(0, 4, 5);
        await _world.DelayAsync(TimeSpan.FromMinutes(1));
        Produce(1, 6);
        SourceStatus status = await ExpectAsync(SourceState.Failing, "1 2 3 6");
        Assert.Equal(2, status.Lag);
        Assert.Matches("transaction has blocked partition 0 at offset 2 .*abort", status.Error);

        _topic.SetOpenTransaction(0, null);
        await ExpectAsync(SourceState.Running, "1 2 3 4 5 6");
    });

    [Fact]
    public void Short_transactions_are_no_failure_even_if_one_is_always_open() => _world.Run(async () =>
    {
        await ConsumeAsync();
        for (int offset = 2; offset < 8; offset++)
        {
            _topic.SetOpenTransaction(0, offset);
            Produce(0, 4);
            await _world.DelayAsync(TimeSpan.FromMinutes(1));
            SourceMetrics metrics = await Node.RunAsync(tables => Task.FromResult(tables.Sources.GetMetrics().Single()));
            Assert.Equal((SourceState.Running, 1), (metrics.State, metrics.Lag));
        }
    });

    [Fact]
    public void Withheld_offsets_are_no_backlog_for_which_the_source_hurries() => _world.Run(async () =>
    {
        await ConsumeAsync();
        _topic.SetOpenTransaction(0, 2);
        Produce(0, [.. Enumerable.Repeat(4, 2000)]);
        int rounds = 0;
        _topic.Distort = topic =>
        {
            rounds++;
            return topic;
        };
        for (int step = 0; step < 100; step++)
        {
            Produce(1, 5);
            await _world.DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        Assert.InRange(rounds, 1, 25);
    });

    [Fact]
    public void The_deletion_of_a_transaction_marker_is_no_loss() => _world.Run(async () =>
    {
        await ConsumeAsync();
        _topic.Produce(0, message: null);
        await ExpectAsync(SourceState.Running, "1 2 3");
        _topic.DeleteBefore(0, 3);
        await ExpectAsync(SourceState.Running, "1 2 3");
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_recreated_topic_stops_the_source_even_if_it_is_longer(int partitions) => _world.Run(async () =>
    {
        await ConsumeAsync();
        _topic.Recreate(partitions, "second");
        Produce(0, 4, 5, 6);
        Assert.Contains("recreated", (await ExpectAsync(SourceState.Stopped, "1 2 3")).Error);
        await ResumeAsync("earliest");
        await ExpectAsync(SourceState.Running, "1 2 3 4 5 6");
    });

    [Fact]
    public void A_shorter_topic_without_an_id_stays_stopped_when_it_grows() => _world.Run(async () =>
    {
        _topic.Recreate(2, "");
        await ConsumeAsync();
        _topic.Recreate(2, "");
        Produce(1, 4, 5);
        await ExpectAsync(SourceState.Stopped, "1 2 3");
        Produce(0, 6, 7, 8);
        await Node.RunAsync(tables => tables.Sources.RemoveAsync("s", default));
        await AddAsync();
        await ExpectAsync(SourceState.Stopped, "1 2 3");
        await Assert.ThrowsAsync<TableException>(() => ResumeAsync(null));
        await ResumeAsync("earliest");
        await ExpectAsync(SourceState.Running, "1 2 3 4 5 6 7 8");
    });

    [Fact]
    public void Truncated_partitions_that_have_grown_again_continue_from_a_time() => _world.Run(async () =>
    {
        await ConsumeAsync();
        _topic.Truncate(0, 1);
        _topic.Truncate(1, 0);
        Produce(0, 4, 5);
        Produce(1, 6, 7);
        Assert.EndsWith("--start TIME", (await ExpectAsync(SourceState.Stopped, "1 2 3")).Error);
        await ResumeAsync("2000-01-04");
        await ExpectAsync(SourceState.Running, "1 2 3 4 5 6 7");
    });

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public void A_source_reads_again_what_a_restore_of_the_bucket_has_removed(bool flushes, bool removes) => _world.Run(async () =>
    {
        await ConsumeAsync();
        await Node.RunAsync(tables => tables.FlushAsync("t", default));
        MemoryBucket backup = new(_world.Root.Time);
        await _bucket.MirrorAsync(backup, removes: true);
        Produce(0, 4);
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
        await (flushes ? Node.RunAsync(tables => tables.FlushAsync("t", default)) : Task.CompletedTask);
        Produce(0, 5);
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
        Assert.Equal(5, (await Node.ReadAllAsync()).Count);

        await backup.MirrorAsync(_bucket, removes);
        await ExpectAsync(SourceState.Running, "1 2 3 4 5");
    });

    [Fact]
    public void A_source_in_a_copy_of_the_bucket_waits_until_it_is_resumed() => _world.Run(async () =>
    {
        await ConsumeAsync();
        await _bucket.PutAsync(StoreKeys.Home, "elsewhere"u8.ToArray(), PutCondition.None, default);
        Node.Restart();
        Produce(0, 4);
        Assert.Contains("resume", (await ExpectAsync(SourceState.Failing, "1 2 3")).Error);
        await ResumeAsync(null);
        await ExpectAsync(SourceState.Running, "1 2 3 4");
    });

    [Fact]
    public void A_copy_of_a_busy_bucket_continues_from_its_own_offsets() => _world.Run(async () =>
    {
        await ConsumeAsync();
        MemoryBucket copy = new(_world.Root.Time);
        int added = 0;
        SimProcess root = _world.Root;
        ConsistentCopy copying =
            new(new(_bucket, new() { NodeId = "" }, root.Time, root.Entropy, root.Work), CopyAsync);
        await copying.RunAsync((_, problem) => Assert.Fail(problem), default);

        SimTableNode restored = Start("restored", store: copy);
        await _world.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(3 + added, (await restored.ReadAllAsync()).Count);
        Assert.Equal(added, (await restored.ReadAsync("t_rejected")).Count);

        async Task CopyAsync(string from, string? to)
        {
            bool IsInRange(string key) =>
                string.CompareOrdinal(key, from) >= 0 && (to is null || string.CompareOrdinal(key, to) < 0);
            await copy.DeleteAllAsync(copy.Keys("").Where(IsInRange), default);
            foreach (string key in _bucket.Keys("").Where(IsInRange))
            {
                await copy.PutAsync(key, (await _bucket.ReadAsync(key, default))!.Content, PutCondition.None, default);
            }

            Produce(0, 9);
            _topic.Produce(0, $"invalid {++added}");
            await _world.DelayAsync(TimeSpan.FromSeconds(1));
            await Node.RunAsync(tables => tables.FlushAsync("t", default));
        }
    });

    [Theory]
    [InlineData("")]
    [InlineData("first")]
    public void Offsets_that_were_reused_while_no_node_ran_stop_the_source(string id) => _world.Run(async () =>
    {
        _topic.Recreate(2, id);
        await ConsumeAsync();
        _topic.Recreate(2, id);
        Produce(0, 4, 5, 6);
        Produce(1, 7);
        Node.Restart();
        await ExpectAsync(SourceState.Stopped, "1 2 3");
        await ResumeAsync("earliest");
        await ExpectAsync(SourceState.Running, "1 2 3 4 5 6 7");
    });

    [Fact]
    public void A_source_continues_after_its_last_message_was_deleted_or_compacted() => _world.Run(async () =>
    {
        await ConsumeAsync();
        _topic.Recreate(2, "first");
        Produce(0, 1, 2, 4);
        _topic.DeleteBefore(0, 2);
        _topic.Produce(1, message: null);
        Produce(1, 5);
        Node.Restart();
        await ExpectAsync(SourceState.Running, "1 2 3 4 5");
    });

    [Fact]
    public void The_time_of_a_truncation_skips_no_unread_message() => _world.Run(async () =>
    {
        await ConsumeAsync();
        Produce(0, 4, 5);
        _topic.Truncate(0, 3);
        Produce(0, 6);
        await ExpectAsync(SourceState.Stopped, "1 2 3");
        await ResumeAsync("2000-01-06");
        await ExpectAsync(SourceState.Running, "1 2 3 4 6");
    });

    [Fact]
    public void Accepting_a_deletion_does_not_rewind_a_partition_that_looks_short() => _world.Run(async () =>
    {
        await ConsumeAsync();
        Produce(0, 4, 5);
        _topic.DeleteBefore(0, 3);
        _topic.Distort = topic => topic with { Partitions = [topic.Partitions[0], new(0, 0)] };
        await ExpectAsync(SourceState.Stopped, "1 2 3");
        await ResumeAsync("earliest");
        _topic.Distort = topic => topic;
        await ExpectAsync(SourceState.Running, "1 2 3 5");
    });

    [Fact]
    public void An_election_is_no_error_but_a_partition_that_stays_short_is() => _world.Run(async () =>
    {
        await ConsumeAsync();
        _topic.Distort = topic => topic with { Partitions = [new(0, 1), null] };
        await _world.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Empty(Node.Failures!);
        await ExpectAsync(SourceState.Stopped, "1 2 3");
    });

    [Fact]
    public void A_migrated_topic_continues_at_the_current_offsets() => _world.Run(async () =>
    {
        await ConsumeAsync();
        _topic.Recreate(2, "second");
        await ExpectAsync(SourceState.Stopped, "1 2 3");
        await Assert.ThrowsAsync<TableException>(() => ResumeAsync("current"));
        Produce(0, 1, 2, 4);
        Produce(1, 3);
        await ResumeAsync("current");
        await ExpectAsync(SourceState.Running, "1 2 3 4");
    });

    [Fact]
    public void A_table_returns_to_a_backup_from_before_its_source() => _world.Run(async () =>
    {
        await Node.RunAsync(tables => tables.Definitions.CreateAsync("t", new(), [], true, default));
        RestoreRequest restore = await BackUpAsync();
        Produce(0, 9);
        await AddAsync("latest");
        await ConsumeAsync();
        await Node.RunAsync(tables => tables.Sources.PauseAsync("s", default));
        await Node.RunAsync(tables => tables.Restores.RestoreAsync(restore with { Overwrites = true }, default));
        await ExpectAsync(SourceState.Paused, "");
        await ResumeAsync(null);
        await ExpectAsync(SourceState.Running, "1 2 3");
    });

    [Fact]
    public void A_source_waits_while_its_table_is_dropped() => _world.Run(async () =>
    {
        await ConsumeAsync();
        RestoreRequest restore = await BackUpAsync();
        await Node.RunAsync(tables => tables.Definitions.DropAsync("t", cascade: false, default));
        Produce(0, 4);
        Assert.Contains("dropped", (await ExpectAsync(SourceState.Stopped, null)).Error);
        Assert.False(await Node.RunAsync(tables => tables.Definitions.ExistsAsync(TableName.Parse("t"), default)));
        await Node.RunAsync(tables => tables.Restores.RestoreAsync(restore, default));
        await ExpectAsync(SourceState.Running, "1 2 3 4");
    });

    [Fact]
    public void A_copy_of_the_bucket_that_lacks_a_log_object_repeats_nothing() => _world.Run(async () =>
    {
        _topic.ChooseRunLength = () => 1;
        Produce(0, 1, 2, 3, 4);
        await AddAsync();
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
        Assert.Equal(4, _bucket.Keys(StoreKeys.Log).Length);
        await _bucket.DeleteAsync(_bucket.Keys(StoreKeys.Log)[1], default);
        _topic.ChooseRunLength = () => 10;
        Node.Restart();
        await ExpectAsync(SourceState.Running, "1 2 3 4");
    });

    [Fact]
    public void Partitions_go_to_the_nodes_that_can_read_the_topic() => _world.Run(async () =>
    {
        SimTableNode second = Start("b");
        Start("c", key: "another key");
        Assert.Equal(["a", "b"], (await ConsumeAsync()).Partitions.Select(partition => partition.Node).Order());

        _cutOff.Add("b");
        Produce(0, 4);
        Produce(1, 5);
        await _world.DelayAsync(TimeSpan.FromSeconds(20));
        SourceStatus status = await Node.RunAsync(tables => tables.Sources.DescribeAsync("s", default));
        Assert.Equal((SourceState.Failing, 5), (status.State, status.Rows));
        Assert.StartsWith("Node b: The brokers", status.Error);

        _cutOff.Clear();
        await ExpectAsync(SourceState.Running, "1 2 3 4 5");
        second.Process.Kill();
        Produce(0, 6);
        Produce(1, 7);
        await ExpectAsync(SourceState.Running, "1 2 3 4 5 6 7");
    });

    [Fact]
    public void A_definition_that_was_edited_in_the_bucket_is_not_used() => _world.Run(async () =>
    {
        await ConsumeAsync();
        string json = Encoding.UTF8.GetString((await _bucket.ReadAsync(StoreKeys.Sources, default))!.Content)
            .Replace(":\"topic\"", ":\"other\"", StringComparison.Ordinal);
        await _bucket.PutAsync(StoreKeys.Sources, Encoding.UTF8.GetBytes(json), PutCondition.None, default);
        Node.Restart();
        Produce(0, 4);
        Assert.Contains("cannot be decrypted", (await ExpectAsync(SourceState.Failing, "1 2 3")).Error);
    });

    [Fact]
    public void A_query_ignores_a_late_put_under_a_key_that_it_has_listed() => _world.Run(async () =>
    {
        await ConsumeAsync();
        await Node.RunAsync(tables => tables.FlushAsync("t", default));
        Produce(0, 4);
        Produce(1, 5);
        await _world.DelayAsync(TimeSpan.FromSeconds(2));
        string[] keys = _bucket.Keys(StoreKeys.Log);
        byte[] late = (await _bucket.ReadAsync(keys[1], default))!.Content;
        Lazy<Task> race = new(async () =>
        {
            await _world.DelayAsync(TimeSpan.FromSeconds(1));
            await Node.RunAsync(tables => tables.FlushAsync("t", default));
            await Task.WhenAll(keys.Select(key => _bucket.PutAsync(key, late, PutCondition.Absent, default)));
        });
        SimTableNode reader = Start("reader", "another key", new FaultyTableStore(_bucket, default, writes: -1)
        {
            BeforeKey = key => keys.Contains(key) ? race.Value : Task.CompletedTask,
        });

        Assert.Equal([1, 2, 3, 4, 5], (await reader.ReadAllAsync()).Select(row => row.Value).Order());
        Assert.True(race.IsValueCreated);
    });

    [Fact]
    public void A_store_that_cannot_flush_holds_the_consumer_back() => _world.Run(async () =>
    {
        FaultyTableStore store = new(_bucket, default, writes: -1)
        {
            BeforeKey = key => key.Contains("/data/", StringComparison.Ordinal)
                ? Task.FromException(new TableException(TableError.Unavailable, "The drives are full."))
                : Task.CompletedTask,
        };
        Node = Start("a", store: store);
        _topic.ChooseRunLength = () => 1;
        for (int count = 0; count < 15; count++)
        {
            _topic.Produce(0, $"{{\"text\":\"{new string('x', 100_000)}\"}}");
        }

        await AddAsync();
        SourceStatus status = await ExpectAsync(SourceState.Failing, null);
        Assert.Equal((9, "Node a: The drives are full."), (status.Lag, status.Error));
        store.BeforeKey = _ => Task.CompletedTask;
        Assert.Equal(15, (await ExpectAsync(SourceState.Running, null)).Rows);
    });

    [Fact]
    public void An_idle_source_writes_nothing() => _world.Run(async () =>
    {
        await ConsumeAsync();
        await _world.DelayAsync(TimeSpan.FromMinutes(2));
        DateTimeOffset quiet = _world.Root.Time.GetUtcNow();
        await _world.DelayAsync(TimeSpan.FromMinutes(20));
        List<ListedObject> written = (await _bucket.ListAllAsync("", default)).FindAll(item => item.Modified > quiet);
        Assert.Equal(StoreKeys.Nodes + "a", Assert.Single(written).Key);
    });

    private SimTableNode Start(string id, string key = "key", ITableStore? store = null) => new(
        _world, store ?? _bucket, new TableOptions { NodeId = id, BackupInterval = null },
        adjust: parts => parts with
        {
            Sources = new(_ => _topic.Open(parts.Time, () => _cutOff.Contains(id)), new PlainSecrets(key)),

            // A source may then have 512 KiB in the log.
            WriterBytes = 8 << 20,
        })
    {
        Failures = [],
    };

    /// <summary>The value of a message is also its day in January 2000.</summary>
    private void Produce(int partition, params int[] values) => Array.ForEach(values, value =>
        _topic.Produce(partition, $"{{\"value\":{value}}}", new DateTimeOffset(2000, 1, value, 0, 0, 0, default)));

    private Task<string> AddAsync(string? start = null) =>
        Node.RunAsync(async tables => (await tables.Sources.PutAsync(new("s", "t", MemoryTopic.Address, start), default)).Message);

    private Task<string> ResumeAsync(string? start) =>
        Node.RunAsync(tables => tables.Sources.ResumeAsync("s", start, default));

    private async Task<RestoreRequest> BackUpAsync() =>
        new() { BackupFile = (await Node.RunAsync(tables => tables.Backups.BackUpAsync(default))).Name };

    private async Task<SourceStatus> ConsumeAsync()
    {
        Produce(0, 1, 2);
        Produce(1, 3);
        await AddAsync();
        return await ExpectAsync(SourceState.Running, "1 2 3");
    }

    /// <summary>Checks the status, the metrics and the rows after a minute.</summary>
    private async Task<SourceStatus> ExpectAsync(SourceState state, string? rows)
    {
        await _world.DelayAsync(TimeSpan.FromMinutes(1));
        SourceMetrics metrics = await Node.RunAsync(tables => Task.FromResult(tables.Sources.GetMetrics().Single()));
        SourceStatus status = await Node.RunAsync(tables => tables.Sources.DescribeAsync("s", default));
        Assert.Equal((state, state), (status.State, metrics.State));
        if (state == SourceState.Running)
        {
            Assert.Equal((0, 0), (status.Lag, metrics.Lag));
        }

        if (rows is not null)
        {
            Assert.Equal(rows, string.Join(' ', (await Node.ReadAllAsync()).Select(row => row.Value).Order()));
        }

        return status;
    }
}
