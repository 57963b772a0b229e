using System.Collections.Concurrent;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>Three nodes write, query, fold and compact one table while nodes, SQL workers and the store are killed.</summary>
/// <remarks>
/// Purpose: each query is compared request by request, because in a total new rows would make up for missing ones.
/// Not checked: a loss of power, since a killed process leaves its page cache behind. The simulation has that.
/// </remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "system")]
public sealed class TableKillTests
{
    private const string Census = "SELECT request::int, count(*), count(DISTINCT part) FROM t GROUP BY ALL";

    private static readonly int Kills = int.Parse(Environment.GetEnvironmentVariable("CAIRN_TABLE_KILLS") ?? "6");

    private readonly ConcurrentDictionary<int, bool> _acknowledged = new();

    // Requests that were acknowledged, or that a query has shown. Every later query must have them.
    private readonly ConcurrentDictionary<int, bool> _due = new();
    private TableClient[] _clients = [];
    private int _requests;
    private int _repeats;
    private int _queries;
    private int _folds;
    private int _compactions;
    private volatile bool _isOver;

    [Fact]
    public async Task Every_acknowledged_row_is_there_exactly_once_whatever_is_killed()
    {
        await using ProcessNode store = await ProcessNode.StartNewAsync();
        await using TableNodeProcess first = new(store), second = new(store), third = new(store);
        TableNodeProcess[] nodes = [first, second, third];
        await Task.WhenAll(nodes.Select(node => node.StartAsync()));
        _clients = [.. nodes.Select(node => node.Client)];
        await first.Client.PostAsync("data/batch", Batch(Interlocked.Increment(ref _requests)));
        Acknowledge(1);

        Task[] load =
        [
            RepeatAsync(1, 40, WriteOnceAsync), RepeatAsync(2, 40, WriteOnceAsync),
            RepeatAsync(3, 40, Producer("a")), RepeatAsync(4, 40, Producer("b")),
            RepeatAsync(5, 150, AskAsync), RepeatAsync(6, 150, AskAsync),
            RepeatAsync(7, 400, FlushAsync), RepeatAsync(8, 400, FlushAsync), RepeatAsync(9, 400, CompactAsync),
        ];
        try
        {
            await KillRepeatedlyAsync(store, nodes, load);
            await Eventually.HoldsAsync(() => load.Any(task => task.IsCompleted) || _compactions > 0);
        }
        finally
        {
            _isOver = true;
            await Task.WhenAll(load);
        }

        // The rows are the same at every node, also after the log has become Parquet.
        int rows = Compare([.. _due.Keys], await first.Client.QueryAsync(Census));
        await second.Client.PostAsync("tables/t/fold");
        foreach (TableClient client in _clients)
        {
            rows = Compare([.. _due.Keys], await client.QueryAsync(Census));
        }

        Measured.Write($"{Kills} kills; {_acknowledged.Count} of {_requests} requests acknowledged, {_due.Count} stored with {rows} rows; "
            + $"{_repeats} repeats by producers; {_queries} queries compared; {_folds} folds; {_compactions} compactions");
    }

    private static int RowsOf(int request) => 1 + (request % 7);

    private static object Batch(int request) =>
        new { table = "t", records = Enumerable.Range(0, RowsOf(request)).Select(part => new { payload = new { request, part } }) };

    /// <summary>Of six kills, one hits a SQL worker and one the store.</summary>
    private async Task KillRepeatedlyAsync(ProcessNode store, TableNodeProcess[] nodes, Task[] load)
    {
        Random random = new(21);
        for (int kill = 0; kill < Kills && !load.Any(task => task.IsCompleted); kill++)
        {
            (int acknowledged, int queries, int folds) = (_acknowledged.Count, _queries, _folds);
            await Eventually.HoldsAsync(() =>
                load.Any(task => task.IsCompleted) || (_acknowledged.Count > acknowledged + 8 && _queries > queries && _folds > folds));
            if (kill > 0 && kill % 20 == 0)
            {
                Measured.Write($"{kill} kills so far, and {_queries} queries compared");
            }

            TableNodeProcess victim = nodes[random.Next(nodes.Length)];
            switch (kill % 6)
            {
                case 2:
                    await Eventually.HoldsAsync(victim.KillWorker);
                    break;
                case 4:
                    await store.KillAsync();
                    await store.StartAsync();
                    break;
                default:
                    await victim.KillAsync();
                    await victim.StartAsync();
                    break;
            }
        }
    }

    /// <summary>Runs a step again and again, each time at any node. The pauses only limit the load.</summary>
    private async Task RepeatAsync(int seed, int meanPauseMs, Func<TableClient, Task> step)
    {
        Random random = new(seed);
        while (!_isOver)
        {
            await step(_clients[random.Next(_clients.Length)]);
            await Task.Delay(random.Next(2 * meanPauseMs), TestContext.Current.CancellationToken);
        }
    }

    /// <summary>A plain writer never repeats a request. Without an answer, its rows are all there or all missing.</summary>
    private async Task WriteOnceAsync(TableClient client)
    {
        int request = Interlocked.Increment(ref _requests);
        if (await client.TryPostAsync("data/batch", Batch(request)) is not null)
        {
            Acknowledge(request);
        }
    }

    /// <summary>A producer repeats a request until it is acknowledged, and every tenth one once more, as if the answer were lost.</summary>
    private Func<TableClient, Task> Producer(string name)
    {
        (int sequence, int request) = (1, Interlocked.Increment(ref _requests));
        return async client =>
        {
            if (await client.TryPostAsync("data/batch", Batch(request), (name, sequence)) is null
                || (Acknowledge(request) && sequence % 10 == 0))
            {
                Interlocked.Increment(ref _repeats);
            }
            else
            {
                (sequence, request) = (sequence + 1, Interlocked.Increment(ref _requests));
            }
        };
    }

    private bool Acknowledge(int request)
    {
        _due[request] = true;
        return _acknowledged.TryAdd(request, true);
    }

    private async Task AskAsync(TableClient client)
    {
        int[] due = [.. _due.Keys];
        if (await client.TryQueryAsync(Census) is { } lines)
        {
            Compare(due, lines);
            Interlocked.Increment(ref _queries);
        }
    }

    /// <returns>The number of rows.</returns>
    private int Compare(int[] due, string[] lines)
    {
        HashSet<int> shown = [];
        foreach (string line in lines)
        {
            int request = int.Parse(line.Split(',')[0]);
            Assert.Equal($"{request},{RowsOf(request)},{RowsOf(request)}", line);
            shown.Add(request);
            _due.TryAdd(request, true);
        }

        Assert.Empty(due.Except(shown));
        return shown.Sum(RowsOf);
    }

    private async Task FlushAsync(TableClient client) =>
        Interlocked.Add(ref _folds, await client.TryPostAsync("tables/t/fold") is null ? 0 : 1);

    private async Task CompactAsync(TableClient client) => Interlocked.Add(ref _compactions, Math.Sign(await client.TryCompactAsync("t")));
}
