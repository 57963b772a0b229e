using Cairn.Drives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Layout;

/// <summary>The present state of the drives, from which the margins of a planned layout are computed.</summary>
public sealed record DriveConditions
{
    /// <summary>Every drive works and has its own disk.</summary>
    public static DriveConditions Ideal { get; } = new();

    /// <summary>The drives that are not confirmed to count toward the quorums of every node.</summary>
    public IReadOnlyCollection<DriveId> Unavailable { get; init; } = [];

    /// <summary>The drives that refuse new data.</summary>
    public IReadOnlyCollection<DriveId> Full { get; init; } = [];

    /// <summary>The sizes and locations of the drives that have reported them.</summary>
    public StoreSpace Space { get; init; } = new();

    /// <summary>Returns the groups of a layout's drives that share a disk.</summary>
    public IEnumerable<LayoutDrive[]> FindSharedDisks(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return layout.Drives.Zip(NumberDisks(layout)).GroupBy(drive => drive.Second, drive => drive.First)
            .Select(sharing => sharing.ToArray()).Where(sharing => sharing.Length > 1);
    }

    internal int[] NumberDisks(StoreLayout layout) => DriveLocation.NumberByDisk(
        [.. layout.Drives.Select(drive => drive.Duty == LayoutDuty.Left ? null : Space.FindLocation(drive.Id))]);
}
