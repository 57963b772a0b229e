using System.Numerics;
using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership;

/// <summary>Tracks the members that have updates to gossip, and how often each update has been sent.</summary>
/// <remarks>
/// Invariants: there is at most one entry per member, so the number of members bounds the queue. Entries hold no
/// content. A message always carries the current state of the member, so an old update cannot overtake a newer one.
/// See: Das, Gupta, Motivala, "SWIM", 2002, 4.1: each update is sent O(log n) times, the least sent first.
/// </remarks>
internal sealed class NewsQueue
{
    private readonly List<(NodeId Member, int Sent)> _entries = [];

    public bool IsEmpty => _entries.Count == 0;

    public bool Contains(NodeId member) => IndexOf(member) >= 0;

    /// <summary>Queues an update about a member, and resets its send count.</summary>
    public void Put(NodeId member)
    {
        Remove(member);
        // Insert at the front, so that the newest of the unsent updates goes first.
        _entries.Insert(0, (member, 0));
    }

    public void Remove(NodeId member)
    {
        int index = IndexOf(member);
        if (index >= 0)
        {
            _entries.RemoveAt(index);
        }
    }

    /// <summary>
    /// Returns the members that have queued updates, starting with the update that was sent least often.
    /// </summary>
    public IReadOnlyList<NodeId> GetOrder() => [.. _entries.OrderBy(entry => entry.Sent).Select(entry => entry.Member)];

    /// <summary>Counts one more transmission of an update, and removes the update when it reaches the limit.</summary>
    public void CountSent(NodeId member, int limit)
    {
        int index = IndexOf(member);
        int sent = _entries[index].Sent + 1;
        if (sent >= limit)
        {
            _entries.RemoveAt(index);
        }
        else
        {
            _entries[index] = (member, sent);
        }
    }

    /// <summary>Computes how often to send each update in a cluster of this size.</summary>
    public static int ComputeLimit(int factor, int members) => factor * (BitOperations.Log2((uint)members) + 1);

    private int IndexOf(NodeId member) => _entries.FindIndex(entry => entry.Member == member);
}
