namespace Cairn.Primitives.Memory;

/// <summary>A part of the memory budget that work reserves before it allocates, first come, first served.</summary>
/// <remarks>
/// Invariants: the leases never add up to more than the capacity. Nobody overtakes a waiter, so a large reservation cannot starve.
/// Concurrency: any thread. A waiter resumes asynchronously on its own context.
/// </remarks>
/// <param name="capacityBytes">The size of the share.</param>
/// <param name="maxWaiting">Further reservations are refused at once, because a waiting request holds memory too.</param>
/// <param name="time">Measures the waits.</param>
public sealed class MemoryShare(long capacityBytes, int maxWaiting, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _waiters = new();
    private MemoryShare? _whole;
    private long _usedBytes;
    private long _refused;

    public long CapacityBytes => capacityBytes;

    public long UsedBytes => Volatile.Read(ref _usedBytes);

    public int Waiting => _waiters.Count;

    /// <summary>How many calls of <see cref="TryReserveAsync"/> got no memory.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>Creates a share for one of several competing users, who must reserve in it first and then in this share.</summary>
    /// <remarks>
    /// A part may hold half as much as this share has free: a third of the share if it is alone, and less the more the others hold. Some
    /// memory therefore remains for a newcomer. See Choudhury and Hahne, "Dynamic Queue Length Thresholds for Shared-Memory Packet
    /// Switches". Unlike there, a part always gets one lease, because only the end of its own leases wakes its waiters.
    /// </remarks>
    public MemoryShare CreateFairPart(int maxPartWaiting) => new(capacityBytes / 3, maxPartWaiting, time) { _whole = this };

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
    public ValueTask<MemoryLease?> TryReserveAsync(long bytes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        LinkedListNode<Waiter> node;
        lock (_gate)
        {
            if (_waiters.Count == 0 && TryTake(bytes) is { } lease)
            {
                return new ValueTask<MemoryLease?>(lease);
            }

            if (_waiters.Count >= maxWaiting)
            {
                Interlocked.Increment(ref _refused);
                return default;
            }

            node = _waiters.AddLast(new Waiter(bytes));
        }

        return WaitAsync(node, timeout, cancellationToken);
    }

    internal void Release(long bytes)
    {
        lock (_gate)
        {
            _usedBytes -= bytes;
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
        Interlocked.Increment(ref _refused);
        return null;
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
        if (_usedBytes + bytes > capacityBytes)
        {
            return null;
        }

        if (_whole is not null && _usedBytes > 0 && _usedBytes + bytes > (_whole.CapacityBytes - _whole.UsedBytes) / 2)
        {
            return null;
        }

        MemoryLease lease = new(this, bytes);
        _usedBytes += bytes;
        return lease;
    }

    private sealed class Waiter(long bytes) : TaskCompletionSource<MemoryLease?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Bytes => bytes;
    }
}
