using Cairn.Primitives.Scheduling;

namespace Cairn.Benchmarks.Tables;

/// <summary>A keyed table that is five times as large as the cache of its small node: an aggregation, and a long stream.</summary>
/// <param name="folder">Receives the files.</param>
/// <param name="duck">Makes the events.</param>
/// <param name="minutes">The duration of the stream.</param>
internal sealed class WideEvents(string folder, EventRows duck, int minutes)
{
    private const int Rows = 11_000_000;
    private const int Rate = 2_000;

    private readonly EventFeed _feed = new(folder, duck, Rows, measures: 57);

    public string[] Flags =>
        ["--memory", "2GiB", "--tables-cache-size", "1024", "--tables-cache-dir", Cache, "--tables-query-seconds", "600"];

    private string Cache => Path.Combine(folder, "cache");

    public async Task MeasureAsync(TablesNode node)
    {
        Console.WriteLine($"Loading {Rows:N0} events.");
        await _feed.LoadAsync(node, files: 121);
        Console.WriteLine($"They take {await node.CountStoredBytesAsync() / 1_073_741_824.0:F1} GiB.");
        await AggregateAsync(node);
        await _feed.StreamAsync(node, Rate, TimeSpan.FromMinutes(minutes), queries: []);
        await _feed.StreamAsync(node, 2 * Rate, TimeSpan.FromMinutes(3), queries: []);
        await AggregateAsync(node);
    }

    private async Task AggregateAsync(TablesNode node)
    {
        IEnumerable<string> columns = Dashboard.Columns.Split(", ").Select(column => column.Split(' ')[0]).Concat(_feed.Measures);
        string sql = $"SELECT count(*), {string.Join(", ", columns.Select(name => $"max(hash(\"{name}\"))"))} FROM events";
        long began = TimeProvider.System.GetTimestamp(), largest = 0;
        Task<string[][]> query = node.QueryAsync(sql);
        while (!await query.EndsWithinAsync(TimeSpan.FromSeconds(1), TimeProvider.System))
        {
            largest = Math.Max(largest, await TablesNode.CountCachedBytesAsync(Cache));
        }

        if (await query is not [[var count, ..]] || count != $"{_feed.Keys}")
        {
            throw new InvalidOperationException($"The table does not have exactly {_feed.Keys} rows.");
        }

        Console.WriteLine($"An aggregation over all columns: {TimeProvider.System.GetElapsedTime(began).TotalSeconds:N0} s, "
            + $"at most {largest >> 20:N0} MiB in the cache");
    }
}
