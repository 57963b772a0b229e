using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Ranks the drives by their distance from this node, for reads that can choose which drives to ask.</summary>
/// <remarks>
/// Purpose: if a node always asks the same few nodes, its calls arrive in batches, and one wakeup serves several reads.
/// Each node therefore orders the other nodes in its own way. Nodes in the same zone come first. Within that, the order
/// is by name, starting after the node's own name, so that every node is the nearest for some other node.
/// </remarks>
internal static class Nearness
{
    /// <summary>Sets the distance of each drive of a store.</summary>
    /// <param name="engine">The store's engine.</param>
    /// <param name="own">The drives of this node, or null if all drives are its own.</param>
    public static void Measure(StoreEngine engine, IReadOnlyCollection<DriveId>? own)
    {
        int[] distances = DistancesOf(engine.Layout.Drives, own);
        foreach (DriveHandle drive in engine.Drives)
        {
            drive.Distance = distances[drive.Index];
        }
    }

    /// <returns>
    /// The distances by drive number: 0 for the drives of this node, and higher for drives that are farther away.
    /// </returns>
    public static int[] DistancesOf(IReadOnlyList<LayoutDrive> drives, IReadOnlyCollection<DriveId>? own)
    {
        if (own is null)
        {
            return new int[drives.Count];
        }

        LayoutDrive? here = drives.FirstOrDefault(drive => own.Contains(drive.Id));
        List<string> others =
        [
            .. drives.Where(drive => drive.Node != here?.Node)
                .OrderBy(drive => drive.Zone != here?.Zone)
                .ThenBy(drive => string.CompareOrdinal(drive.Node, here?.Node) < 0)
                .ThenBy(drive => drive.Node, StringComparer.Ordinal)
                .Select(drive => drive.Node)
                .Distinct(),
        ];
        return [.. drives.Select(drive => own.Contains(drive.Id) ? 0 : Math.Max(1, 1 + others.IndexOf(drive.Node)))];
    }
}
