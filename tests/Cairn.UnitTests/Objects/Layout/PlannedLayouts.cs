using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.UnitTests.Objects.Layout;

/// <summary>Drives for tests of planning, and views of the tables that a plan leads to.</summary>
internal static class PlannedLayouts
{
    /// <summary>
    /// Creates nodes that are named by the prefix and a number, and deals them out to the zones in turn.
    /// </summary>
    public static LayoutDrive[] NewDrives(string prefix, int nodes, int drivesPerNode, int zones = 0) =>
    [
        .. Enumerable.Range(0, nodes * drivesPerNode).Select(number => new LayoutDrive(
            new DriveId(new Guid(number + 1, (short)prefix[0], 3, 4, 5, 6, 7, 8, 9, 10, 11)),
            $"{prefix}{number / drivesPerNode}",
            zones == 0 ? "" : $"zone{number / drivesPerNode % zones}")),
    ];

    /// <summary>Returns the drives of each partition after all moves.</summary>
    public static ushort[][] FinalRows(StoreLayout layout) =>
        [.. (layout.Progress.Target.IsEmpty ? layout.Table : layout.Progress.Target).ToArray().Chunk(layout.Width)];

    /// <summary>Takes every step of the change that is in progress.</summary>
    public static StoreLayout Finish(StoreLayout layout)
    {
        while (layout.IsMoving)
        {
            layout = LayoutSteps.Begin(layout, LayoutSteps.NextMoves(layout, int.MaxValue));
            layout = LayoutSteps.RaiseFloor(layout, layout.Epoch);
            layout = LayoutSteps.Finish(layout, layout.Progress.Joints.Keys);
            layout = LayoutSteps.Drop(layout, layout.Progress.Leftovers);
        }

        while (layout.CodeChange is not null)
        {
            layout = LayoutSteps.RaiseFloor(layout, layout.Epoch);
            layout = CodeSteps.Advance(CodeSteps.MarkDone(layout, Enumerable.Range(0, StoreLayout.PartitionCount)));
        }

        return layout;
    }
}
