using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Cairn.Objects.Engine;

namespace Cairn.Objects.Caching;

/// <summary>A node's memory of small records of one kind, such as bucket settings or documents.</summary>
/// <remarks>
/// Purpose: requests find these records without asking the drives, and a change counts on all nodes as soon as it is answered.
/// Steps of a change: (1) write it; (2) have all nodes forget the record; (3) where one does not confirm, wait until whatever it
/// remembers has expired; (4) answer.
/// Invariants: an entry comes from a read that began after the last change had been forgotten here. So a reader that
/// was overtaken by a change cannot bring the old record, or a deleted one, back. With other nodes, no entry is given out
/// longer than the lease after its read began: that is how long a node that was cut off may go on with an old record.
/// A record in use is read again after half of its lease, by one request and beside it: none has to wait for that.
/// Not promised: while a change is under way, one node may show the new record and another one still the old.
/// Concurrency: any thread; look-ups take no lock.
/// </remarks>
/// <param name="environment">Measures the lease, and reads again beside requests.</param>
/// <param name="peers">The other nodes; null: this node makes all changes itself.</param>
/// <param name="prefix">Stands before the names of these records where other nodes are told of them.</param>
/// <param name="sizeOf">About how many bytes a record takes.</param>
internal sealed class SharedCache<TValue>(
    StoreEnvironment environment, ICachePeers? peers, string prefix, Func<TValue, int> sizeOf)
    where TValue : class
{
    /// <summary>A read of every record in use so often costs nothing; a change waits so long for a node that is away.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(2);

    /// <summary>A cache that would grow beyond it starts empty again. Some ten thousand users and policies fit.</summary>
    private readonly long _maxBytes = environment.Memory.ScaleCache(64L << 20);

    private readonly TimeProvider _time = environment.Time;
    private readonly ConcurrentDictionary<string, Entry> _records = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private long _changes;
    private long _bytes;

    /// <summary>Told of each record that has changed, or may have; must return at once.</summary>
    public Action<string>? Changed { get; set; }

    /// <param name="name">Of the record.</param>
    /// <param name="value">The record.</param>
    /// <param name="isAging">The caller, and nobody else, is to have the record read again: see <see cref="Renew"/>.</param>
    public bool TryGet(string name, [MaybeNullWhen(false)] out TValue value, out bool isAging)
    {
        isAging = false;
        if (!_records.TryGetValue(name, out Entry? entry))
        {
            value = null;
            return false;
        }

        value = entry.Value;
        if (peers is null)
        {
            return true;
        }

        TimeSpan age = _time.GetElapsedTime(entry.Read);
        isAging = age >= Lease / 2 && age < Lease && entry.TryClaimRenewal();
        return age < Lease;
    }

    /// <summary>What was read last, though it may have changed since: to go on with the same object where it has not.</summary>
    public TValue? FindLast(string name) => _records.TryGetValue(name, out Entry? entry) ? entry.Value : null;

    /// <summary>Has a record read again, which offers it.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "The next caller after the record expires reads it again and gets the failure.")]
    public void Renew(Func<Task> read) => environment.Work.Start(async () =>
    {
        try
        {
            await read();
        }
        catch (Exception)
        {
            return;
        }
    });

    /// <summary>Take this before the read whose result is offered.</summary>
    public (long Changes, long Read) GetMark() => (Interlocked.Read(ref _changes), _time.GetTimestamp());

    /// <summary>Keeps what was read, unless any record has changed since the mark.</summary>
    public void Offer(string name, TValue value, (long Changes, long Read) mark)
    {
        lock (_gate)
        {
            if (_changes != mark.Changes)
            {
                return;
            }

            // Replaced in place: nobody who looks meanwhile has to read the record himself.
            int former = _records.TryGetValue(name, out Entry? known) ? known.Size : 0;
            int size = sizeOf(value);
            if (_bytes - former + size > _maxBytes)
            {
                _records.Clear();
                (_bytes, former) = (0, 0);
            }

            _records[name] = new Entry(value, mark.Read, size);
            _bytes += size - former;
        }
    }

    /// <summary>A record has changed, or may have.</summary>
    public void Forget(string name)
    {
        lock (_gate)
        {
            _changes++;
            Remove(name);
        }

        Changed?.Invoke(name);
    }

    /// <summary>Steps (2) and (3): call this for each record that was written, or may have been, before anything is answered.</summary>
    public async ValueTask AnnounceAsync(string name)
    {
        Forget(name);
        if (peers is not null && !await peers.TryForgetAsync(prefix + name, CancellationToken.None))
        {
            await Task.Delay(Lease, _time);
        }
    }

    private void Remove(string name)
    {
        if (_records.TryRemove(name, out Entry? entry))
        {
            _bytes -= entry.Size;
        }
    }

    private sealed class Entry(TValue value, long read, int size)
    {
        private int _renewals;

        public TValue Value => value;

        public long Read => read;

        public int Size => size;

        public bool TryClaimRenewal() => Volatile.Read(ref _renewals) == 0 && Interlocked.Exchange(ref _renewals, 1) == 0;
    }
}
