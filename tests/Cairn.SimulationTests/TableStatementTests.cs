using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Definitions in SQL while the store fails, nodes are killed, or other nodes are older.</summary>
[Trait("suite", "gate")]
public sealed class TableStatementTests
{
    private const int Rounds = 60;

    private readonly World _world = new(1);
    private readonly MemoryBucket _bucket;
    private readonly SimTableStore _store;

    public TableStatementTests()
    {
        _bucket = new MemoryBucket(_world.Root.Time);
        _store = new SimTableStore(_world, _bucket, TableMutation.None);
    }

    [Fact]
    public void A_killed_node_leaves_a_complete_table_or_nothing() => _world.Run(async () =>
    {
        SimTableNode node = await StartAsync("node");
        for (int round = 0; round < Rounds; round++)
        {
            _ = TryRunAsync(node, $"CREATE TABLE copy{round} AS FROM t");
            await _world.DelayAsync(TimeSpan.FromMilliseconds(7 * round));
            node.Restart();
        }

        await _world.DelayAsync(TimeSpan.FromHours(27));
        IReadOnlyList<TableDescription> all = await node.RunAsync(tables => tables.Definitions.ListAsync(null, TableAccess.Full, default));
        Assert.InRange(all.Count, 2, Rounds);
        Assert.All(all, table => Assert.Equal(1, table.Statistics.Rows));
        Assert.Equal(all.Count, _bucket.Keys(StoreKeys.Tables).Count(key => key.EndsWith(".parquet", StringComparison.Ordinal)));
    });

    [Fact]
    public void A_table_and_a_view_never_both_get_a_name() => _world.Run(async () =>
    {
        (SimTableNode first, SimTableNode second) = (await StartAsync("first"), await StartAsync("second"));
        HashSet<(bool Table, bool View)> outcomes = [];
        for (int round = 0; round < 3 * Rounds; round++)
        {
            _store.FaultRate = round % 2 * 0.03;
            Task<bool> table = TryRunAsync(first, $"CREATE TABLE name{round} AS FROM t");
            await _world.DelayAsync(TimeSpan.FromMilliseconds(100 + round));
            bool hasView = await TryRunAsync(second, $"CREATE VIEW name{round} AS FROM t");
            outcomes.Add((await table, hasView));
        }

        Assert.DoesNotContain((true, true), outcomes);
        Assert.Superset(new HashSet<(bool, bool)> { (true, false), (false, true) }, outcomes);
    });

    [Theory]
    [InlineData("CREATE VIEW v AS FROM t")]
    [InlineData("CREATE TABLE u (id INT)")]
    [InlineData("CREATE TABLE u (n INT NOT NULL)")]
    public void A_definition_that_an_older_node_would_ignore_is_refused(string sql) => _world.Run(async () =>
    {
        SimProcess root = _world.Root;
        TableServiceParts parts =
            new(_bucket, new ModelEngine(_bucket, root.Entropy), new() { NodeId = "" }, root.Time, root.Entropy, root.Work);
        TableService tables = new(parts with { AllowSqlDefinitionsAsync = (_, _) => new("Upgrade all nodes.") });
        Task<QueryPage> RunAsync(string text) => tables.Queries.QueryAsync(new(text, TableAccess.Full), default);
        await RunAsync("CREATE TABLE t (id TEXT PRIMARY KEY, n INT)");
        Assert.Equal("Upgrade all nodes.", (await Assert.ThrowsAsync<TableException>(() => RunAsync(sql))).Message);
        Assert.Single(_bucket.Keys(StoreKeys.Names));
    });

    private static Task<bool> TryRunAsync(SimTableNode node, string sql) => node.RunAsync(async tables =>
    {
        try
        {
            await tables.Queries.QueryAsync(new(sql, TableAccess.Full), default);
            return true;
        }
        catch (TableException failure) when (failure.Error is TableError.Exists or TableError.Unavailable)
        {
            return false;
        }
    });

    private async Task<SimTableNode> StartAsync(string id)
    {
        TableOptions options =
            new() { NodeId = id, BackupInterval = null, BackupRetentionDays = 1, MaintenanceInterval = TimeSpan.FromHours(1) };
        SimTableNode node = new(_world, _store, options);
        await node.RunAsync(tables => tables.Writes.WriteAsync("t", [new(id, null, "{\"value\":1}"u8.ToArray())], null, default));
        await node.RunAsync(tables => tables.FlushAsync("t", default));
        return node;
    }
}
