using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>How near the drives are to this node, for reads that can choose whom to ask.</summary>
/// <remarks>
/// Purpose: what a node asks always of the same few others reaches them together, and wakes them once for several reads.
/// So each node has the others in an order of its own: those of its zone first, and by name from its own name on, so that
/// everybody is the nearest of somebody.
/// </remarks>
internal static class Nearness
{
    /// <summary>Notes the distance of each drive of a store.</summary>
    /// <param name="engine">Of the store.</param>
    /// <param name="own">The drives of this node; null: all.</param>
    public static void Measure(StoreEngine engine, IReadOnlyCollection<DriveId>? own)
    {
        int[] distances = DistancesOf(engine.Layout.Drives, own);
        foreach (DriveHandle drive in engine.Drives)
        {
            drive.Distance = distances[drive.Index];
        }
    }

    /// <returns>By number of the drive: 0 of this node's, and more the farther.</returns>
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
