using System.Diagnostics;
using System.Globalization;
using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.Tables;

/// <summary>Tables against their limits, which take turns with them in one run: DuckDB on local files, and the store's own puts.</summary>
internal sealed class TablesArea(string folder, EventRows duck)
{
    public const int DayRows = 1_000_000;

    private const int FlushRows = 100_000;

    private string Lines => Path.Combine(folder, "rows.json");

    private string Packed => Path.Combine(folder, "limit.parquet");

    /// <param name="args">
    /// Any of queries, lookup, load, import, rows, kafka, events, folds and many (default: all), and a number: the millions
    /// of rows to query (default: 20, or 10 for events), or the minutes of many (default: 6). With clickhouse or postgresql the
    /// queries run there too, and with --against PROGRAM lookups, loads and sources also run in another build. The part wide runs
    /// only alone, and its number is the minutes of its stream (default: 15).
    /// </param>
    public static int Run(string[] args)
    {
        string folder = Directory.CreateDirectory(ServerProcess.PickFolder(Path.GetTempPath())).FullName;
        using EventRows duck = new();
        TablesArea area = new(folder, duck);
        int? given = args.Select(text => int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : (int?)null).Max();
        string? other = args.SkipWhile(text => text != "--against").ElementAtOrDefault(1);
        (string Name, Func<TablesNode, Task> Measure)[] parts =
        [
            ("queries", node => area.QueryAsync(node, given ?? 20, args)), ("load", node => area.LoadAsync(node, other)),
            ("rows", WriteAsync),
            ("lookup", node => new IdLookups(folder, duck, other).MeasureAsync(node, given ?? 20)),
            ("import", new ParquetImports(folder, duck).MeasureAsync),
            ("kafka", node => other is null
                ? new KafkaRows(node).MeasureAsync(duck, area.Lines)
                : new KafkaRows(node).CompareAsync(duck, area.Lines, Path.Combine(folder, "other"), other)),
            ("events", node => new LiveEvents(folder, duck, (given ?? 10) * DayRows, args).MeasureAsync(node)),
            ("folds", area.FlushAsync), ("many", node => WriteManyAsync(node, given ?? 6)),
        ];
        try
        {
            if (args.Contains("wide"))
            {
                WideEvents wide = new(folder, duck, given ?? 15);
                area.OnNewNodeAsync(wide.MeasureAsync, wide.Flags).GetAwaiter().GetResult();
                return 0;
            }

            foreach (var part in parts.Where(part => args.Contains(part.Name) || !parts.Any(any => args.Contains(any.Name))))
            {
                area.OnNewNodeAsync(part.Measure).GetAwaiter().GetResult();
            }

            return 0;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    public static async Task<double> TimeAsync(Func<Task> work)
    {
        long began = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }

    public static Task<double> TimeAsync(Action work) => TimeAsync(() => Task.Run(work));

    public static void Report(string what, string unit, List<(double Ours, double Limit)> pairs)
    {
        Spread ratio = Spread.Of(pairs.Select(pair => pair.Ours / pair.Limit));
        Console.WriteLine($"{what}: {Spread.Of(pairs.Select(pair => pair.Ours)).Median:N0} {unit}, limit "
            + $"{Spread.Of(pairs.Select(pair => pair.Limit)).Median:N0}, {ratio.Median:F2}x ({ratio.Lowest:F2} to {ratio.Highest:F2})");
    }

    private static async Task WriteAsync(TablesNode node)
    {
        TimeSpan duration = TimeSpan.FromSeconds(4);
        await using ServerProcess bare = await ServerProcess.StartBareAsync(0);
        List<(double, double)> rows = [], empty = [], costs = [];
        for (int run = 0; run < 6; run++)
        {
            TimeSpan before = node.Process.ReadProcessorTime(), bareBefore = bare.ReadProcessorTime();
            double written = SingleRows.Measure(node.Port, SingleRows.Row, 64, duration);
            double cost = (node.Process.ReadProcessorTime() - before) / duration * 1e6 / written;
            double answered = SingleRows.Measure(new Uri(bare.Endpoint).Port, SingleRows.Empty, 64, duration);
            costs.Add((cost, (bare.ReadProcessorTime() - bareBefore) / duration * 1e6 / answered));
            string flags = $"--op put --size 4096 --clients 64 --objects 1000000 --warmup 0s --duration 4s --keep --prefix run{run}/";
            double puts = (await LoadGenerator.RunAsync(node.Process, flags)).OperationsPerSecond;
            rows.Add((written, puts));
            empty.Add((answered, puts));
        }

        Report("single rows from 64 clients against small puts", "a second", rows[3..]);
        Report("empty requests to a bare web server against small puts", "a second", empty[3..]);
        Report("processor time of the node for a row against that of the bare server", "us", costs[3..]);
    }

    private static async Task WriteManyAsync(TablesNode node, int minutes)
    {
        const int Tables = 1_000, Seconds = 30;
        Console.WriteLine($"without tables: {node.Process.ReadResidentMiB():N0} MiB");
        for (int round = 1; round <= minutes * 60 / Seconds; round++)
        {
            (double puts, int rows, long began) = (await node.ReadPutsAsync(), 0, Stopwatch.GetTimestamp());
            await Task.WhenAll(Enumerable.Range(0, Tables).Select(async table =>
            {
                await Task.Delay(table);
                using PeriodicTimer second = new(TimeSpan.FromSeconds(1));
                do
                {
                    await node.PostAsync("data", new { table = $"t{table}", payload = new { round } });
                    Interlocked.Increment(ref rows);
                }
                while (Stopwatch.GetElapsedTime(began).TotalSeconds < Seconds - 1 && await second.WaitForNextTickAsync());
            }));
            double elapsed = Stopwatch.GetElapsedTime(began).TotalSeconds;
            Console.WriteLine($"{Tables} tables, {round * Seconds} s: {rows / elapsed:N0} rows and "
                + $"{(await node.ReadPutsAsync() - puts) / elapsed:N0} puts a second, {node.Process.ReadResidentMiB():N0} MiB, "
                + $"{await node.ReadMetricAsync("miniodb_flush_duration_seconds_count"):N0} folds so far");
        }
    }

    private async Task OnNewNodeAsync(Func<TablesNode, Task> measure, params string[] flags)
    {
        string drives = Directory.CreateDirectory(Path.Combine(folder, "node")).FullName;
        await using (TablesNode node = await TablesNode.StartAsync(drives, program: null, flags))
        {
            await measure(node);
        }

        Directory.Delete(drives, recursive: true);
    }

    private Task SendLinesAsync(TablesNode node) => node.LoadAsync("events", Lines);

    private async Task LoadAsync(TablesNode node, string? otherProgram)
    {
        duck.Write(Lines, 0, DayRows);
        List<(double, double)> pairs = [];
        for (int run = 0; run < 6; run++)
        {
            pairs.Add((await TimeAsync(() => SendLinesAsync(node)), await TimeAsync(() => duck.Copy($"read_json('{Lines}')", Packed))));
        }

        Report("a million JSON lines", "ms", pairs[1..]);
        if (otherProgram is null)
        {
            return;
        }

        await using TablesNode other =
            await TablesNode.StartAsync(Directory.CreateDirectory(Path.Combine(folder, "other")).FullName, otherProgram);
        List<(Cost, Cost)> costs = [];
        for (int run = 0; run < 8; run++)
        {
            costs.Add((await MeasureAsync(node), await MeasureAsync(other)));
        }

        Cost.Report($"a million JSON lines against {otherProgram}", costs[2..]);

        Task<Cost> MeasureAsync(TablesNode loaded) => Cost.MeasureAsync(loaded, () => SendLinesAsync(loaded));
    }

    private async Task QueryAsync(TablesNode node, int days, string[] rivals)
    {
        for (int day = 0; day < days; day++)
        {
            duck.Write(Lines, day, DayRows);
            await SendLinesAsync(node);
        }

        await new QueryRows(folder, duck, rivals).MeasureAsync(node);
    }

    private async Task FlushAsync(TablesNode node)
    {
        duck.Write(Lines, 0, FlushRows);
        string[] batches = [.. File.ReadLines(Lines).Select(EventRows.ToRecord)
            .Chunk(10_000).Select(rows => string.Join(',', rows))];
        List<(double, double)> folds = [], compactions = [];
        for (int run = 0; run < 3; run++)
        {
            string table = $"folded{run}";
            await node.PostAsync(
                "tables", new { table_name = table, config = new { buffer_size = 1_000_000, flush_interval_seconds = 3600 } });
            for (int file = 0; file < 8; file++)
            {
                foreach (string batch in batches)
                {
                    await node.SendAsync("data/batch", new StringContent($"{{\"table\":\"{table}\",\"records\":[{batch}]}}"));
                }

                folds.Add((await TimeAsync(() => node.PostAsync($"tables/{table}/fold", new { })),
                    await TimeAsync(() => duck.Copy($"read_json('{Lines}')", Packed))));
            }

            string eight = $"read_parquet([{string.Join(',', Enumerable.Repeat($"'{Packed}'", 8))}])";
            compactions.Add((await TimeAsync(() => node.PostAsync($"tables/{table}/compact", new { })),
                await TimeAsync(() => duck.Copy(eight, Packed + ".all"))));
        }

        Report($"fold of {FlushRows:N0} rows", "ms", folds);
        Report("compaction of 8 such files", "ms", compactions);
    }
}
