using Cairn.Objects.Caching;
using Cairn.Objects.Engine;

namespace Cairn.Objects.Changes;

/// <summary>Tells readers on all nodes that the log has grown, so that they need not keep asking the drives.</summary>
/// <remarks>Failure: news can get lost, so a reader also looks after <see cref="Patience"/>. Concurrency: any caller.</remarks>
internal sealed class ChangeNews(StoreEngine engine, ICachePeers? peers)
{
    /// <summary>Sent to other nodes like the name of a changed record. No bucket and no document is named so.</summary>
    public const string Record = "!changes";

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly List<TaskCompletionSource> _waiters = [];
    private long _count;

    /// <summary>Take this before reading the log.</summary>
    public (long Count, long Time) GetMark() => (Interlocked.Read(ref _count), engine.Environment.Time.GetTimestamp());

    /// <summary>Whether a reader that found the end of the log at the mark should look again.</summary>
    public bool HasAnySince((long Count, long Time) mark) =>
        Interlocked.Read(ref _count) != mark.Count || engine.Environment.Time.GetElapsedTime(mark.Time) >= Patience;

    /// <summary>Waits until there is news since the mark, or until the timeout has passed.</summary>
    public async Task WaitAsync((long Count, long Time) mark, TimeSpan timeout, CancellationToken stopping)
    {
        TaskCompletionSource waiter = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using ITimer timer = engine.Environment.Time.CreateTimer(_ => waiter.TrySetResult(), null, timeout, Timeout.InfiniteTimeSpan);
        using CancellationTokenRegistration stop = stopping.Register(() => waiter.TrySetResult());
        lock (_gate)
        {
            _waiters.Add(waiter);
        }

        // The waiter is registered first, so news that arrives after this check wakes it.
        if (!HasAnySince(mark))
        {
            await waiter.Task;
        }

        lock (_gate)
        {
            _waiters.Remove(waiter);
        }

        stopping.ThrowIfCancellationRequested();
    }

    public void Receive()
    {
        Interlocked.Increment(ref _count);
        lock (_gate)
        {
            _waiters.ForEach(static waiter => waiter.TrySetResult());
        }
    }

    public void Announce()
    {
        Receive();
        if (peers is not null)
        {
            engine.Background.Start(stopping => peers.TryForgetAsync(Record, stopping).AsTask());
        }
    }
}
