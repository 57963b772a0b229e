using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.Tables.Streaming;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>Three nodes consume a topic, while they are killed and the store and the broker fail.</summary>
/// <remarks>
/// The topic gains partitions, and has invalid messages and offsets without messages. The source is paused, removed
/// and added again, and the table is restored from backups. In some runs, every node consumes every partition.
/// Every query must show an unbroken beginning of each partition, and the last one must show all of it.
/// Not checked here: Kafka's client, SQL and Parquet.
/// </remarks>
internal sealed class SourcesRun
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(60);
    private static readonly SourceRequest Request = new("source", "t", MemoryTopic.Address);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly MemoryBucket _bucket;
    private readonly SimTableStore _store;
    private readonly SimTableNode[] _nodes;
    private readonly MemoryTopic _topic = new(partitions: 2);
    private readonly List<int> _produced = [0, 0];
    private readonly List<string> _invalid = [];
    private readonly List<string> _backups = [];

    private SourcesRun(World world, TableMutation mutation)
    {
        _world = world;
        _random = world.Random;
        _bucket = new MemoryBucket(world.Root.Time, _random.Pick([2, 5, 1000]));
        _store = new SimTableStore(world, _bucket, mutation) { HidesConsumers = _random.Chance(0.6) };
        _topic.ChooseRunLength = () => _random.Between(1, 12);
        TableOptions options = new()
        {
            NodeId = "",
            FlushRows = _random.Between(2, 40),
            FlushInterval = TimeSpan.FromSeconds(_random.Between(1, 10)),
            MaintenanceInterval = TimeSpan.FromSeconds(20),
            BackupInterval = null,
        };
        _nodes = [.. Enumerable.Range(1, 3).Select(number => new SimTableNode(
            world, _store, options with { NodeId = $"node{number}" },
            adjust: parts => parts with { Sources = new(_ => _topic.Open(parts.Time), new PlainSecrets()) }))];
    }

    public static void Run(World world, TableMutation mutation) =>
        world.RunWorkload(() => new SourcesRun(world, mutation).RunAsync(), isMutated: mutation != TableMutation.None);

    private async Task RunAsync()
    {
        await _nodes[0].RunAsync(tables => tables.Sources.PutAsync(Request, default));
        _store.FaultRate = _random.Pick([0, 0.005, 0.03]);
        await Task.WhenAll(
            RepeatAsync(0.3, ProduceAsync),
            RepeatAsync(1, () => TablesRun.AttemptAsync(() => CheckAsync(_random.Pick(_nodes)))),
            RepeatAsync(3, () => AttemptAsync(tables => tables.FlushAsync("t", default))),
            RepeatAsync(_random.Pick([8, 60]), BackUpOrRestoreAsync),
            RepeatAsync(40, InterruptAsync),
            RepeatAsync(4, StrikeAsync));
        _store.FaultRate = 0;

        // Calls that have failed can still take effect for a while.
        await _world.DelayAsync(TimeSpan.FromSeconds(10));
        await _nodes[0].RunAsync(tables => tables.Sources.PutAsync(Request, default));
        await _nodes[0].RunAsync(tables => tables.Sources.ResumeAsync(Request.Name, null, default));
        _nodes[2].Process.Kill();
        await ProduceAsync();
        await _world.DelayAsync(TimeSpan.FromSeconds(150));
        await CheckEndAsync(_nodes[1]);
        await _world.Excuses.RunCalmPhaseAsync(RunCalmAsync);
    }

    private async Task RunCalmAsync()
    {
        await _nodes[1].RunAsync(tables => tables.Backups.BackUpAsync(default));
        _topic.Produce(0, $"{{\"part\":0,\"value\":{_produced[0]++}}}");
        await _world.DelayAsync(TimeSpan.FromSeconds(60));
        await CheckEndAsync(_nodes[0]);
    }

    private async Task CheckEndAsync(SimTableNode node)
    {
        int count = await CheckAsync(node);
        Require(count == _produced.Sum(), $"The table has lost messages: it has {count} of {_produced.Sum()}.");
        IEnumerable<string> kept = (await node.ReadAsync("t_rejected")).Select(row => (string)row["message"]!);
        Require(kept.Order().SequenceEqual(_invalid.Order()), "Not every rejected message is kept exactly once.");
        SourceStatus status = await node.RunAsync(tables => tables.Sources.DescribeAsync(Request.Name, default));
        Require(
            (status.State, status.Lag, status.Rows, status.Rejected) == (SourceState.Running, 0, count, _invalid.Count),
            $"The status is wrong: {status}");
        Require(_bucket.Keys(StoreKeys.Log).Length == 0, "The log is not flushed.");
    }

    /// <returns>The number of rows.</returns>
    private async Task<int> CheckAsync(SimTableNode node)
    {
        List<JsonNode> rows = await node.ReadAsync("t");
        foreach (IGrouping<int, int> partition in rows.GroupBy(row => (int)row["part"]!, row => (int)row["value"]!))
        {
            foreach ((int expected, int value) in partition.Order().Index())
            {
                Require(value >= expected, $"The table has repeated message {value} of partition {partition.Key}.");
                Require(value == expected, $"The table has lost message {expected} of partition {partition.Key}.");
            }
        }

        return rows.Count;
    }

    private Task ProduceAsync()
    {
        if (_random.Chance(0.005))
        {
            _topic.AddPartition();
            _produced.Add(0);
        }

        int partition = _random.Between(0, _produced.Count - 1);
        if (_random.Chance(0.05))
        {
            _invalid.Add($"invalid {_invalid.Count}");
            _topic.Produce(partition, _invalid[^1]);
        }
        else if (_random.Chance(0.1))
        {
            _topic.Produce(partition, message: null);
        }
        else
        {
            _topic.Produce(partition, $"{{\"part\":{partition},\"value\":{_produced[partition]++}}}");
        }

        return Task.CompletedTask;
    }

    private Task BackUpOrRestoreAsync()
    {
        if (_backups.Count == 0 || _random.Chance(0.5))
        {
            return AttemptAsync(async tables => _backups.Add((await tables.Backups.BackUpAsync(default)).Name));
        }

        RestoreRequest request = new() { BackupFile = _random.Pick(_backups), Overwrites = true };
        return AttemptAsync(tables => tables.Restores.RestoreAsync(request, default));
    }

    private async Task InterruptAsync()
    {
        if (_random.Chance(0.5))
        {
            _topic.IsDown = true;
            await WaitAsync(8);
            _topic.IsDown = false;
            return;
        }

        await AttemptAsync(async tables =>
        {
            await tables.Sources.PutAsync(Request, default);
            await tables.Sources.PauseAsync(Request.Name, default);
            await tables.Sources.RemoveAsync(Request.Name, default);
            await tables.Sources.PutAsync(Request with { Start = "latest" }, default);
        });
    }

    private async Task StrikeAsync()
    {
        SimTableNode node = _random.Pick(_nodes);
        if (_random.Chance(0.5))
        {
            node.Restart();
            return;
        }

        node.Process.Pause();
        await WaitAsync(5);
        node.Process.Resume();
    }

    private Task<bool> AttemptAsync(Func<TableService, Task> call) =>
        TablesRun.AttemptAsync(() => _random.Pick(_nodes).RunAsync(call));

    private Task WaitAsync(double maxSeconds) =>
        _world.DelayAsync(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(maxSeconds)));

    private async Task RepeatAsync(double maxPauseSeconds, Func<Task> step)
    {
        while (_world.Now < Duration)
        {
            await WaitAsync(maxPauseSeconds);
            await step();
        }
    }

    private void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw _world.Fail(otherwise);
        }
    }
}
