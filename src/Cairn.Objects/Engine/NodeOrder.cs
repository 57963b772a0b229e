using System.IO.Hashing;
using System.Text;
using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine;

/// <summary>The order in which nodes take on background work that any of them could do.</summary>
/// <remarks>
/// Rule: the nodes are sorted by name and form a ring. Named work starts at the node that its hash selects, which spreads such work
/// over the nodes. Unnamed work starts at the first node.
/// Invariants: each node computes the order alone, so two nodes may disagree for a while, and the work must tolerate that.
/// Upgrades: older versions start all work at the first node. Give work a name only if every node takes it over after a delay.
/// Otherwise a mixed cluster could leave it to a node that does not consider itself responsible.
/// </remarks>
internal sealed class NodeOrder
{
    // The index of this node among the sorted nodes, or null if it is not one of them.
    private readonly int? _own;

    /// <param name="nodes">The names of the nodes, in any order and with any repetitions.</param>
    /// <param name="own">The name of this node, or null if it takes no part.</param>
    public NodeOrder(IEnumerable<string> nodes, string? own)
    {
        HashSet<string> distinct = new(nodes, StringComparer.Ordinal);
        Count = distinct.Count;
        _own = own is not null && distinct.Contains(own) ? distinct.Count(node => string.CompareOrdinal(node, own) < 0) : null;
    }

    public int Count { get; }

    /// <summary>True if unnamed work starts at this node.</summary>
    public bool IsFirst => _own == 0;

    /// <summary>Orders all nodes that have a drive in the layout, whether or not they are reachable.</summary>
    public static NodeOrder OfAll(StorePlacement placement) => Of(placement, static _ => true);

    /// <summary>Orders the nodes that have a drive online, as far as this node knows.</summary>
    public static NodeOrder OfOnline(StorePlacement placement) =>
        Of(placement, static drive => drive is { State: DriveState.Online, Timing.IsDoubted: false });

    /// <summary>The number of nodes that come before this one, or null if this node takes no part.</summary>
    /// <param name="work">The name of the work, or null for unnamed work.</param>
    public int? ComputeRank(string? work)
    {
        if (_own is not { } own || work is null)
        {
            return _own;
        }

        int start = (int)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(work)) % (ulong)Count);
        return (own - start + Count) % Count;
    }

    private static NodeOrder Of(StorePlacement placement, Func<DriveHandle, bool> isIncluded)
    {
        List<string> nodes = new(placement.Drives.Count);
        string? own = null;
        for (int index = 0; index < placement.Drives.Count; index++)
        {
            LayoutDrive place = placement.Layout.Drives[index];
            DriveHandle drive = placement.Drives[index];
            if (place.Duty == LayoutDuty.Left || !isIncluded(drive))
            {
                continue;
            }

            nodes.Add(place.Node);

            // If one process holds the drives of several nodes, it acts as the first of them.
            if (drive.IsOwn && (own is null || string.CompareOrdinal(place.Node, own) < 0))
            {
                own = place.Node;
            }
        }

        return new NodeOrder(nodes, own);
    }
}
