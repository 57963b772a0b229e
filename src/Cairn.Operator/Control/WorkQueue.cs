using System.Threading.Channels;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Control;

/// <summary>Schedules the passes over the resources of one kind.</summary>
/// <remarks>
/// Invariants: a resource is queued at most once, which bounds the queue, and at most one worker has it. A resource that is added
/// while a worker has it gets another pass afterwards.
/// </remarks>
internal sealed class WorkQueue(TimeProvider time)
{
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<ResourceKey, Entry> _entries = [];
    private readonly Channel<ResourceKey> _due = Channel.CreateUnbounded<ResourceKey>();

    public void Add(ResourceKey key)
    {
        lock (_gate)
        {
            Entry entry = _entries[key] = _entries.GetValueOrDefault(key) ?? new Entry();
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
        ResourceKey key = await _due.Reader.ReadAsync(cancellationToken);
        lock (_gate)
        {
            _entries[key].IsDue = false;
            _entries[key].IsTaken = true;
        }

        return key;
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

    private void Release(ResourceKey key, TimeSpan? delay)
    {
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
        public bool IsDue { get; set; }

        public bool IsTaken { get; set; }

        public TimeSpan Backoff { get; set; } = FirstBackoff;

        public ITimer? Timer { get; set; }
    }
}
