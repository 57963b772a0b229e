using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Service;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Several nodes take rows for a table with a SERIAL key while the store fails.</summary>
[Trait("suite", "gate")]
public sealed class SerialStreamTests
{
    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0.03)]
    [InlineData(3, 0.1)]
    public void No_number_is_acknowledged_twice(ulong seed, double faultRate)
    {
        World world = new(seed);
        SimProcess root = world.Root;
        SimTableStore store = new(world, new MemoryBucket(root.Time), TableMutation.None);
        List<string?> ids = [];
        world.Run(async () =>
        {
            ModelEngine engine = new(store, root.Entropy);
            TableService[] nodes = [.. Enumerable.Range(0, 3).Select(_ => new TableService(new(
                store, engine, new() { NodeId = "" }, root.Time, root.Entropy, root.Work)))];
            QueryRequest create = new("CREATE TABLE t (n serial PRIMARY KEY)", TableAccess.Full)
            {
                Dialect = new() { IsPostgres = true, HasPostgresSemantics = true },
            };
            await nodes[0].Queries.QueryAsync(create, default);
            store.FaultRate = faultRate;
            await Task.WhenAll(Enumerable.Range(0, 9).Select(writer => WriteAsync(nodes[writer % nodes.Length])));
        });
        Assert.Distinct(ids);

        async Task WriteAsync(TableService node)
        {
            RowInput row = new(null, null, "{}"u8.ToArray());
            while (ids.Count < 100)
            {
                try
                {
                    ids.AddRange((await node.Writes.WriteAsync("t", [row, row], null, default)).Ids);
                }
                catch (TableException failure) when (faultRate > 0 && failure.Error == TableError.Unavailable)
                {
                    // The numbers of this request may stay unused.
                }
            }
        }
    }
}
