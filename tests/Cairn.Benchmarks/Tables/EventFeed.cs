using System.Diagnostics;

namespace Cairn.Benchmarks.Tables;

/// <summary>Fills the table of <see cref="Dashboard"/> with a year of events, and streams more of them.</summary>
/// <param name="folder">Receives the files.</param>
/// <param name="duck">Makes the events.</param>
/// <param name="rows">The size of the table before the stream.</param>
/// <param name="measures">The number of further columns, which hold random numbers.</param>
internal sealed class EventFeed(string folder, EventRows duck, int rows, int measures)
{
    public const int BatchRows = 1_000;

    private const int SecondsPerDay = 86_400;

    private long _next = rows;

    /// <summary>The number of different keys that have been written.</summary>
    public long Keys { get; private set; } = rows;

    public string[] Measures { get; } = [.. Enumerable.Range(0, measures).Select(number => $"m{number}")];

    public static Task SetFlushIntervalAsync(TablesNode node, int seconds) => node.SendAsync(
        "tables/events/config", new StringContent($"{{\"flush_interval_seconds\":{seconds}}}"), HttpMethod.Put);

    /// <summary>Creates the table, and loads the year from this many files, and the last day from another.</summary>
    public async Task LoadAsync(TablesNode node, int files)
    {
        await node.QueryAsync($"CREATE TABLE events ({Dashboard.Columns}{string.Concat(Measures.Select(name => $", {name} DOUBLE"))})");
        await SetFlushIntervalAsync(node, 3_600);
        string piece = Path.Combine(folder, "piece.parquet");
        int old = rows - Dashboard.RecentRows;
        IEnumerable<string> pieces = Enumerable.Range(0, files).Select(file =>
            Select(old * (long)file / files, old * (file + 1L) / files, $"(365 - 363 * i / {old}) * {SecondsPerDay}"));
        foreach (string select in pieces.Append(Select(old, rows, $"({rows} - i) / {Dashboard.RecentRows} * {SecondsPerDay}")))
        {
            duck.WriteParquet(select, piece);
            await node.LoadAsync("events", piece);
        }

        await node.PostAsync("tables/events/compact", new { });
    }

    /// <summary>In a mixed batch, one row in a hundred is up to a year late, and another one replaces a stored row.</summary>
    /// <returns>False if the node has refused the batch because its log is too long.</returns>
    public async Task<bool> TryWriteAsync(TablesNode node, bool isMixed)
    {
        string lines = Path.Combine(folder, "batch.json");
        string select = isMixed
            ? Select(_next, _next + BatchRows, $"if(i % 100 = 1, a % 365 * {SecondsPerDay}, 0)", $"if(i % 100 = 2, b % {rows}, i)")
            : Select(_next, _next + BatchRows, "0");
        duck.Run("COPY (SELECT id, strftime(\"timestamp\", '%Y-%m-%dT%H:%M:%S.%fZ') AS \"timestamp\", "
            + $"struct_pack(*COLUMNS(* EXCLUDE (id, \"timestamp\"))) AS payload FROM ({select})) TO '{lines}' (FORMAT json)");
        string records = string.Join(',', File.ReadLines(lines));
        if (!await node.TrySendAsync("data/batch", new StringContent($"{{\"table\":\"events\",\"records\":[{records}]}}")))
        {
            return false;
        }

        _next += BatchRows;
        Keys += isMixed ? BatchRows - BatchRows / 100 : BatchRows;
        return true;
    }

    /// <summary>Offers mixed batches at a rate while it asks the queries in turn, one every two seconds, and prints the result.</summary>
    public async Task StreamAsync(TablesNode node, int rate, TimeSpan duration, string[] queries)
    {
        await SetFlushIntervalAsync(node, 15);
        (long began, long first, double longestLog, int asked, int refused) = (Stopwatch.GetTimestamp(), _next, 0, 0, 0);
        using CancellationTokenSource end = new(duration);
        Cost cost = await Cost.MeasureAsync(node, () => Task.WhenAll(SendAsync(), AskAsync()));
        Console.WriteLine($"A stream of {(_next - first) / Stopwatch.GetElapsedTime(began).TotalSeconds:N0} rows a second beside {asked} "
            + $"queries: {cost.ProcessorMs / cost.ElapsedMs:F2} cores, at most {longestLog:N0} rows in the log, "
            + $"{refused} batches refused, {await node.CountStoredBytesAsync() / 1e6:N0} MB stored");

        // A batch that is late is sent at once, so that a slow response does not lower the offered rate.
        async Task SendAsync()
        {
            for (int batch = 1; !end.IsCancellationRequested; batch++)
            {
                TimeSpan rest = TimeSpan.FromSeconds((double)batch * BatchRows / rate) - Stopwatch.GetElapsedTime(began);
                await Task.Delay(rest > TimeSpan.Zero ? rest : TimeSpan.Zero);
                refused += await TryWriteAsync(node, isMixed: true) ? 0 : 1;
                longestLog = Math.Max(longestLog, await node.ReadMetricAsync("miniodb_buffer_size "));
            }
        }

        async Task AskAsync()
        {
            using PeriodicTimer timer = new(TimeSpan.FromSeconds(2));
            while (queries.Length > 0 && !end.IsCancellationRequested && await timer.WaitForNextTickAsync())
            {
                await node.QueryAsync(queries[asked++ % queries.Length]);
            }
        }
    }

    private string Select(long first, long end, string age, string key = "i") =>
        $"SELECT *{string.Concat(Measures.Select(name => $", random() AS {name}"))} FROM ({Dashboard.Select(first, end, age, key)})";
}
