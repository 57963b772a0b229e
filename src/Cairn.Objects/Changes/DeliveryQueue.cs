using Cairn.Objects.Engine;

namespace Cairn.Objects.Changes;

/// <summary>Keeps many items in flight to one target, in order for each key.</summary>
/// <remarks>
/// Invariants: an item starts only when all earlier items of its key are done. A page is finished only when all its items and all
/// earlier pages are, so a position never passes an undelivered item.
/// Failure: while the target fails as a whole, each run sends only the oldest waiting item, to find out whether the target is back.
/// Concurrency: one caller at a time. Items start only within <see cref="RunAsync"/>, but stay in flight between calls. A queue therefore
/// outlives its worker, and the next worker for the target begins with <see cref="ClearAsync"/>.
/// See: docs/design/change-log.md.
/// </remarks>
/// <param name="log">The change log of the store.</param>
/// <param name="keyOf">Returns the key of an item.</param>
public sealed class DeliveryQueue<TItem, TOutcome>(ChangeLog log, Func<TItem, string> keyOf)
{
    /// <summary>Several times the largest window, and a few MiB with the longest keys.</summary>
    private const int MaxItems = 4096;

    /// <summary>Limits how far delivery runs ahead of a slow item, and so what a crash repeats. This is minutes of steady writes.</summary>
    private const int MaxPages = 1024;

    /// <summary>After this time, a run returns so that the worker can read the log and save its checkpoint.</summary>
    private static readonly TimeSpan RunTime = TimeSpan.FromMilliseconds(100);

    private readonly StoreEngine _engine = log.Engine;
    private readonly DeliveryWindow _window = new();
    private readonly Queue<Page> _pages = new();
    private readonly Dictionary<string, Entry> _lastOfKey = new(StringComparer.Ordinal);
    private readonly PriorityQueue<Entry, long> _ready = new();
    private readonly Dictionary<string, Task<TOutcome>> _inFlight = new(StringComparer.Ordinal);
    private long _added;
    private int _count;

    // Sends end on any thread. The lock protects the two fields after it.
    private readonly Lock _gate = new();
    private readonly Queue<Entry> _ended = new();
    private TaskCompletionSource? _waiter;

    /// <summary>The reason why the target fails as a whole, or null if it works.</summary>
    public string? Error { get; private set; }

    public bool IsEmpty => _pages.Count == 0;

    public bool IsFull => _count >= MaxItems || _pages.Count >= MaxPages;

    /// <summary>The time of the oldest unfinished page, or null if there is no such page or it has no time.</summary>
    public DateTimeOffset? WaitingSince => _pages.TryPeek(out Page? page) ? page.Since : null;

    /// <summary>If this is false, the caller may send the key itself until its next call of <see cref="RunAsync"/>.</summary>
    public bool IsInFlight(string key) => _inFlight.ContainsKey(key);

    /// <summary>Adds a page of the log or of a listing.</summary>
    /// <param name="items">The items in their order. There may be none.</param>
    /// <param name="since">The time of the oldest change, if it is known.</param>
    /// <param name="finish">Is called when this page and all earlier ones are done.</param>
    public void Add(IReadOnlyList<TItem> items, DateTimeOffset? since, Action finish)
    {
        Page page = new(since, finish) { Remaining = items.Count };
        _pages.Enqueue(page);
        _count += items.Count;
        foreach (TItem item in items)
        {
            Entry entry = new(item, keyOf(item), page, _added++);
            if (_lastOfKey.TryGetValue(entry.Key, out Entry? previous))
            {
                previous.Next = entry;
            }
            else
            {
                _ready.Enqueue(entry, entry.Number);
            }

            _lastOfKey[entry.Key] = entry;
        }

        FinishPages();
    }

    /// <summary>Settles the sends that have ended and starts further ones, for a short time.</summary>
    /// <param name="sender">The worker.</param>
    /// <param name="hasMore">The caller has more pages to add, so the run does not wait for sends unless the target fails.</param>
    /// <param name="stopping">Also cancels the sends that this run starts.</param>
    public async ValueTask RunAsync(IDeliverySender<TItem, TOutcome> sender, bool hasMore, CancellationToken stopping)
    {
        TimeProvider time = _engine.Environment.Time;
        long started = time.GetTimestamp();
        int limit = sender.MaxInFlight;
        if (Error is not null)
        {
            await ProbeAsync(sender, limit, stopping);
        }

        while (true)
        {
            await SettleAsync(sender, limit, stopping);
            while (Error is null && _ready.Count > 0 && _inFlight.Count < Math.Min(limit, _window.Size))
            {
                Start(sender, stopping);
            }

            if (hasMore || Error is not null || _inFlight.Count == 0 || time.GetElapsedTime(started) >= RunTime)
            {
                return;
            }

            await WaitAsync(RunTime);
        }
    }

