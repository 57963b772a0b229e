using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Log, fold, commit, compaction and restore of tables under kills and a failing store.</summary>
[Trait("suite", "sim")]
public sealed class TableSeedTests
{
    [Fact]
    public void Every_acknowledged_row_is_there_exactly_once() =>
        Sweep.Pass(16, seed => TablesRun.Run(new World(seed), TableMutation.None));

    [Theory]
    [MemberData(nameof(TableRebuildTests.Scripts), MemberType = typeof(TableRebuildTests))]
    public void A_rebuild_neither_loses_nor_doubles_a_row(string script) => TableRebuildTests.Run(script, seeds: 400);

    [Theory]
    [InlineData(nameof(TableMutation.BlindCommit))]
    [InlineData(nameof(TableMutation.EarlyRoot))]
    [InlineData(nameof(TableMutation.EarlyAnswer))]
    public void A_store_that_breaks_its_promise_is_caught(string mutation) => Sweep.Catch(
        seed => TablesRun.Run(new World(seed), Enum.Parse<TableMutation>(mutation)), "The row .* must be between");

    [Fact]
    public void Every_kafka_message_becomes_one_row() =>
        Sweep.Pass(60, seed => SourcesRun.Run(new World(seed), TableMutation.None));

    [Fact]
    public void Tables_replay_a_seed_exactly()
    {
        World first = new(3), second = new(3);
        TablesRun.Run(first, TableMutation.None);
        TablesRun.Run(second, TableMutation.None);
        Assert.Equal(first.Trace.Hash, second.Trace.Hash);
    }
}
