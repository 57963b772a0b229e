using System.Collections.Concurrent;
using System.Globalization;
using Amazon.S3;
using Cairn.SystemTests.Chaos;
using Cairn.SystemTests.Harness;
using Xunit.Sdk;

namespace Cairn.SystemTests.Growth;

/// <summary>Clients that use objects, and one that adds rows to a table, through the nodes that serve.</summary>
/// <remarks>
/// Invariants: nothing is retried. A request may fail only if the test ended its node before the response arrived.
/// Each key has one writer, and all clients read it. Writers do not race here, because the outcome of the losing write
/// may be unknown while a drive is slow or offline, even in a store at rest. ChaosRun covers such races.
/// </remarks>
internal sealed class GrowthLoad(GrowingStore store, ChaosHistory history) : IAsyncDisposable
{
    private const int ObjectClients = 3;

    // Eight nodes and their clients must fit on two processors.
    private const int MaxPauseMs = 250;
    private const int MaxRowPauseMs = 1000;

    private readonly ChaosContents _contents = new();
    private readonly ConcurrentQueue<string> _failures = [];
    private readonly ConcurrentQueue<int> _acknowledgedRows = [];
    private readonly CancellationTokenSource _stop = new();
    private Task[] _workers = [];
    private int _sentRows;
    private int _successes;

    public async Task StartAsync()
    {
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(store.Nodes[0]));
        await client.PutBucketAsync(ChaosClient.Bucket);
        Assert.Null(await AddRowAsync(0));
        _workers =
        [
            RunAsync(AddRowAsync, MaxRowPauseMs),
            .. Enumerable.Range(1, ObjectClients)
                .Select(number => RunAsync(CreateClient(number).StepAsync, MaxPauseMs)),
        ];
    }

    /// <summary>Waits until the given number of further operations have succeeded.</summary>
    public async Task ExpectProgressAsync(int operations)
    {
        int goal = Volatile.Read(ref _successes) + operations;
        await Eventually.HoldsAsync(
            () => Volatile.Read(ref _successes) >= goal || _workers.Any(task => task.IsFaulted));
        await Task.WhenAll(_workers.Where(task => task.IsFaulted));
    }

    /// <summary>Ends the load, aborts its uploads, and checks that no running node failed a request.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_workers);
        Assert.True(_failures.IsEmpty, $"Requests to running nodes failed:\n{string.Join('\n', _failures)}");
        await CreateClient(0).AbortAllAsync();
    }

    /// <summary>Reads every object and every row through one node, and checks the whole history.</summary>
    public async Task VerifyAsync(int node, string situation)
    {
        await CreateClient(0).AuditAsync(node, situation);
        Assert.Null(history.FindViolation());
        string[] lines = await store.Tables[node].QueryAsync("SELECT n FROM journey ORDER BY n");
        int[] rows = [.. lines.Select(line => int.Parse(line, CultureInfo.InvariantCulture))];
        Assert.Equal(rows.Distinct(), rows);
        Assert.Empty(_acknowledgedRows.Except(rows));
        Assert.All(rows, row => Assert.InRange(row, 1, _sentRows));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();

        // An exception of a worker would hide the one that ends the test.
        await Task.WhenAny(Task.WhenAll(_workers));
        _stop.Dispose();
    }

    private ChaosClient CreateClient(int number) =>
        new($"client {number}", number, store.Nodes, _contents, history) { OwnKey = number };

    private async Task RunAsync(Func<int, Task<string?>> operate, int maxPauseMs)
    {
        while (!_stop.IsCancellationRequested)
        {
            await Task.Delay(Random.Shared.Next(maxPauseMs), CancellationToken.None);
            (int Node, int Term)[] serving =
            [
                .. Enumerable.Range(0, GrowingStore.NodeCount)
                    .Select(node => (Node: node, Term: store.GetTerm(node)))
                    .Where(candidate => candidate.Term != 0),
            ];
            if (serving.Length == 0)
            {
                continue;
            }

            (int target, int term) = serving[Random.Shared.Next(serving.Length)];
            if (await operate(target) is not { } failure)
            {
                Interlocked.Increment(ref _successes);
            }
            else if (store.GetTerm(target) == term)
            {
                _failures.Enqueue($"Node {target + 1}: {failure}");
                history.Remark($"Node {target + 1} failed a request: {failure}");
            }
        }
    }

    private async Task<string?> AddRowAsync(int node)
    {
        int row = ++_sentRows;
        try
        {
            await store.Tables[node].PostAsync("data", new { table = "journey", payload = new { n = row } });
        }
        catch (XunitException failure)
        {
            return failure.Message;
        }

        _acknowledgedRows.Enqueue(row);
        return null;
    }
}
