namespace Cairn.Objects.Engine;

/// <summary>Holds the versions in which a read found damage, until they are repaired.</summary>
/// <remarks>
/// Purpose: a read returns the correct bytes and leaves the repair to a background job. A version that could not be
/// repaired yet stays here, and further reads do not queue it again.
/// Bounds: a version that does not fit is found again by the next read or by the scrub. Versions whose repair has
/// failed have a separate limit, so they do not crowd out the others.
/// Concurrency: any caller.
/// </remarks>
internal sealed class RepairQueue
{
    private const int Limit = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<RepairTicket, int> _failures = [];
    private readonly Queue<RepairTicket> _order = [];

    /// <summary>Called when a ticket becomes available.</summary>
    public Action? Added { get; set; }

    /// <summary>
    /// The number of versions that are not repaired yet: queued, in progress, or waiting for a retry.
    /// </summary>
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

    /// <summary>The number of those versions that are damaged. The others only have an outdated erasure code.</summary>
    public int DamagedCount
    {
        get
        {
            lock (_gate)
            {
                return _failures.Keys.Count(ticket => !ticket.NeedsRecoding);
            }
        }
    }

    /// <summary>A ticket can be taken. Tickets that have failed do not count until Retry queues them again.</summary>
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

    /// <summary>Removes the ticket of a repaired version, so that new damage queues the version again.</summary>
    public void End(RepairTicket ticket)
    {
        lock (_gate)
        {
            _failures.Remove(ticket);
        }
    }

    /// <summary>Records a failed repair. Call Retry later, unless the ticket was dropped.</summary>
    /// <returns>
    /// The number of failures so far, or 0 if the ticket was dropped because too many tickets have failed.
    /// </returns>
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

    /// <summary>Queues a failed ticket for another attempt.</summary>
    public void Retry(RepairTicket ticket)
    {
        lock (_gate)
        {
            _order.Enqueue(ticket);
        }

        Added?.Invoke();
    }
}
