using System.Collections.Concurrent;
using System.Diagnostics;
using Xunit;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>Runs seeds, and counts for each pair of features the passing seeds in which both have done something.</summary>
/// <param name="required">The names of features that every seed has, or after a minus, that none has.</param>
internal sealed class FeatureSweep(params string[] required)
{
    /// <summary>A seed mostly waits for the periods of background jobs.</summary>
    private const int ConcurrentSeeds = 8;

    private const int MaxFailures = 10;
    private const int MaxImportedTwice = 5;

    /// <summary>It only guards against a hang.</summary>
    private static readonly TimeSpan SeedLimit = TimeSpan.FromMinutes(10);

    private readonly string[] _names =
        [.. Feature.CreateAll().Select(feature => feature.Name).Where(name => !required.Contains($"-{name}"))];
    private readonly ConcurrentQueue<SortedSet<string>> _passed = [];
    private readonly ConcurrentQueue<string> _failures = [];
    private int _importedTwice;

    public string[] MissingPairs =>
    [
        .. _names.SelectMany((first, index) => _names.Skip(index + 1)
            .Where(second => Count(first, second) == 0).Select(second => $"{first}+{second}")),
    ];

    public async Task RunAsync(IEnumerable<ulong> seeds)
    {
        var clock = Stopwatch.StartNew();
        await Parallel.ForEachAsync(
            seeds.TakeWhile(_ => _failures.Count < MaxFailures),
            new ParallelOptions { MaxDegreeOfParallelism = ConcurrentSeeds },
            async (seed, _) => await RunAsync(seed));
        int pairs = _names.Length * (_names.Length - 1) / 2;
        Console.WriteLine(string.Join('\n', (string[])
        [
            $"{_passed.Count} seeds passed in {clock.Elapsed.TotalSeconds:F0} seconds, and covered {pairs - MissingPairs.Length} "
            + $"of {pairs} pairs of features. The seeds of each pair, with + for more than nine:",
            .. _names.Select((first, index) =>
                $"{first,20} {string.Join(' ', _names.Take(index + 1).Select(other => Show(first, other)))}"),
        ]));
        Assert.True(_failures.IsEmpty, string.Join('\n', _failures));
    }

    private async Task RunAsync(ulong seed)
    {
        FeatureRun run = new(seed, required);
        Exception? failure = await Record.ExceptionAsync(() => run.RunAsync().WaitAsync(SeedLimit));
        string history = string.Join('\n', run.AllStores.Select(store => $"{store} {store.View}").Prepend(run.Describe()));
        Exception? unclean = await Record.ExceptionAsync(() => run.DisposeAsync().AsTask().WaitAsync(SeedLimit));
        if (failure is ImportedTwiceException && unclean is null && Interlocked.Increment(ref _importedTwice) <= MaxImportedTwice)
        {
            Console.WriteLine($"Excused: Seed {seed} ends early. {failure.Message}");
            return;
        }

        if ((failure ?? unclean) is { } cause)
        {
            Console.WriteLine($"Seed {seed} fails: {cause.Message}\n{history}\n{cause}\n");
            _failures.Enqueue($"Seed {seed} fails: {cause.Message}");
            return;
        }

        _passed.Enqueue(run.Used);
    }

    private int Count(string first, string second) => _passed.Count(used => used.Contains(first) && used.Contains(second));

    private char Show(string first, string second) => ".123456789+"[Math.Min(Count(first, second), 10)];
}
