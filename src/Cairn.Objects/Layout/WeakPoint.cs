namespace Cairn.Objects.Layout;

/// <summary>A kind of single failure that a layout does not survive, although it has several units of that kind.</summary>
/// <param name="Unit">Losing one of these loses data.</param>
/// <param name="Name">The node or zone that holds the most shards; empty for drives, and for the drives that have no zone.</param>
public sealed record WeakPoint(FailureUnit Unit, string Name)
{
    /// <summary>Finds the smallest such unit, as the layout will be when its change has ended and every drive is healthy.</summary>
    /// <returns>Null if there is none.</returns>
    public static WeakPoint? Find(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        Margin reads = MarginCount.OfTarget(layout).ComputeFull(layout.Standard.DataShards);
        LayoutDrive[] active = [.. layout.Drives.Where(drive => drive.Duty == LayoutDuty.Active)];
        if (reads.Drives == 0 && active.Length > 1)
        {
            return new WeakPoint(FailureUnit.Drive, "");
        }

        if (reads.Nodes == 0 && active.DistinctBy(drive => drive.Node).Count() > 1)
        {
            return new WeakPoint(FailureUnit.Node, FindLargest(layout, drive => drive.Node));
        }

        if (reads.Zones == 0 && active.DistinctBy(drive => drive.Zone).Count() > 1)
        {
            return new WeakPoint(FailureUnit.Zone, FindLargest(layout, drive => drive.Zone));
        }

        return null;
    }

    private static string FindLargest(StoreLayout layout, Func<LayoutDrive, string> unitOf)
    {
        ushort[] table = layout.Progress.Target.IsEmpty ? layout.TableAhead() : layout.Progress.Target.ToArray();
        return table.Chunk(layout.Width)
            .SelectMany(partition => partition.CountBy(drive => unitOf(layout.Drives[drive])))
            .MaxBy(unit => unit.Value)
            .Key;
    }
}
