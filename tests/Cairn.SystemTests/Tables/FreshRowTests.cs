using System.Diagnostics;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>A row that one node has acknowledged is in the next query of another node. The times are printed, and not judged.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class FreshRowTests
{
    private const int Rows = 1000;

    [Fact]
    public async Task A_cluster_shows_a_row_at_once_at_another_node_and_has_it_in_Parquet_after_a_minute()
    {
        TableClient[] clients = [.. Enumerable.Range(0, 4).Select(_ => new TableClient(FreePorts.Pick()) { HasBackups = false })];
        await using ProcessCluster cluster = ProcessCluster.Prepare(4, 1, number => clients[number].NodeEnvironment);
        await cluster.StartAsync();
        await MeasureAsync("a cluster of four nodes", clients[0], clients[1]);
        Array.ForEach(clients, client => client.Dispose());
    }

    [Fact]
    public async Task Two_nodes_over_one_store_show_a_row_at_once_and_have_it_in_Parquet_after_a_minute()
    {
        await using ProcessNode store = await ProcessNode.StartNewAsync();
        await using TableNodeProcess first = new(store, hasBackups: false), second = new(store, hasBackups: false);
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        await MeasureAsync("two nodes over one store", first.Client, second.Client);
    }

    private static async Task MeasureAsync(string name, TableClient writer, TableClient reader)
    {
        await Eventually.HoldsAsync(async () => await writer.IsHealthyAsync() && await reader.IsHealthyAsync());
        using ScratchFolder home = new();
        await new ForeignProgram("/usr/bin/curl", home.Location, new Dictionary<string, string>()).CallAsync(
            "-sSf", "-H", $"X-API-Key: {TableClient.Key}", $"{writer.Address}/v1/data", "-d", """{"table": "t", "payload": {"n": 1}}""");
        Stopwatch sinceFirst = Stopwatch.StartNew();
        List<double> timesMs = [];
        for (int row = 1; row <= Rows; row++)
        {
            if (row > 1)
            {
                await writer.PostAsync("data", new { table = "t", payload = new { n = row } });
            }

            long acknowledged = Stopwatch.GetTimestamp();
            string[] answer = await reader.QueryAsync("SELECT count(*), max(n)::int FROM t");
            timesMs.Add(Stopwatch.GetElapsedTime(acknowledged).TotalMilliseconds);
            Assert.Equal([$"{row},{row}"], answer);
        }

        double[] sorted = [.. timesMs.Order()];
        Measured.Write($"From the acknowledgement to the end of the query, {name}, {Rows} rows: first {timesMs[0]:F0} ms, "
            + $"p50 {sorted[Rows / 2]:F1} ms, p99 {sorted[(Rows * 99 / 100) - 1]:F1} ms");

        // Nobody asks for a fold, and the rows are too few to cause one: it is the fold that their age causes.
        await Eventually.HoldsAsync(async () => (await reader.GetAsync("tables/t"))["table_info"]!["snapshots"]!.AsArray().Count > 0);
        Assert.Empty((await reader.GetAsync("metadata/backups"))["backups"]!.AsArray());
        Assert.InRange(sinceFirst.Elapsed.TotalSeconds, 45, 85);
        Measured.Write($"The first row was in Parquet after {sinceFirst.Elapsed.TotalSeconds:F1} s.");
    }
}
