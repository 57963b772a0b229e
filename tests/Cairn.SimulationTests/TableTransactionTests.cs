using System.Diagnostics.CodeAnalysis;
using Cairn.Primitives.Memory;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.Tables.Transactions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Transactions while the store fails, nodes crash or are older, and other writers compete.</summary>
/// <remarks>
/// The model of the engine copies the one row of the table t for every INSERT, so only rows are counted.
/// </remarks>
[Trait("suite", "gate")]
[SuppressMessage("Design", "CA1001", Justification = "The service exists only in the simulated world.")]
public sealed class TableTransactionTests
{
    private const string Append = "INSERT INTO x FROM t";
    private const string Replacement = $"DROP TABLE x; CREATE TABLE x AS FROM t; {Append}";
    private const string Swap = "CREATE TABLE x_new AS FROM t; INSERT INTO x_new FROM t; "
        + "ALTER TABLE x RENAME TO x_old; ALTER TABLE x_new RENAME TO x";

    private readonly World _world = new(1);
    private readonly MemoryBucket _bucket;
    private readonly TableService _observer;

    public TableTransactionTests()
    {
        _bucket = new MemoryBucket(_world.Root.Time);
        _observer = new TableService(PartsOf(_bucket));
    }

    [Fact]
    public void A_fault_at_any_write_leaves_a_transaction_whole_or_absent_and_nothing_behind() => _world.Run(async () =>
    {
        const string Before = "x=1";
        await CreateSourceAsync();
        List<(string Space, string After, bool IsAcknowledged)> unseen = [];
        foreach ((string script, string after) in new[]
        {
            ($"{Append}; ALTER TABLE x ADD COLUMN more INT; INSERT INTO x (id, timestamp, value) FROM t", "x=3"),
            ("CREATE TABLE x_new AS FROM t; INSERT INTO x_new FROM t", "x=1 x_new=2"),
            ($"{Append}; ALTER TABLE x RENAME TO x_old", "x_old=2"),
            (Replacement, "x=2"),
            (Swap, "x=2 x_old=1"),
        })
        {
            HashSet<string> outcomes = [];
            foreach (StoreFault fault in Enum.GetValues<StoreFault>())
            {
                for (int write = 0; ; write++)
                {
                    string space = await CreateTargetAsync();
                    FaultyTableStore store = new(_bucket, fault, write);
                    bool isAcknowledged = await TryRunAsync(new TableService(PartsOf(store)), space, script);
                    unseen.Add((space, after, isAcknowledged));

                    // A lookup completes a replacement. Otherwise maintenance has to, before it deletes either table.
                    if (fault != StoreFault.CrashAfter)
                    {
                        outcomes.Add(await DescribeAsync(space));
                    }

                    if (!store.HasFailed)
                    {
                        break;
                    }
                }
            }

            Assert.Equal(new[] { Before, after }.Order(), outcomes.Order());
        }

        TableService maintainer = new(PartsOf(_bucket));
        maintainer.Start();
        await _world.DelayAsync(TimeSpan.FromHours(27));
        await maintainer.DisposeAsync();
        foreach ((string space, string after, bool isAcknowledged) in unseen)
        {
            Assert.Contains(await DescribeAsync(space), isAcknowledged ? [after] : new[] { Before, after });
        }

        int tables = (await _observer.Definitions.ListAsync(null, TableAccess.Full, default)).Count;
        Assert.Equal(tables, _bucket.Keys(StoreKeys.Roots).Length);
        Assert.Equal(tables, ListDataFiles().DistinctBy(key => key.Split('/')[1]).Count());
    });

