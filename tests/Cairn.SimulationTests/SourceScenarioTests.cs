using System.Text;
using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;
using Cairn.Tables.Streaming;
using Cairn.Tables.Topics;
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

    private SimTableNode Node => field ??= Start("a");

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
        await Assert.ThrowsAsync<TableException>(() => ResumeAsync(null));
        await ResumeAsync("earliest");
        await ExpectAsync(SourceState.Running, "1 2 3 4 5 6 7 8");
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
            .Replace("\"t_rejected\"", "\"other\"", StringComparison.Ordinal);
        await _bucket.PutAsync(StoreKeys.Sources, Encoding.UTF8.GetBytes(json), PutCondition.None, default);
        Node.Restart();
        Produce(0, 4);
        Assert.Contains("cannot be decrypted", (await ExpectAsync(SourceState.Failing, "1 2 3")).Error);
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

    private SimTableNode Start(string id, string key = "key") => new(
        _world, _bucket, new TableOptions { NodeId = id, BackupInterval = null },
        sources: time => new SourceEnvironment(_ => _topic.Open(time, () => _cutOff.Contains(id)), new PlainSecrets(key)))
    {
        Failures = [],
    };

    /// <summary>The value of a message is also its day in January 2000.</summary>
    private void Produce(int partition, params int[] values) => Array.ForEach(values, value =>
        _topic.Produce(partition, $"{{\"value\":{value}}}", new DateTimeOffset(2000, 1, value, 0, 0, 0, default)));

    private Task<string> AddAsync(string? start = null) =>
        Node.RunAsync(tables => tables.Sources.PutAsync(new("s", "t", MemoryTopic.Address, start), default));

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
