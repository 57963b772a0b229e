using Cairn.Primitives.Scheduling;

namespace Cairn.Primitives.Memory;

/// <summary>A part of the memory budget that work reserves before it allocates, first come, first served.</summary>
/// <remarks>
/// Invariants: the leases never add up to more than the capacity. Nobody overtakes a waiter, so a large reservation cannot starve.
/// The exception is a waiter of low priority, which all others overtake.
/// Concurrency: any thread. A waiter resumes asynchronously on its own context. Every request reserves memory, so a
/// share that limits only bytes takes no lock while nobody waits.
/// </remarks>
/// <param name="capacityBytes">The size of the share.</param>
/// <param name="maxWaiting">Further reservations are refused at once, because a waiting request holds memory too.</param>
/// <param name="time">Measures the waits.</param>
public sealed class MemoryShare(long capacityBytes, int maxWaiting, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _waiters = new();
    private readonly RecentEvent _outOfBytes = new(time);
    private readonly RecentEvent _outOfLeases = new(time);
    private MemoryShare? _whole;
    private int _leases;
    private long _usedBytes;
    private long _refused;

    public long CapacityBytes => capacityBytes;

    /// <summary>Limits the number of leases as well, for work that holds open files together with its memory.</summary>
    public int MaxLeases { get; init; } = int.MaxValue;

    /// <summary>All leases are taken, although memory may be free.</summary>
    public bool IsOutOfLeases => Volatile.Read(ref _leases) >= MaxLeases;

    /// <summary>A reservation was recently refused for lack of memory.</summary>
    public bool WasOutOfBytes => _outOfBytes.IsRecent;

    /// <summary>A reservation was recently refused because all leases were taken.</summary>
    public bool WasOutOfLeases => _outOfLeases.IsRecent;

    public long UsedBytes => Volatile.Read(ref _usedBytes);

    public int Waiting => _waiters.Count;

    /// <summary>A reservation that is not of low priority is waiting.</summary>
    public bool HasPriorityWaiter => _waiters.First is { Value.IsLowPriority: false };

    /// <summary>How many reservations that were willing to wait got no memory.</summary>
    public long Refused => Volatile.Read(ref _refused);

    private bool CountsLeases => MaxLeases != int.MaxValue;

    /// <summary>Creates a share for one of several competing users, who must reserve in it first and then in this share.</summary>
    /// <remarks>
    /// A part may hold half as much as this share has free: a third of the share if it is alone, and less the more the others hold. Some
    /// memory therefore remains for a newcomer. See Choudhury and Hahne, "Dynamic Queue Length Thresholds for Shared-Memory Packet
    /// Switches". Unlike there, a part always gets one lease, because only the end of its own leases wakes its waiters.
    /// </remarks>
    public MemoryShare CreateFairPart(int maxPartWaiting) =>
        new(capacityBytes / 3, maxPartWaiting, time) { _whole = this, MaxLeases = Math.Max(1, MaxLeases / 3) };

    /// <summary>Reserves memory if it is free now. A request for more than the capacity gets the whole share.</summary>
    public MemoryLease? TryReserve(long bytes)
    {
        lock (_gate)
        {
            return _waiters.Count == 0 ? TryTake(bytes) : null;
        }
    }

    /// <summary>Reserves memory, and waits for it if necessary. A request for more than the capacity gets the whole share.</summary>
    /// <returns>Null if the timeout passed first, or if too many others are waiting.</returns>
    /// <exception cref="OperationCanceledException">The wait was canceled, and nothing is reserved.</exception>
    public ValueTask<MemoryLease?> TryReserveAsync(long bytes, TimeSpan timeout, CancellationToken cancellationToken) =>
        TryReserveAsync(bytes, timeout, isLowPriority: false, cancellationToken);

    /// <summary>The same with a priority. Waiters of low priority stay behind all others, and may fill only half of the queue.</summary>
    public ValueTask<MemoryLease?> TryReserveAsync(long bytes, TimeSpan timeout, bool isLowPriority, CancellationToken cancellationToken)
    {
        if (!CountsLeases && Waiting == 0 && TryTake(bytes) is { } free)
        {
            return new ValueTask<MemoryLease?>(free);
        }

        LinkedListNode<Waiter> node;
        lock (_gate)
        {
            LinkedListNode<Waiter>? ahead = _waiters.Last;
            while (!isLowPriority && ahead is { Value.IsLowPriority: true })
            {
                ahead = ahead.Previous;
            }

            if (ahead is null && TryTake(bytes) is { } lease)
            {
                return new ValueTask<MemoryLease?>(lease);
            }

            if (_waiters.Count >= (isLowPriority ? maxWaiting / 2 : maxWaiting))
            {
                NoteRefused();
                return default;
            }

            Waiter waiter = new(bytes, isLowPriority);
            node = ahead is null ? _waiters.AddFirst(waiter) : _waiters.AddAfter(ahead, waiter);
            if (!CountsLeases)
            {
                // A lease may have ended without the lock, and too early to see this waiter.
                Interlocked.MemoryBarrier();
                AdmitWaiters();
            }
        }

        return WaitAsync(node, timeout, cancellationToken);
    }

    internal void Release(long bytes)
    {
        Interlocked.Add(ref _usedBytes, -bytes);
        if (!CountsLeases && Waiting == 0)
        {
            return;
        }

        lock (_gate)
        {
            if (CountsLeases)
            {
                _leases--;
            }

            AdmitWaiters();
        }
    }

    private async ValueTask<MemoryLease?> WaitAsync(LinkedListNode<Waiter> node, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using ITimer timer = time.CreateTimer(_ => Abandon(node), null, timeout, Timeout.InfiniteTimeSpan);
        await using CancellationTokenRegistration registration = cancellationToken.Register(() => Abandon(node));
        if (await node.Value.Task is { } lease)
        {
            return lease;
        }

        cancellationToken.ThrowIfCancellationRequested();
        NoteRefused();
        return null;
    }

    private void NoteRefused()
    {
        Interlocked.Increment(ref _refused);
        (IsOutOfLeases ? _outOfLeases : _outOfBytes).Note();
    }

    private void Abandon(LinkedListNode<Waiter> node)
    {
        lock (_gate)
        {
            // A node without a list has its lease already.
            if (node.List is not null)
            {
                _waiters.Remove(node);
                node.Value.SetResult(null);
                AdmitWaiters();
            }
        }
    }

    private void AdmitWaiters()
    {
        while (_waiters.First is { } first && TryTake(first.Value.Bytes) is { } lease)
        {
            _waiters.RemoveFirst();
            first.Value.SetResult(lease);
        }
    }

    private MemoryLease? TryTake(long bytes)
    {
        bytes = Math.Min(bytes, capacityBytes);
        for (long used = UsedBytes; Fits(bytes, used); used = UsedBytes)
        {
            // The allocation comes first, so that its failure leaves nothing reserved.
            MemoryLease lease = new(this, bytes);
            if (Interlocked.CompareExchange(ref _usedBytes, used + bytes, used) == used)
            {
                if (CountsLeases)
                {
                    _leases++;
                }

                return lease;
            }
        }

        return null;
    }

    private bool Fits(long bytes, long usedBytes) => usedBytes + bytes <= capacityBytes
        && !IsOutOfLeases
        && (_whole is null || usedBytes == 0 || usedBytes + bytes <= (_whole.CapacityBytes - _whole.UsedBytes) / 2);

    private sealed class Waiter(long bytes, bool isLowPriority)
        : TaskCompletionSource<MemoryLease?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Bytes => bytes;

        public bool IsLowPriority => isLowPriority;
    }
}
