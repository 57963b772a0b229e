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
        int closed = 0;
        if (connections.IsCrowded())
        {
            List<ConnectionSlot> busy = connections.ListBusy();
            closed = CloseStalled(busy, maxCount: Math.Max(1, busy.Count / 4), StallTime);
        }

        return closed + Relieve(memory.SmallRequests) + Relieve(memory.LargeRequests) + Relieve(memory.Downloads);
    }

    private static int CloseStalled(IEnumerable<ConnectionSlot> slots, int maxCount, TimeSpan userStallTime)
    {
        IEnumerable<ConnectionSlot> stalled = slots
            .Select(slot => (Slot: slot, Stall: slot.MeasureStall()))
            .Where(measured => measured.Stall >= (measured.Slot.IsAuthenticated ? userStallTime : StallTime))
            .OrderBy(measured => measured.Slot.IsAuthenticated)
            .ThenByDescending(measured => measured.Stall)
            .Select(measured => measured.Slot);
        List<ConnectionSlot> closed = [.. stalled.Take(maxCount)];
        closed.ForEach(slot => slot.Close());
        return closed.Count;
    }

    private int Relieve(MemoryShare share)
    {
        int waiting = share.Waiting;
        if (waiting == 0)
        {
            return 0;
        }

        // A client that copies an object stops reading its download while its upload waits for this node.
        bool sparesAuthenticated = share == memory.Downloads && memory.LargeRequests.Waiting > 0;
        IEnumerable<ConnectionSlot> holders = connections.ListBusy()
            .Where(slot => slot.HeldShare == share && !(sparesAuthenticated && slot.IsAuthenticated));
        return CloseStalled(holders, waiting, share.HasPriorityWaiter ? StallTime : UserStallTime);
    }
}
