using Cairn.Primitives.Resources;

namespace Cairn.Objects.Writes;

/// <summary>Runs the small writes of one request concurrently, so that they share round trips and the syncs of the drives.</summary>
/// <remarks>
/// Purpose: one request of a node at a time gets many workers. If all did, they would crowd out other requests, and exceed the
/// number of calls that a drive admits.
/// Concurrency: any caller.
/// </remarks>
public sealed class BatchWorkers(NodeSizing sizing)
{
    private const int UsualWorkers = 32;

    /// <summary>The 1,000 keys of the largest batch take five round trips.</summary>
    private const int MaxWorkers = 200;

    private bool _isWideBatchRunning;

    /// <summary>Handles all items. After an exception or a cancellation, no further item starts.</summary>
    public async Task RunAsync<T>(IReadOnlyList<T> items, Func<T, ValueTask> work, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(items);
        int usual = sizing.ScaleWorkers(UsualWorkers);
        bool isWide = items.Count > usual && !Interlocked.Exchange(ref _isWideBatchRunning, true);
        int workers = Math.Min(items.Count, isWide ? Math.Max(usual, MaxWorkers) : usual);
        int taken = -1;
        try
        {
            await Task.WhenAll(Enumerable.Range(0, workers).Select(_ => WorkAsync()));
        }
        finally
        {
            if (isWide)
            {
                Volatile.Write(ref _isWideBatchRunning, false);
            }
        }

        async Task WorkAsync()
        {
            // Otherwise the first worker would take all items that complete without waiting.
            await Task.Yield();
            try
            {
                for (int item = Interlocked.Increment(ref taken); item < items.Count; item = Interlocked.Increment(ref taken))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    await work(items[item]);
                }
            }
            finally
            {
                Volatile.Write(ref taken, items.Count);
            }
        }
    }
}
