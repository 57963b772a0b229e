using System.Net;
using Cairn.Primitives.Scheduling;

namespace Cairn.Primitives.Resources;

/// <summary>Bounds the connections of all ports of a process together.</summary>
/// <remarks>
/// Purpose: if the newest connection were refused at the limit, silent sockets could lock everybody out. So a new connection replaces
/// the one that is least likely to be missed.
/// Invariant: this class never closes a connection during an authenticated request.
/// Concurrency: any thread. Requests take no lock here; instead, a new connection at the limit searches all slots.
/// See: docs/deploy/sizing.md.
/// </remarks>
/// <param name="getCapacity">Returns the current limit, given the number of open connections. It is called under a lock.</param>
/// <param name="time">Orders the connections by age.</param>
public sealed class ConnectionLimit(Func<int, int> getCapacity, TimeProvider time)
{
    /// <summary>So many connections may exceed the limit, so that health checks and other nodes get in while all others are busy.</summary>
    public const int SpareConnections = 16;

    /// <summary>More than one, so that the number of connections follows a limit that has fallen.</summary>
    private const int MaxReplacedAtOnce = 2;

    private readonly Lock _gate = new();
    private readonly HashSet<ConnectionSlot> _slots = [];
    private readonly RecentEvent _replaced = new(time);
    private readonly RecentEvent _refused = new(time);

    /// <summary>The limit when it was last read. Reading it has a cost, which an idle node should not pay.</summary>
    private int _capacity;

    internal TimeProvider Time => time;

    /// <summary>Admits a connection that was just accepted, and closes others if that is necessary.</summary>
    /// <param name="peer">The client's address.</param>
    /// <param name="close">Closes the socket before it returns.</param>
    /// <param name="readProgress">Null if the connection is never checked for stalls.</param>
    /// <returns>Null if the caller must close the new connection.</returns>
    public ConnectionSlot? TryAdmit(IPAddress? peer, Action close, Func<ConnectionProgress?>? readProgress = null)
    {
        for (int replacedCount = 0; ; replacedCount++)
        {
            ConnectionSlot? replaced;
            lock (_gate)
            {
                _capacity = getCapacity(_slots.Count);
                bool fits = _slots.Count < _capacity || replacedCount == MaxReplacedAtOnce;
                replaced = fits ? null : ChooseReplaced(peer, _capacity);
                if (replaced is null && replacedCount == 0 && _slots.Count >= _capacity + SpareConnections)
                {
                    _refused.Note();
                    return null;
                }

                if (replaced is null)
                {
                    ConnectionSlot slot = new(this, peer, close, readProgress);
                    _slots.Add(slot);
                    return slot;
                }
            }

            _replaced.Note();
            replaced.Close();
        }
    }

    public ResourceShortage? FindShortage()
    {
        bool isRefusing = _refused.IsRecent;
        if (!isRefusing && !_replaced.IsRecent)
        {
            return null;
        }

        lock (_gate)
        {
            string effect = isRefusing ? "refuses new transfers or connections" : "closes idle and unauthenticated connections";
            string message = $"The node is at its limit of {_capacity} connections, and {effect}. Find the client that "
                + "opens so many, or give the node more memory and a higher limit on open files.";
            return new ResourceShortage("connections", message, isRefusing);
        }
    }

    /// <summary>Whether authenticated requests occupy more than seven eighths of the connections.</summary>
    internal bool IsCrowded()
    {
        lock (_gate)
        {
            if (_slots.Count <= _capacity - (_capacity / 8))
            {
                return false;
            }

            _capacity = getCapacity(_slots.Count);
            return _slots.Count(slot => slot is { IsBusy: true, IsAuthenticated: true }) > _capacity - (_capacity / 8);
        }
    }

    internal bool TryBeginTransfer()
    {
        if (!IsCrowded())
        {
            return true;
        }

        _refused.Note();
        return false;
    }

    internal List<ConnectionSlot> ListBusy()
    {
        lock (_gate)
        {
            return [.. _slots.Where(slot => slot.IsBusy)];
        }
    }

    internal void Remove(ConnectionSlot slot)
    {
        lock (_gate)
        {
            _slots.Remove(slot);
        }
    }

    private ConnectionSlot? ChooseReplaced(IPAddress? peer, int capacity)
    {
        Candidates silent = default, silentOfPeer = default, anonymous = default, queued = default, idle = default;
        foreach (ConnectionSlot slot in _slots)
        {
            switch (slot)
            {
                case { IsAuthenticated: true, IsBusy: false }:
                    idle.Add(slot);
                    break;
                case { IsAuthenticated: false, IsBusy: true }:
                    anonymous.Add(slot);
                    if (slot.HeldShare is null)
                    {
                        queued.Add(slot);
                    }

                    break;
                case { IsAuthenticated: false }:
                    silent.Add(slot);
                    if (Equals(slot.Peer, peer))
                    {
                        silentOfPeer.Add(slot);
                    }

                    break;
            }
        }

        // A flood from one address replaces its own connections.
        ConnectionSlot? oldestSilent = silentOfPeer.Count > silent.Count / 2 ? silentOfPeer.Oldest : silent.Oldest;

        // If running transfers went first, a crowd that downloads a public object would let none of them finish.
        ConnectionSlot? oldestAnonymous = queued.Oldest ?? anonymous.Oldest;

        // Every real client is unauthenticated at first. Each kind keeps a quarter of the slots, so that a newcomer has time to sign in.
        if (silent.Count > capacity / 4)
        {
            return oldestSilent;
        }

        if (anonymous.Count > capacity / 4)
        {
            return oldestAnonymous;
        }

        if (idle.Count > 0 || _slots.Count < capacity + SpareConnections)
        {
            return idle.Oldest?.IsStillInUse() == true ? null : idle.Oldest;
        }

        return silent.Count >= anonymous.Count ? oldestSilent : oldestAnonymous;
    }

    private struct Candidates
    {
        public int Count { get; private set; }

        public ConnectionSlot? Oldest { get; private set; }

        public void Add(ConnectionSlot slot)
        {
            Count++;
            if (Oldest is null || slot.ChangedAt < Oldest.ChangedAt)
            {
                Oldest = slot;
            }
        }
    }
}
