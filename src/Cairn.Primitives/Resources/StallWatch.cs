using Cairn.Primitives.Memory;

namespace Cairn.Primitives.Resources;

/// <summary>Disconnects stalled clients whose memory or connections other requests are waiting for.</summary>
/// <remarks>
/// Purpose: a client may pause while the node has enough for everybody. Its buffers hold bytes that it has yet to receive, so closing
/// the connection is the only way to take them back. A timeout would have to be either too short for a pause or too long for the others.
/// Concurrency: one caller at a time.
/// </remarks>
public sealed class StallWatch(ConnectionLimit connections, MemoryBudget memory)
{
    /// <summary>The interval between two calls of <see cref="Sweep"/>.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>Two periods, less an allowance for the timer. Several rounds of stalled clients then fit into one request's wait.</summary>
    internal static readonly TimeSpan StallTime = TimeSpan.FromSeconds(1.8);

    /// <summary>How long a user may pause while only anonymous requests wait. It is below the time for which those wait.</summary>
    private static readonly TimeSpan UserStallTime = TimeSpan.FromSeconds(10);

    /// <returns>The number of clients that were disconnected.</returns>
    public int Sweep()
    {
        bool isCrowded = connections.IsCrowded();
        MemoryShare[] scarce = Array.FindAll([memory.SmallRequests, memory.LargeRequests, memory.Downloads], share => share.Waiting > 0);
        if (!isCrowded && scarce.Length == 0)
        {
            return 0;
        }

        // Requests that wait for memory are measured too, because that wait can explain a later silence.
        Dictionary<ConnectionSlot, TimeSpan> stalls = connections.ListBusy().ToDictionary(slot => slot, slot => slot.MeasureStall());
        int closed = isCrowded ? CloseStalled(stalls, _ => true, maxCount: Math.Max(1, stalls.Count / 4), StallTime) : 0;
        return closed + scarce.Sum(share => Relieve(share, stalls));
    }

    private static int CloseStalled(
        Dictionary<ConnectionSlot, TimeSpan> stalls, Func<ConnectionSlot, bool> mayClose, int maxCount, TimeSpan userStallTime)
    {
        IEnumerable<ConnectionSlot> stalled = stalls.Keys
            .Where(slot => mayClose(slot) && stalls[slot] >= (slot.IsAuthenticated ? userStallTime : StallTime))
            .OrderBy(slot => slot.IsAuthenticated)
            .ThenByDescending(slot => stalls[slot]);
        List<ConnectionSlot> closed = [.. stalled.Take(maxCount)];
        foreach (ConnectionSlot slot in closed)
        {
            stalls.Remove(slot);
            slot.Close();
        }

        return closed.Count;
    }

    private int Relieve(MemoryShare share, Dictionary<ConnectionSlot, TimeSpan> stalls)
    {
        // A client that copies an object stops reading its download while its upload waits for this node.
        bool sparesAuthenticated = share == memory.Downloads && memory.LargeRequests.Waiting > 0;
        bool MayClose(ConnectionSlot slot) => slot.HeldShare == share && !(sparesAuthenticated && slot.IsAuthenticated);
        return CloseStalled(stalls, MayClose, share.Waiting, share.HasPriorityWaiter ? StallTime : UserStallTime);
    }
}
