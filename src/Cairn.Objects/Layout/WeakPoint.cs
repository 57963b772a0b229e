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
        return Find(MarginsOfLayout.GetTarget(layout), layout.Standard);
    }

    /// <summary>
    /// Finds the smallest such unit for the data that still has the old code while the code is changing.
    /// </summary>
    /// <returns>Null if there is none, or if the code is not changing.</returns>
    public static WeakPoint? FindInOldCode(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return layout.CodeChange is { } change ? Find(layout, change.OldStandard) : null;
    }

    private static WeakPoint? Find(StoreLayout layout, ErasureCode code)
    {
        bool[] all = [.. layout.Drives.Select(_ => true)];
        Margin reads = MarginCount.OfPresent(layout).Compute(all, [new MarginNeed(code.DataShards, code.Total)])!.Value;
        LayoutDrive[] active = [.. layout.Drives.Where(drive => drive.Duty == LayoutDuty.Active)];
        if (reads.Drives == 0 && active.Length > 1)
        {
            return new WeakPoint(FailureUnit.Drive, "");
        }

        if (reads.Nodes == 0 && active.DistinctBy(drive => drive.Node).Count() > 1)
        {
            return new WeakPoint(FailureUnit.Node, FindLargest(layout, code, drive => drive.Node));
        }

        if (reads.Zones == 0 && active.DistinctBy(drive => drive.Zone).Count() > 1)
        {
            return new WeakPoint(FailureUnit.Zone, FindLargest(layout, code, drive => drive.Zone));
        }

        return null;
    }

    private static string FindLargest(StoreLayout layout, ErasureCode code, Func<LayoutDrive, string> unitOf) =>
        layout.Table.ToArray().Chunk(layout.Width)
            .SelectMany(partition => partition.Take(code.Total).CountBy(drive => unitOf(layout.Drives[drive])))
            .MaxBy(unit => unit.Value)
            .Key;
}