    /// <summary>Drops all pages without finishing them, and waits until nothing is in flight.</summary>
    /// <param name="sender">Settles the items that were in flight. Null discards their outcomes.</param>
    /// <param name="error">The last known error of the target, which stands until a probe succeeds.</param>
    /// <param name="stopping">Is passed to the sender.</param>
    public async ValueTask ClearAsync(IDeliverySender<TItem, TOutcome>? sender, string? error, CancellationToken stopping)
    {
        _pages.Clear();
        _lastOfKey.Clear();
        _ready.Clear();
        (_count, Error) = (0, error);
        while (_inFlight.Count > 0)
        {
            await WaitAsync(Timeout.InfiniteTimeSpan);
            while (TakeEnded() is var (entry, send))
            {
                try
                {
                    TOutcome outcome = await send;
                    if (sender is not null)
                    {
                        await sender.SettleAsync(entry.Item, outcome, stopping);
                    }
                }
                catch (IOException)
                {
                    // The item's page is unfinished, so the item will be read and sent again.
                    continue;
                }
            }
        }
    }

    private async ValueTask ProbeAsync(IDeliverySender<TItem, TOutcome> sender, int limit, CancellationToken stopping)
    {
        await SettleAsync(sender, limit, stopping);
        if (!_ready.TryPeek(out Entry? probe, out _))
        {
            Error = null;
            return;
        }

        Start(sender, stopping);
        while (IsInFlight(probe.Key))
        {
            await WaitAsync(Timeout.InfiniteTimeSpan);
            await SettleAsync(sender, limit, stopping);
        }

        if (probe.IsDone)
        {
            Error = null;
        }
    }

    private void Start(IDeliverySender<TItem, TOutcome> sender, CancellationToken stopping)
    {
        Entry entry = _ready.Dequeue();
        _inFlight.Add(entry.Key, SendAsync(sender, entry, stopping));
    }

    private async Task<TOutcome> SendAsync(IDeliverySender<TItem, TOutcome> sender, Entry entry, CancellationToken stopping)
    {
        try
        {
            return await _engine.Background.RunAsync(token => sender.SendAsync(entry.Item, token), stopping);
        }
        finally
        {
            lock (_gate)
            {
                _ended.Enqueue(entry);
                _waiter?.TrySetResult();
            }
        }
    }

    private async ValueTask SettleAsync(IDeliverySender<TItem, TOutcome> sender, int limit, CancellationToken stopping)
    {
        while (TakeEnded() is var (entry, send))
        {
            string? error;
            try
            {
                (entry.IsDone, error) = await sender.SettleAsync(entry.Item, await send, stopping);
            }
            catch (IOException failure)
            {
                error = failure.Message;
            }
            finally
            {
                Release(entry);
            }

            if (entry.IsDone)
            {
                _window.Grow(limit);
            }
            else if (error is not null && Error is null)
            {
                _window.Shrink();
            }

            Error = error ?? Error;
        }
    }

    /// <summary>Makes the next item of the entry's key ready. Unless the entry is done, that is the entry itself.</summary>
    private void Release(Entry entry)
    {
        if (!entry.IsDone)
        {
            _ready.Enqueue(entry, entry.Number);
            return;
        }

        if (entry.Next is { } next)
        {
            _ready.Enqueue(next, next.Number);
        }
        else
        {
            _lastOfKey.Remove(entry.Key);
        }

        _count--;
        entry.Page.Remaining--;
        FinishPages();
    }

    private void FinishPages()
    {
        while (_pages.TryPeek(out Page? page) && page.Remaining == 0)
        {
            _pages.Dequeue().Finish();
        }
    }

    private (Entry Entry, Task<TOutcome> Send)? TakeEnded()
    {
        lock (_gate)
        {
            return _ended.TryDequeue(out Entry? entry) && _inFlight.Remove(entry.Key, out Task<TOutcome>? send) ? (entry, send) : null;
        }
    }

    /// <summary>Waits until a send has ended. A stop cancels the sends, and so ends the wait too.</summary>
    private async ValueTask WaitAsync(TimeSpan timeout)
    {
        TaskCompletionSource waiter = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_ended.Count > 0)
            {
                return;
            }

            _waiter = waiter;
        }

        using ITimer timer = _engine.Environment.Time.CreateTimer(_ => waiter.TrySetResult(), null, timeout, Timeout.InfiniteTimeSpan);
        await waiter.Task;
    }

    private sealed record Page(DateTimeOffset? Since, Action Finish)
    {
        public int Remaining { get; set; }
    }

    private sealed record Entry(TItem Item, string Key, Page Page, long Number)
    {
        /// <summary>The next item of the same key.</summary>
        public Entry? Next { get; set; }

        public bool IsDone { get; set; }
    }
}
