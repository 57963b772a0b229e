using System.Threading.Channels;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Control;

/// <summary>Schedules the passes over the resources of one kind.</summary>
/// <remarks>
/// Invariants: a resource is queued at most once, which bounds the queue, and at most one worker has it. A resource that is added
/// while a worker has it gets another pass afterwards. The resources of one store get only a few workers at a time, so that a store
/// that hangs does not delay the others.
/// </remarks>
internal sealed class WorkQueue(TimeProvider time)
{
    // More would gain little, because all changes of keys rewrite one document of the store.
    public const int MaxPassesPerStore = 4;

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<ResourceKey, Entry> _entries = [];
    private readonly Channel<ResourceKey> _due = Channel.CreateUnbounded<ResourceKey>();

    // The store of each pass that is running or about to, and for each store, the due resources that wait for such a pass to end.
    private readonly Dictionary<ResourceKey, ResourceKey> _running = [];
    private readonly Dictionary<ResourceKey, Queue<ResourceKey>> _deferred = [];

    /// <summary>Makes a resource due. If the store is omitted, the resource keeps the one that it had.</summary>
    public void Add(ResourceKey key, ResourceKey? store = null)
    {
        lock (_gate)
        {
            Entry entry = _entries[key] = _entries.GetValueOrDefault(key) ?? new Entry();
            entry.Store = store ?? entry.Store;
            entry.Timer?.Dispose();
            if (!entry.IsDue && !entry.IsTaken)
            {
                _due.Writer.TryWrite(key);
            }

            entry.IsDue = true;
        }
    }

    /// <summary>Waits for a resource, which the caller returns with Complete or Fail.</summary>
    public async Task<ResourceKey> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            ResourceKey key = await _due.Reader.ReadAsync(cancellationToken);
            if (TryTake(key))
            {
                return key;
            }
        }
    }

    /// <summary>Returns the store of a resource that the caller has taken.</summary>
    public ResourceKey? FindStore(ResourceKey key)
    {
        lock (_gate)
        {
            return _entries[key].Store;
        }
    }

    /// <summary>Schedules the next pass, or forgets the resource if the delay is null.</summary>
    public void Complete(ResourceKey key, TimeSpan? delay)
    {
        lock (_gate)
        {
            _entries[key].Backoff = FirstBackoff;
            Release(key, delay);
        }
    }

    public void Fail(ResourceKey key)
    {
        lock (_gate)
        {
            Entry entry = _entries[key];
            Release(key, entry.Backoff);
            entry.Backoff = entry.Backoff * 2 < MaxBackoff ? entry.Backoff * 2 : MaxBackoff;
        }
    }

    private bool TryTake(ResourceKey key)
    {
        lock (_gate)
        {
            Entry entry = _entries[key];
            if (entry.Store is { } store && !_running.ContainsKey(key))
            {
                if (_running.Values.Count(other => other == store) >= MaxPassesPerStore)
                {
                    _deferred.TryAdd(store, []);
                    _deferred[store].Enqueue(key);
                    return false;
                }

                _running[key] = store;
            }

            entry.IsDue = false;
            entry.IsTaken = true;
            return true;
        }
    }

    private void Release(ResourceKey key, TimeSpan? delay)
    {
        if (_running.Remove(key, out ResourceKey? store) && _deferred.TryGetValue(store, out Queue<ResourceKey>? waiting))
        {
            // The slot is handed over, so that a resource that became due later cannot take it.
            ResourceKey next = waiting.Dequeue();
            _running[next] = store;
            _due.Writer.TryWrite(next);
            if (waiting.Count == 0)
            {
                _deferred.Remove(store);
            }
        }

        Entry entry = _entries[key];
        entry.IsTaken = false;
        if (entry.IsDue)
        {
            _due.Writer.TryWrite(key);
        }
        else if (delay is null)
        {
            _entries.Remove(key);
        }
        else
        {
            entry.Timer = time.CreateTimer(_ => Add(key), null, delay.Value, Timeout.InfiniteTimeSpan);
        }
    }

    private sealed class Entry
    {
        public ResourceKey? Store { get; set; }

        public bool IsDue { get; set; }

        public bool IsTaken { get; set; }

        public TimeSpan Backoff { get; set; } = FirstBackoff;

        public ITimer? Timer { get; set; }
    }
}