    [Fact]
    public void A_table_that_several_nodes_keep_replacing_is_always_there_and_complete() => _world.Run(async () =>
    {
        await CreateSourceAsync();
        string space = await CreateTargetAsync();
        Assert.True(await TryRunAsync(_observer, space, Append));
        SimTableStore store = new(_world, _bucket, TableMutation.None) { FaultRate = 0.01 };
        Task<int[]> replacing = Task.WhenAll(Enumerable.Range(0, 3).Select(async _ =>
        {
            TableService node = new(PartsOf(store));
            int commits = 0;
            for (int round = 0; round < 15; round++)
            {
                commits += await TryRunAsync(node, space, Replacement) ? 1 : 0;
            }

            return commits;
        }));
        while (!replacing.IsCompleted)
        {
            Assert.Equal("x=2", await DescribeAsync(space));
            await _world.DelayAsync(TimeSpan.FromMilliseconds(5));
        }

        Assert.All(await replacing, commits => Assert.InRange(commits, 3, 15));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_slow_node_is_not_starved_by_a_busy_one(bool isUpdate) => _world.Run(async () =>
    {
        await CreateSourceAsync();
        string space = await CreateTargetAsync();
        TableService busy = new(PartsOf(new SimTableStore(_world, _bucket, TableMutation.None)));
        SimTableStore distant = new(_world, _bucket, TableMutation.None);
        TableService slow = new(PartsOf(new FaultyTableStore(distant, default, writes: -1)
        {
            BeforeWrite = () => _world.DelayAsync(TimeSpan.FromMilliseconds(40)),
        }));
        Task slowWrites = RepeatAsync(slow, count => count < 3);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => RepeatAsync(busy, _ => !slowWrites.IsCompleted)));
        await slowWrites;

        async Task RepeatAsync(TableService node, Func<int, bool> goesOn)
        {
            for (int count = 0; goesOn(count); count++)
            {
                Task write = isUpdate
                    ? node.Changes.UpdateAsync(
                        "t", new("a", null, "{\"value\":2}"u8.ToArray()), isPartial: false, default)
                    : node.Queries.QueryAsync(new($"INSERT INTO {space}.x FROM t", TableAccess.Full), default);
                await write;
            }
        }
    });

    [Fact]
    public void A_temporary_table_lasts_as_long_as_its_node_and_a_transaction_for_an_hour() => _world.Run(async () =>
    {
        await CreateSourceAsync();
        TableService crashed = new(PartsOf(_bucket));
        await RunAsync(crashed.OpenSession(), "CREATE TEMP TABLE lost AS FROM t");
        _observer.Start();
        TableSession session = _observer.OpenSession();
        await RunAsync(session, "CREATE TEMP TABLE kept AS FROM t");
        await session.CommitAsync(null, default);
        await RunAsync(session, "INSERT INTO t FROM t");
        await _world.DelayAsync(TimeSpan.FromHours(27));
        TableException late = await Assert.ThrowsAsync<TableException>(() =>
            session.CommitAsync(new("", TableAccess.Full), CancellationToken.None));
        Assert.Equal(SqlCondition.LimitExceeded, late.Condition);
        await session.EndAsync();
        Assert.Equal(2, ListDataFiles().Count());
        await session.DisposeAsync();
        await _observer.DisposeAsync();
        Assert.Single(ListDataFiles());
    });

    [Fact]
    public void A_session_has_a_limit_of_temporary_tables() => _world.Run(async () =>
    {
        await using TableSession session = _observer.OpenSession();
        IEnumerable<string> creations =
            Enumerable.Range(0, 101).Select(number => $"CREATE TEMP TABLE t{number} (n INT)");
        TableException refusal =
            await Assert.ThrowsAsync<TableException>(() => RunAsync(session, string.Join(';', creations)));
        Assert.Equal(SqlCondition.LimitExceeded, refusal.Condition);
        Assert.Equal(100, session.TemporaryTables.Count);
    });

    [Fact]
    public void A_DROP_that_fails_after_its_first_table_counts_as_committed() => _world.Run(async () =>
    {
        await _observer.Queries.QueryAsync(new("CREATE TABLE a (n INT)", TableAccess.Full), default);
        await _observer.Queries.QueryAsync(new("CREATE TABLE b (n INT)", TableAccess.Full), default);
        TableService node = new(PartsOf(new FaultyTableStore(_bucket, default, writes: -1)
        {
            BeforeWrite = () => _observer.Queries.QueryAsync(new("DROP TABLE IF EXISTS b", TableAccess.Full), default),
        }));
        await using TableSession session = node.OpenSession();
        await Assert.ThrowsAsync<TableException>(() => RunAsync(session, "DROP TABLE a, b"));
        Assert.Empty(await _observer.Definitions.ListAsync(null, TableAccess.Full, default));
        Assert.NotEqual(0, session.Commits);
    });

