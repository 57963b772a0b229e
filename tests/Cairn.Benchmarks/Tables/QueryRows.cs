using Cairn.Client.S3;
using static Cairn.Benchmarks.Tables.TablesArea;

namespace Cairn.Benchmarks.Tables;

/// <summary>The five queries on a loaded table of events, warm, cold, and as the first of a process.</summary>
/// <param name="folder">Has the node's drives.</param>
/// <param name="duck">The limit.</param>
/// <param name="asked">Names the other databases that take turns with Cairn.</param>
internal sealed class QueryRows(string folder, EventRows duck, string[] asked)
{
    private const int WarmUps = 2;
    private const int Runs = 9;
    private const int RivalRuns = 3;
    private const int FetchRuns = 3;
    private const string Bucket = "cairn-tables";

    public async Task MeasureAsync(TablesNode node)
    {
        await node.PostAsync("tables/events/compact", new { });
        (string local, double bytesPerMs) = await FetchAsync(node);
        duck.Run($"CREATE VIEW events AS FROM '{local}/*.parquet'; CREATE TABLE chunks AS FROM parquet_metadata('{local}/*.parquet')");
        duck.Run("INSERT INTO chunks (path_in_schema, total_compressed_size) "
            + "SELECT 'id filter', bloom_filter_length FROM chunks WHERE path_in_schema = 'id'");
        await using (Rival? clickHouse = asked.Contains("clickhouse") ? await Rival.StartClickHouseAsync(local) : null)
        await using (Rival? postgres = asked.Contains("postgresql") ? await Rival.StartPostgresAsync(local, duck) : null)
        {
            Console.WriteLine("All is loaded.");
            await CompareAsync(node, "DuckDB", Runs, sql => Task.Run(() => duck.Run(sql)));
            await CompareAsync(node, "ClickHouse on the same files", clickHouse, "files");
            await CompareAsync(node, "ClickHouse with a MergeTree", clickHouse, "events");
            await CompareAsync(node, "PostgreSQL", postgres, "events");
        }

        await node.Process.StopAsync();
        await MeasureColdAsync(bytesPerMs);
        foreach ((string name, string sql, string needed) in EventRows.Queries)
        {
            await MeasureFirstAsync(name, sql, CountBytes(needed), bytesPerMs);
        }
    }

    private static async Task CompareAsync(TablesNode node, string other, int runs, Func<string, Task> ask)
    {
        foreach ((string name, string sql, _) in EventRows.Queries)
        {
            List<(double, double)> pairs = [];
            for (int run = 0; run < WarmUps + runs; run++)
            {
                pairs.Add((await TimeAsync(() => node.PostAsync("query", new { sql })), await TimeAsync(() => ask(sql))));
            }

            Report($"{name}, warm, against {other}", "ms", pairs[WarmUps..]);
        }
    }

    private async Task CompareAsync(TablesNode node, string other, Rival? rival, string table)
    {
        if (rival is null)
        {
            return;
        }

        var counts = EventRows.Queries.ToDictionary(query => query.Sql, query => (long)duck.Run($"SELECT count(*) FROM ({query.Sql})")!);
        await CompareAsync(node, other, RivalRuns, async sql =>
        {
            if (await rival.CountAsync(sql.Replace("FROM events", $"FROM {table}", StringComparison.Ordinal)) != counts[sql])
            {
                throw new InvalidOperationException($"{other} does not give {counts[sql]} rows for {sql}");
            }
        });
    }

    private double CountBytes(string needed) => (double)duck.Run($"SELECT sum(total_compressed_size)::DOUBLE FROM chunks WHERE {needed}")!;

    /// <summary>A running node whose cached files are removed before each query. Each text is new to it, so it is parsed too.</summary>
    private async Task MeasureColdAsync(double bytesPerMs)
    {
        const string CacheSetting = "CAIRN_TABLES_CACHE_DIR";
        string cache = Directory.CreateDirectory(Path.Combine(folder, "cache")).FullName;
        Environment.SetEnvironmentVariable(CacheSetting, cache);
        await using TablesNode node = await TablesNode.StartAsync(Path.Combine(folder, "node"));
        Environment.SetEnvironmentVariable(CacheSetting, null);
        foreach ((string name, string sql, string needed) in EventRows.Queries)
        {
            double bytes = CountBytes(needed);
            List<(double, double)> pairs = [];
            for (int run = 0; run < WarmUps + Runs; run++)
            {
                Array.ForEach(Directory.GetFiles(cache, "*.parquet", SearchOption.AllDirectories), File.Delete);
                pairs.Add((await TimeAsync(() => node.PostAsync("query", new { sql = $"{sql} -- {run}" })),
                    (bytes / bytesPerMs) + await TimeAsync(() => duck.Run(sql))));
            }

            Report($"{name}, cold, against fetching {bytes / 1e6:N0} MB and the warm limit", "ms", pairs[WarmUps..]);
        }
    }

    /// <summary>A new process also compiles the code that reads files. Its worker is started by another table's query first.</summary>
    private async Task MeasureFirstAsync(string name, string sql, double bytes, double bytesPerMs)
    {
        List<(double, double)> pairs = [];
        for (int run = 0; run < 3; run++)
        {
            await using TablesNode node = await TablesNode.StartAsync(Path.Combine(folder, "node"));
            await node.PostAsync("data", new { table = "other", payload = new { run } });
            await node.PostAsync("query", new { sql = "FROM other" });
            pairs.Add((await TimeAsync(() => node.PostAsync("query", new { sql })),
                (bytes / bytesPerMs) + await TimeAsync(() => duck.Run(sql))));
        }

        Report($"{name}, cold and the first in its process, against the same", "ms", pairs);
    }

    /// <summary>Copies the table's current files out of the store: for each day the newest, which compaction has written.</summary>
    private async Task<(string Local, double BytesPerMs)> FetchAsync(TablesNode node)
    {
        using S3Client store = node.OpenStore();
        string local = Directory.CreateDirectory(Path.Combine(folder, "files")).FullName;
        S3ListedObject[] files = [.. (await store.ListObjectsAsync(Bucket, new S3ListQuery { Prefix = "tables/" }, default)).Objects
            .Where(item => item.Key.EndsWith(".parquet", StringComparison.Ordinal))
            .GroupBy(item => Path.GetDirectoryName(item.Key)).SelectMany(day => day.Count() > 8 ? day.TakeLast(1) : day)];
        // The first fetch also compiles code, which would make the limit too easy.
        double time = double.MaxValue;
        for (int run = 0; run < FetchRuns; run++)
        {
            Array.ForEach(Directory.GetFiles(local), File.Delete);
            time = Math.Min(time, await TimeAsync(CopyAsync));
        }

        Console.WriteLine($"{duck.Run($"SELECT count(*) FROM '{local}/*.parquet'"):N0} rows in {files.Length} files of "
            + $"{files.Sum(item => item.Size) / 1e6:N0} MB, below {local}");
        Console.WriteLine($"They were fetched in {time:N0} ms.");
        return (local, files.Sum(item => item.Size) / time);

        Task CopyAsync() => Parallel.ForEachAsync(files, async (item, stop) =>
        {
            using S3Object read = await store.GetObjectAsync(Bucket, item.Key, null, stop);
            await using FileStream copy = File.Create(Path.Combine(local, Path.GetFileName(item.Key)));
            await read.Content.CopyToAsync(copy, stop);
        });
    }
}
