namespace Cairn.Objects.Engine;

/// <summary>Versions that were found damaged while they were read, until they are repaired.</summary>
/// <remarks>
/// Purpose: a read serves the right bytes and goes on; the repair is somebody else's. One that could not be repaired yet stays
/// here, however often it is read meanwhile. Bounded: what does not fit is found again by the next read, or by the scrub; those
/// that cannot be repaired take nothing from the others.
/// Concurrency: any caller.
/// </remarks>
internal sealed class RepairQueue
{
    private const int Limit = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<RepairTicket, int> _failures = [];
    private readonly Queue<RepairTicket> _order = [];

    /// <summary>Called when there is something to take.</summary>
    public Action? Added { get; set; }

    /// <summary>Not repaired yet: waiting, under way, or to be tried again.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _failures.Count;
            }
        }
    }

    /// <summary>There is something to take: what has failed before waits elsewhere.</summary>
    public bool IsReady
    {
        get
        {
            lock (_gate)
            {
                return _order.Count > 0;
            }
        }
    }

    public void Add(RepairTicket ticket)
    {
        lock (_gate)
        {
            if (_order.Count >= Limit || !_failures.TryAdd(ticket, 0))
            {
                return;
            }

            _order.Enqueue(ticket);
        }

        Added?.Invoke();
    }

    /// <summary>Takes a ticket. Call End or Fail for it afterwards.</summary>
    public bool TryTake(out RepairTicket ticket)
    {
        lock (_gate)
        {
            return _order.TryDequeue(out ticket);
        }
    }

    /// <summary>Repaired: from now on damage is news again.</summary>
    public void End(RepairTicket ticket)
    {
        lock (_gate)
        {
            _failures.Remove(ticket);
        }
    }

    /// <summary>Not repaired; to be followed by Retry unless it is to be forgotten.</summary>
    /// <returns>How often by now; 0: too many have failed to remember this one.</returns>
    public int Fail(RepairTicket ticket)
    {
        lock (_gate)
        {
            if (_failures.Count - _order.Count > Limit)
            {
                _failures.Remove(ticket);
                return 0;
            }

            return ++_failures[ticket];
        }
    }

    /// <summary>It is time for another attempt.</summary>
    public void Retry(RepairTicket ticket)
    {
        lock (_gate)
        {
            _order.Enqueue(ticket);
        }

        Added?.Invoke();
    }
}