    [Fact]
    public void A_transaction_that_outgrows_its_memory_commits_with_a_warning() => _world.Run(async () =>
    {
        MemoryLimit limit = new(MemoryBudget.MinBytesWithTables, MemorySource.Machine);
        TableService node = new(PartsOf(_bucket) with { Memory = new(limit, hasTables: true, _world.Root.Time) });
        await using TableSession session = node.OpenSession();
        string columns = string.Join(',', Enumerable.Range(0, 200).Select(number => $"c{number} INT"));
        await RunAsync(session, $"CREATE TABLE w ({columns})");
        List<string> warnings = [];
        for (int number = 0; number < 100 && !session.IsSplit; number++)
        {
            session.AddSavepoint();
            QueryRequest alter = new($"ALTER TABLE w ADD COLUMN d{number} INT", TableAccess.Full);
            (await session.ExecuteAsync(alter with { Warn = warnings.Add }, default)).Dispose();
        }

        Assert.Contains("too many uncommitted files or savepoints", Assert.Single(warnings));
        Assert.Single(await _observer.Definitions.ListAsync(null, TableAccess.Full, default));
    });

    [Fact]
    public void Beside_older_nodes_a_replacement_warns_and_records_no_successor() => _world.Run(async () =>
    {
        await CreateSourceAsync();
        string space = await CreateTargetAsync();
        TableService node =
            new(PartsOf(_bucket) with { AllowPostgresTablesAsync = (_, _) => new("Upgrade all nodes.") });
        await using TableSession session = node.OpenSession();
        await RunAsync(session, Swap.Replace("TABLE x", $"TABLE {space}.x").Replace("INTO x", $"INTO {space}.x"));
        List<string> warnings = [];
        await session.CommitAsync(new("", TableAccess.Full) { Warn = warnings.Add }, default);
        Assert.EndsWith("Upgrade all nodes.", Assert.Single(warnings));
        Assert.Equal("x=2 x_old=1", await DescribeAsync(space));
        foreach (string key in _bucket.Keys(StoreKeys.Tables))
        {
            Assert.Equal(-1, (await _bucket.ReadAsync(key, default))!.Content.AsSpan().IndexOf("cairn.successor"u8));
        }
    });

    private static async Task RunAsync(TableSession session, string script)
    {
        foreach (string sql in script.Split(';'))
        {
            (await session.ExecuteAsync(new(sql, TableAccess.Full), default)).Dispose();
        }
    }

    private static async Task<bool> TryRunAsync(TableService node, string space, string script)
    {
        await using TableSession session = node.OpenSession();
        try
        {
            await RunAsync(session, script.Replace("TABLE x", $"TABLE {space}.x").Replace("INTO x", $"INTO {space}.x"));
            await session.CommitAsync(new("", TableAccess.Full) { Warn = Assert.Fail }, default);
            return true;
        }
        catch (TableException failure) when (failure.Error is TableError.Unavailable or TableError.Conflict)
        {
            return false;
        }
    }

    private IEnumerable<string> ListDataFiles() =>
        _bucket.Keys(StoreKeys.Tables).Where(key => key.EndsWith(".parquet", StringComparison.Ordinal));

    private TableServiceParts PartsOf(ITableStore store)
    {
        SimProcess root = _world.Root;
        TableOptions options = new()
        {
            NodeId = "node", BackupInterval = null, BackupRetentionDays = 1,
            MaintenanceInterval = TimeSpan.FromHours(13),
        };
        return new(store, new ModelEngine(store, root.Entropy), options, root.Time, root.Entropy, root.Work);
    }

    private async Task CreateSourceAsync()
    {
        await _observer.Writes.WriteAsync("t", [new("a", null, "{\"value\":1}"u8.ToArray())], null, default);
        await _observer.FlushAsync("t", default);
    }

    /// <summary>Creates a namespace with a table x of one row.</summary>
    private async Task<string> CreateTargetAsync()
    {
        string space = $"s{_bucket.Keys(StoreKeys.Roots).Length}";
        await _observer.Queries.QueryAsync(new($"CREATE TABLE {space}.x AS FROM t", TableAccess.Full), default);
        return space;
    }

    private async Task<string> DescribeAsync(string space) => string.Join(
        ' ',
        (await _observer.Definitions.ListAsync($"{space}.*", TableAccess.Full, default))
            .Select(table => $"{table.Name[(space.Length + 1)..]}={table.Statistics.Rows}"));
}
