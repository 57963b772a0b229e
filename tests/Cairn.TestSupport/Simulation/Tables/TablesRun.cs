using System.Text;
using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Storage;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>Three nodes serve one table while clients write, load, update, delete, purge and query through any of them.</summary>
/// <remarks>
/// Nodes fold, compact and back up all the time, and are killed or stand still. The store is slow, fails, and carries out calls whose
/// callers have given up. In the end the log must be empty, and the table must come back whole after the loss of its catalog.
/// Not checked here: SQL and Parquet, for which a model stands in.
/// </remarks>
internal sealed class TablesRun
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(25);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly MemoryBucket _bucket;
    private readonly SimTableStore _store;
    private readonly SimTableNode[] _nodes;
    private readonly RowLedger _ledger;
    private readonly List<string> _changeable = [];
    private readonly bool _hasUniqueIds;
    private int _ids;

    private TablesRun(World world, TableMutation mutation)
    {
        (_world, _random, _ledger) = (world, world.Random, new RowLedger(world));
        _bucket = new MemoryBucket(world.Root.Time, _random.Pick([2, 5, 1000]));
        _store = new SimTableStore(world, _bucket, mutation);
        _hasUniqueIds = _random.Chance(0.4);
        TableOptions options = new()
        {
            NodeId = "",
            FlushRows = _random.Between(5, 60),
            FlushInterval = TimeSpan.FromSeconds(_random.Between(1, 10)),
            MaintenanceInterval = TimeSpan.FromSeconds(4),
            BackupInterval = TimeSpan.FromSeconds(15),
            UnindexedRows = 10,
            UnindexedFiles = 2,
        };
        _nodes = [.. Enumerable.Range(1, 3).Select(number => new SimTableNode(world, _store, options with { NodeId = $"node{number}" }))];
    }

    private SimTableNode AnyNode => _random.Pick(_nodes);

    public static void Run(World world, TableMutation mutation) =>
        world.RunWorkload(() => new TablesRun(world, mutation).RunAsync(), isMutated: mutation != TableMutation.None);

    private static RowInput Row(string id, int value) =>
        new(id, null, Encoding.UTF8.GetBytes($"{{\"value\":{value},\"c{id.Length}\":true}}"));

    /// <returns>Whether the call was acknowledged.</returns>
    internal static async Task<bool> AttemptAsync(Func<Task> call)
    {
        try
        {
            await call();
            return true;
        }
        catch (Exception failure) when (failure is ProcessKilledException
            or TableException { Error: TableError.Unavailable or TableError.Busy or TableError.Conflict })
        {
            Excuse.TableRequestFails.Use();
            return false;
        }
    }

    private static Task<QueryPage> PurgeAsync(SimTableNode node) =>
        node.RunAsync(tables => tables.Queries.QueryAsync(new("ALTER TABLE t PURGE", TableAccess.Full), default));

    private async Task RunAsync()
    {
        TableSettings settings = new() { HasUniqueIds = _hasUniqueIds };
        bool[] made =
            await Task.WhenAll(_nodes.Select(node => node.RunAsync(t => t.Definitions.CreateAsync("t", settings, [], true, default))));
        Require(made.Count(isNew => isNew) == 1, "Not exactly one node has made the table.");
        _store.FaultRate = _random.Pick([0, 0.002, 0.02]);
        await Task.WhenAll(
            RepeatAsync(0.5, () => WriteAsync(() => AnyNode, isLoad: false)),
            RepeatAsync(0.5, () => WriteAsync(() => AnyNode, isLoad: false)),
            RepeatAsync(8, () => WriteAsync(() => AnyNode, isLoad: true)),
            ProduceAsync(),
            RepeatAsync(1.5, () => ChangeAsync(() => AnyNode)),
            RepeatAsync(1.5, () => ChangeAsync(() => AnyNode)),
            RepeatAsync(0.6, () => AttemptAsync(() => _ledger.CheckAsync(AnyNode))),
            RepeatAsync(3, () => AttemptAsync(() => AnyNode.RunAsync(tables => tables.FlushAsync("t", default)))),
            _random.Chance(0.4) ? RepeatAsync(10, () => AttemptAsync(() => PurgeAsync(AnyNode))) : Task.CompletedTask,
            RepeatAsync(6, StrikeAsync));
        _store.FaultRate = 0;
        await AwaitFlushedAsync();
        await Task.WhenAll(_nodes.Select(_ledger.CheckAsync));
        await _world.Excuses.RunCalmPhaseAsync(() => RunCalmAsync(_nodes));
        await AwaitFlushedAsync();
        await RestoreAsync();
        await _world.Excuses.RunCalmPhaseAsync(() => RunCalmAsync([_nodes[0]]));
    }

    private async Task AwaitFlushedAsync()
    {
        await _world.DelayAsync(TimeSpan.FromSeconds(70));
        Require(_bucket.Keys(StoreKeys.Log).Length == 0, "The log is not folded.");
    }

    private async Task RunCalmAsync(SimTableNode[] nodes)
    {
        foreach (SimTableNode node in nodes)
        {
            await WriteAsync(() => node, isLoad: _random.Chance(0.3));
            await ChangeAsync(() => node);
            await _ledger.CheckAsync(node);
        }
    }

    private async Task RestoreAsync()
    {
        Array.ForEach(_nodes, node => node.Process.Kill());
        await _world.DelayAsync(TimeSpan.FromSeconds(1));
        TableRoot[] roots = await Task.WhenAll(
            _bucket.Keys(StoreKeys.Roots).Select(async key => TableRoot.Decode((await _bucket.ReadAsync(key, default))!.Content, key)));
        await _bucket.LoseCatalogAsync();
        _nodes[0].Restart();
        RestoreReport report = await _nodes[0].RunAsync(tables => tables.Restores.RestoreAsync(
            new RestoreRequest { Validates = true, ChosenMetadata = [.. roots.Select(root => root.Metadata)] }, default));
        Require(report.Tables is [{ Outcome: RestoreOutcome.Restored }], $"The restore says: {string.Join(' ', report.Tables)}");
        await _ledger.CheckAsync(_nodes[0]);
    }

    private async Task RepeatAsync(double longestPauseSeconds, Func<Task> step)
    {
        while (_world.Now < Duration)
        {
            await _world.DelayAsync(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(longestPauseSeconds)));
            await step();
        }
    }

    private async Task WriteAsync(Func<SimTableNode> pick, bool isLoad)
    {
        string[] ids = NewBatch();
        RowInput[] rows = [.. ids.Select(id => Row(id, 1))];
        if (await AttemptAsync(() => pick().RunAsync(tables => isLoad
            ? tables.Loads.LoadAsync("t", [], rows.ToAsyncEnumerable(), default)
            : (Task)tables.Writes.WriteAsync("t", rows, null, default))))
        {
            Acknowledge(ids);
        }
    }

    /// <summary>Sends each batch until it is acknowledged, and some once more.</summary>
    private Task ProduceAsync()
    {
        long sequence = 0;
        return RepeatAsync(1, async () =>
        {
            string[] ids = NewBatch();
            ProducerBatch batch = new("producer", ++sequence);
            for (bool isDone = false; !isDone || _random.Chance(0.2);)
            {
                isDone |= await AttemptAsync(
                    () => AnyNode.RunAsync(t => t.Writes.WriteAsync("t", [.. ids.Select(id => Row(id, 1))], batch, default)));
                Require(_world.Now < Duration * 10, "The producer's batch is never taken.");
            }

            Acknowledge(ids);
        });
    }

    /// <summary>Gives a row a few new values, and perhaps deletes it. After a change of unknown outcome the row is left alone.</summary>
    private async Task ChangeAsync(Func<SimTableNode> pick)
    {
        if (_changeable.Count == 0)
        {
            return;
        }

        string id = _random.Pick(_changeable);
        _changeable.Remove(id);
        foreach (int state in Enumerable.Range(2, _random.Between(0, 3)).Concat(_random.Chance(0.5) ? [RowLedger.Deleted] : []))
        {
            _ledger.Try(id, state);
            bool isWrite = _hasUniqueIds && _random.Chance(0.7);
            if (!await AttemptAsync(
                () => pick().RunAsync(tables => state == RowLedger.Deleted ? tables.Changes.DeleteAsync("t", [id], default)
                : isWrite ? tables.Writes.WriteAsync("t", [Row(id, state)], null, default)
                : tables.Changes.UpdateAsync("t", Row(id, state), isPartial: true, default))))
            {
                return;
            }

            _ledger.Know(id, state);
        }
    }

    private async Task StrikeAsync()
    {
        SimTableNode node = AnyNode;
        if (_random.Chance(0.6))
        {
            node.Restart();
            return;
        }

        node.Process.Time.Skew = _random.Between(TimeSpan.FromHours(-3), TimeSpan.FromHours(3));
        node.Process.Pause();
        await _world.DelayAsync(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(4)));
        node.Process.Resume();
    }

    private string[] NewBatch()
    {
        string[] ids = [.. Enumerable.Range(0, _random.Between(1, 3)).Select(_ => $"r{++_ids}")];
        _ledger.TryBatch(ids);
        return ids;
    }

    private void Acknowledge(string[] ids)
    {
        Array.ForEach(ids, id => _ledger.Know(id, 1));
        _changeable.AddRange(ids);
    }

    private void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw _world.Fail(otherwise);
        }
    }
}
