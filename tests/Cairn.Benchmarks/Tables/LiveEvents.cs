using Cairn.Client.S3;

namespace Cairn.Benchmarks.Tables;

/// <summary>A dashboard on a keyed table: at rest, with rows in the log, and under a stream with late rows and updates.</summary>
/// <param name="folder">Receives the files.</param>
/// <param name="duck">Makes the events, and is the baseline.</param>
/// <param name="rows">The size of the table.</param>
/// <param name="asked">May name ClickHouse as a second baseline.</param>
internal sealed class LiveEvents(string folder, EventRows duck, int rows, string[] asked)
{
    private const int Runs = 5;
    private const int StreamRate = 2_000;

    private readonly EventFeed _feed = new(folder, duck, rows, measures: 0);

    private string Files => Path.Combine(folder, "events");

    public async Task MeasureAsync(TablesNode node)
    {
        await LoadAsync(node);
        Console.WriteLine($"{rows:N0} events take {await node.CountStoredBytesAsync() / 1e6:N0} MB. CPU time in ms, mean of {Runs} runs:");
        double[] resting = await MeasureQueriesAsync(sql => Cost.MeasureAsync(node, () => node.QueryAsync(sql)));
        await _feed.TryWriteAsync(node, isMixed: true);
        double[] live = await MeasureQueriesAsync(sql => Cost.MeasureAsync(node, () => node.QueryAsync(sql)));
        double[] plain = await MeasureQueriesAsync(sql => Cost.MeasureAsync(() => duck.ReadRows(sql)));
        await using Rival? rival = asked.Contains("clickhouse") ? await Rival.StartClickHouseAsync(Files) : null;
        double[]? other = rival is null ? null : await MeasureQueriesAsync(rival.MeasureAsync);
        Console.WriteLine($"{"",-18}{"at rest",10}{"with a log",12}{"DuckDB",10}{(other is null ? "" : "  ClickHouse")}");
        foreach ((int index, string name) in Dashboard.Queries.Select(query => query.Name).Index())
        {
            Console.WriteLine($"{name,-18}{resting[index],10:N0}{live[index],12:N0}{plain[index],10:N0}{other?[index],12:N0}");
        }

        Console.WriteLine($"{"all",-18}{resting.Sum(),10:N0}{live.Sum(),12:N0}{plain.Sum(),10:N0}{other?.Sum(),12:N0}");
        await MeasureFlushesAsync(node, isMixed: false);
        await MeasureFlushesAsync(node, isMixed: true);
        await _feed.StreamAsync(node, StreamRate, TimeSpan.FromMinutes(1), [.. Dashboard.Queries.Select(query => query.Sql)]);
        await node.PostAsync("tables/events/compact", new { });
        await node.Process.StopAsync();
        await MeasureFetchesAsync(node.Folder);
        Directory.Delete(Files, recursive: true);
    }

    private static async Task<double[]> MeasureQueriesAsync(Func<string, Task<Cost>> measure)
    {
        List<double> means = [];
        foreach ((_, string sql) in Dashboard.Queries)
        {
            List<Cost> costs = [];
            for (int run = 0; run < 2 + Runs; run++)
            {
                costs.Add(await measure(sql));
            }

            means.Add(Cost.Sum(costs[2..]).ProcessorMs / Runs);
        }

        return [.. means];
    }

    /// <summary>Each query gets a node with an empty cache, whose size then shows what the query has fetched.</summary>
    private async Task MeasureFetchesAsync(string drives)
    {
        Console.WriteLine("MB fetched into an empty cache:");
        string cache = Path.Combine(folder, "cache");
        foreach ((string name, string sql) in Dashboard.Queries)
        {
            await using TablesNode cold = await TablesNode.StartAsync(drives, program: null, "--tables-cache-dir", cache);
            await cold.QueryAsync(sql);
            Console.WriteLine($"{name,-18}{await TablesNode.CountCachedBytesAsync(cache) / 1e6,10:N1}");
        }
    }

    private async Task LoadAsync(TablesNode node)
    {
        await _feed.LoadAsync(node, files: 12);

        // The purge leaves only the current files in the bucket.
        await node.QueryAsync("ALTER TABLE events PURGE");
        Directory.CreateDirectory(Files);
        using S3Client store = node.OpenStore();
        foreach (S3ListedObject item in (await node.ListAsync()).Where(item => item.Key.EndsWith(".parquet", StringComparison.Ordinal)))
        {
            using S3Object read = await store.GetObjectAsync(TablesNode.Bucket, item.Key, null, default);
            await using FileStream copy = File.Create(Path.Combine(Files, Path.GetFileName(item.Key)));
            await read.Content.CopyToAsync(copy);
        }

        duck.Run($"CREATE OR REPLACE VIEW events AS FROM '{Files}/*.parquet'");
    }

    private async Task MeasureFlushesAsync(TablesNode node, bool isMixed)
    {
        List<Cost> costs = [];
        for (int run = 0; run < 2 + Runs; run++)
        {
            await _feed.TryWriteAsync(node, isMixed);
            costs.Add(await Cost.MeasureAsync(node, () => node.PostAsync("tables/events/fold", new { })));
        }

        Console.WriteLine($"A flush of {EventFeed.BatchRows:N0} {(isMixed ? "rows of the stream" : "new keys")}: "
            + $"{Cost.Sum(costs[2..]).ProcessorMs / Runs:N0} ms of CPU time");
    }
}
