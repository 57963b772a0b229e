using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.Tables.Streaming;
using Cairn.Tables.Topics;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>Three nodes consume a topic, while they are killed and the store and the broker fail.</summary>
/// <remarks>
/// The topic gains partitions, and has invalid messages and offsets without messages. The source is paused, removed
/// and added again, and the table is restored from backups. In some runs, every node consumes every partition.
/// Every query must show an unbroken beginning of each partition, and the last one must show all of it. In some runs, the
/// messages replace and delete a few keys, and the rows must be what such a beginning leaves.
/// Not checked here: Kafka's client, SQL and Parquet.
/// </remarks>
internal sealed class SourcesRun
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(60);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly MemoryBucket _bucket;
    private readonly SimTableStore _store;
    private readonly SimTableNode[] _nodes;
    private readonly MemoryTopic _topic = new(partitions: 2);
    private readonly List<int> _produced = [0, 0];
    private readonly List<string> _invalid = [];
    private readonly List<string> _backups = [];

    // For each partition, the rows after each of its messages. Only runs with keys have them.
    private readonly Dictionary<int, List<ImmutableSortedDictionary<string, int>>> _histories = [];

    private SourcesRun(World world, TableMutation mutation)
    {
        _world = world;
        _random = world.Random;
        _bucket = new MemoryBucket(world.Root.Time, _random.Pick([2, 5, 1000]));
        _store = new SimTableStore(world, _bucket, mutation) { HidesConsumers = _random.Chance(0.6) };
        _topic.ChooseRunLength = () => _random.Between(1, 12);
        Request = new("source", "t", MemoryTopic.Address) { Mapping = _random.Chance(0.4) ? new() { Delete = "tombstone" } : null };
        TableOptions options = new()
        {
            NodeId = "",
            FlushRows = _random.Between(2, 40),
            FlushInterval = TimeSpan.FromSeconds(_random.Between(1, 10)),
            MaintenanceInterval = TimeSpan.FromSeconds(20),
            BackupInterval = null,
            UnindexedRows = _random.Pick([5, 1000]),
        };
        _nodes = [.. Enumerable.Range(1, 3).Select(number => new SimTableNode(
            world, _store, options with { NodeId = $"node{number}" },
            adjust: parts => parts with { Sources = new(_ => _topic.Open(parts.Time), new PlainSecrets()) }))];
    }

    private SourceRequest Request { get; }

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
        Produce(0);
        await _world.DelayAsync(TimeSpan.FromSeconds(60));
        await CheckEndAsync(_nodes[0]);
    }

    private async Task CheckEndAsync(SimTableNode node)
    {
        int count = await CheckAsync(node, isComplete: true);
        int expected = Request.Mapping is null ? _produced.Sum() : _histories.Values.Sum(history => history[^1].Count);
        Require(count == expected, $"The table has lost messages: it has {count} of {expected} rows.");
        IEnumerable<string> kept = (await node.ReadAsync("t_rejected")).Select(row => (string)row["message"]!);
        Require(kept.Order().SequenceEqual(_invalid.Order()), "Not every rejected message is kept exactly once.");
        SourceStatus status = await node.RunAsync(tables => tables.Sources.DescribeAsync(Request.Name, default));
        Require(
            (status.State, status.Lag, status.Rows, status.Rejected) == (SourceState.Running, 0, _produced.Sum(), _invalid.Count),
            $"The status is wrong: {status}");
        Require(_bucket.Keys(StoreKeys.Log).Length == 0, "The log is not flushed.");
    }

    /// <returns>The number of rows.</returns>
    private async Task<int> CheckAsync(SimTableNode node, bool isComplete = false)
    {
        List<JsonNode> rows = await node.ReadAsync("t");
        if (Request.Mapping is not null)
        {
            foreach ((int partition, List<ImmutableSortedDictionary<string, int>> history) in _histories)
            {
                KeyValuePair<string, int>[] found = [.. rows.Where(row => (int)row["part"]! == partition)
                    .Select(row => KeyValuePair.Create((string)row["id"]!, (int)row["value"]!))
                    .OrderBy(row => row.Key, StringComparer.Ordinal)];
                Require(
                    history.TakeLast(isComplete ? 1 : history.Count).Any(state => state.SequenceEqual(found)),
                    $"No beginning of partition {partition} leaves the rows {string.Join(' ', found)}.");
            }

            return rows.Count;
        }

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
            Produce(partition);
        }

        return Task.CompletedTask;
    }

    private void Produce(int partition)
    {
        int value = _produced[partition]++;
        string text = $"{{\"part\":{partition},\"value\":{value}}}";
        if (Request.Mapping is null)
        {
            _topic.Produce(partition, text);
            return;
        }

        _histories.TryAdd(partition, [ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal)]);
        List<ImmutableSortedDictionary<string, int>> history = _histories[partition];
        (string key, bool deletes) = ($"{partition}-{_random.Between(0, 9)}", _random.Chance(0.35));
        history.Add(deletes ? history[^1].Remove(key) : history[^1].SetItem(key, value));
        _topic.Produce(partition, new TopicMessage(0, null, Encoding.UTF8.GetBytes(key), deletes ? null : Encoding.UTF8.GetBytes(text)));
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
