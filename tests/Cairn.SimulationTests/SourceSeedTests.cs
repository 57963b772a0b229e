using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>The commit of Kafka offsets under kills, rival consumers, restores and a failing store.</summary>
[Trait("suite", "gate")]
public sealed class SourceSeedTests
{
    [Fact]
    public void Every_message_becomes_one_row() =>
        Sweep.Pass(6, seed => SourcesRun.Run(new World(seed), TableMutation.None));

    [Theory]
    [InlineData(nameof(TableMutation.OffsetAfterRows), "has repeated message")]
    [InlineData(nameof(TableMutation.OffsetBeforeRows), "has lost message")]
    public void Offsets_that_are_stored_apart_from_the_rows_are_caught(string mutation, string finding) =>
        Sweep.Catch(seed => SourcesRun.Run(new World(seed), Enum.Parse<TableMutation>(mutation)), finding);

    [Fact]
    public void A_seed_replays_exactly()
    {
        World first = new(3), second = new(3);
        SourcesRun.Run(first, TableMutation.None);
        SourcesRun.Run(second, TableMutation.None);
        Assert.Equal(first.Trace.Hash, second.Trace.Hash);
    }
}
