using System.Diagnostics;
using System.Globalization;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Tables;

/// <summary>A dashboard on a keyed table: at rest, with rows in the log, and under a stream with late rows and updates.</summary>
/// <param name="folder">Receives the files.</param>
/// <param name="duck">Makes the events, and is the baseline.</param>
/// <param name="rows">The size of the table.</param>
/// <param name="asked">May name ClickHouse as a second baseline.</param>
internal sealed class LiveEvents(string folder, EventRows duck, int rows, string[] asked)
{
    private const string Bucket = "cairn-tables";
    private const int Runs = 5;
    private const int BatchRows = 1_000;
    private const int StreamRate = 2_000;
    private const int StreamSeconds = 60;
    private const int SecondsPerDay = 86_400;

    private long _next = rows;

    private string Files => Path.Combine(folder, "events");

    public async Task MeasureAsync(TablesNode node)
    {
        await LoadAsync(node);
        Console.WriteLine($"{rows:N0} events take {await CountStoredBytesAsync(node) / 1e6:N0} MB. CPU time in ms, mean of {Runs} runs:");
        double[] resting = await MeasureQueriesAsync(sql => Cost.MeasureAsync(node, () => node.QueryAsync(sql)));
        await WriteAsync(node, isMixed: true);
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
        await StreamAsync(node);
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

    private static async Task<List<S3ListedObject>> ListAsync(S3Client store)
    {
        List<S3ListedObject> all = [];
        while ((await store.ListObjectsAsync(Bucket, new S3ListQuery { StartAfter = all.LastOrDefault()?.Key }, default)).Objects
            is { Count: > 0 } page)
        {
            all.AddRange(page);
        }

        return all;
    }

    private static async Task<long> CountStoredBytesAsync(TablesNode node)
    {
        using S3Client store = node.OpenStore();
        return (await ListAsync(store)).Sum(item => item.Size);
    }

    private static Task<byte[]> SetFlushIntervalAsync(TablesNode node, int seconds) => node.SendAsync(
        "tables/events/config", new StringContent($"{{\"flush_interval_seconds\":{seconds}}}"), HttpMethod.Put);

    /// <summary>Each query gets a node with an empty cache, whose size then shows what the query has fetched.</summary>
    private async Task MeasureFetchesAsync(string drives)
    {
        Console.WriteLine("MB fetched into an empty cache:");
        string cache = Path.Combine(folder, "cache");
        foreach ((string name, string sql) in Dashboard.Queries)
        {
            await using TablesNode cold = await TablesNode.StartAsync(drives, program: null, "--tables-cache-dir", cache);
            await cold.QueryAsync(sql);

            // The cached files are sparse.
            using Process usage = Process.Start(new ProcessStartInfo("du", ["-sk", cache]) { RedirectStandardOutput = true })!;
            long kibibytes = long.Parse((await usage.StandardOutput.ReadToEndAsync()).Split('\t')[0], CultureInfo.InvariantCulture);
            Console.WriteLine($"{name,-18}{kibibytes * 1024 / 1e6,10:N1}");
        }
    }

    private async Task LoadAsync(TablesNode node)
    {
        await node.QueryAsync(Dashboard.Create);
        await SetFlushIntervalAsync(node, 3_600);
        string piece = Path.Combine(folder, "piece.parquet");
        int old = rows - Dashboard.RecentRows;
        IEnumerable<string> pieces = Enumerable.Range(0, 12).Select(month =>
            Dashboard.Select(old * (long)month / 12, old * (month + 1L) / 12, $"(365 - 363 * i / {old}) * {SecondsPerDay}"));
        foreach (string select in pieces.Append(Dashboard.Select(old, rows, $"({rows} - i) / {Dashboard.RecentRows} * {SecondsPerDay}")))
        {
            duck.WriteParquet(select, piece);
            await node.LoadAsync("events", piece);
        }

        // The purge leaves only the current files in the bucket.
        await node.PostAsync("tables/events/compact", new { });
        await node.QueryAsync("ALTER TABLE events PURGE");
        Directory.CreateDirectory(Files);
        using S3Client store = node.OpenStore();
        foreach (S3ListedObject item in (await ListAsync(store)).Where(item => item.Key.EndsWith(".parquet", StringComparison.Ordinal)))
        {
            using S3Object read = await store.GetObjectAsync(Bucket, item.Key, null, default);
            await using FileStream copy = File.Create(Path.Combine(Files, Path.GetFileName(item.Key)));
            await read.Content.CopyToAsync(copy);
        }

        duck.Run($"CREATE OR REPLACE VIEW events AS FROM '{Files}/*.parquet'");
    }

    /// <summary>In a mixed batch, one row in a hundred is up to a year late, and another one replaces a stored row.</summary>
    private Task<byte[]> WriteAsync(TablesNode node, bool isMixed)
    {
        string lines = Path.Combine(folder, "batch.json");
        string select = isMixed
            ? Dashboard.Select(
                _next, _next += BatchRows, $"if(i % 100 = 1, a % 365 * {SecondsPerDay}, 0)", $"if(i % 100 = 2, b % {rows}, i)")
            : Dashboard.Select(_next, _next += BatchRows, "0");
        duck.Run($"COPY (SELECT * REPLACE (strftime(\"timestamp\", '%Y-%m-%dT%H:%M:%S.%fZ') AS \"timestamp\") FROM ({select})) "
            + $"TO '{lines}' (FORMAT json)");
        string records = string.Join(',', File.ReadLines(lines).Select(EventRows.ToRecord));
        return node.SendAsync("data/batch", new StringContent($"{{\"table\":\"events\",\"records\":[{records}]}}"));
    }

    private async Task MeasureFlushesAsync(TablesNode node, bool isMixed)
    {
        List<Cost> costs = [];
        for (int run = 0; run < 2 + Runs; run++)
        {
            await WriteAsync(node, isMixed);
            costs.Add(await Cost.MeasureAsync(node, () => node.PostAsync("tables/events/fold", new { })));
        }

        Console.WriteLine($"A flush of {BatchRows:N0} {(isMixed ? "rows of the stream" : "new keys")}: "
            + $"{Cost.Sum(costs[2..]).ProcessorMs / Runs:N0} ms of CPU time");
    }

    private async Task StreamAsync(TablesNode node)
    {
        await SetFlushIntervalAsync(node, 15);
        (long began, long first, double longestLog, int queries) = (Stopwatch.GetTimestamp(), _next, 0, 0);
        using CancellationTokenSource end = new(TimeSpan.FromSeconds(StreamSeconds));
        Cost cost = await Cost.MeasureAsync(node, () => Task.WhenAll(SendAsync(), AskAsync()));
        Console.WriteLine($"A stream of {(_next - first) / Stopwatch.GetElapsedTime(began).TotalSeconds:N0} rows a second beside {queries} "
            + $"queries: {cost.ProcessorMs / cost.ElapsedMs:F2} cores, at most {longestLog:N0} rows in the log, "
            + $"{await CountStoredBytesAsync(node) / 1e6:N0} MB stored");

        async Task SendAsync()
        {
            using PeriodicTimer timer = new(TimeSpan.FromSeconds((double)BatchRows / StreamRate));
            while (!end.IsCancellationRequested && await timer.WaitForNextTickAsync())
            {
                await WriteAsync(node, isMixed: true);
                longestLog = Math.Max(longestLog, await node.ReadMetricAsync("miniodb_buffer_size "));
            }
        }

        async Task AskAsync()
        {
            using PeriodicTimer timer = new(TimeSpan.FromSeconds(2));
            while (!end.IsCancellationRequested && await timer.WaitForNextTickAsync())
            {
                await node.QueryAsync(Dashboard.Queries[queries++ % Dashboard.Queries.Length].Sql);
            }
        }
    }
}
