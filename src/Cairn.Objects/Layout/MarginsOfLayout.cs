namespace Cairn.Objects.Layout;

/// <summary>The failures that objects of the class STANDARD survive under a layout.</summary>
/// <remarks>The margin of an operation that fails already is zero.</remarks>
/// <param name="Reads">What can fail before a read fails.</param>
/// <param name="Writes">What can fail before a write fails.</param>
/// <param name="Zones">The effect of the loss of each zone. It is empty if no drive has a zone.</param>
public sealed record MarginsOfLayout(Margin Reads, Margin Writes, IReadOnlyList<MarginOfZone> Zones)
{
    /// <summary>Computes the margins of the partitions where they are now, under every code that is in use.</summary>
    /// <param name="layout">The layout.</param>
    /// <param name="drives">By default, the drives are ideal. Free space is not considered.</param>
    public static MarginsOfLayout ComputePresent(StoreLayout layout, DriveConditions? drives = null)
    {
        ArgumentNullException.ThrowIfNull(layout);
        drives ??= DriveConditions.Ideal;
        MarginCount count = MarginCount.OfPresent(layout, drives.NumberDisks(layout));
        MarginNeed[] reads = MarginNeeds.ToRead(layout, StorageClasses.Standard);
        MarginNeed[] writes = [.. reads, .. MarginNeeds.ToWrite(layout, StorageClasses.Standard)];
        bool[] works = [.. layout.Drives.Select(drive => !drives.Unavailable.Contains(drive.Id))];
        return new MarginsOfLayout(
            count.Compute(works, reads) ?? default,
            count.Compute(works, writes) ?? default,
            [.. MarginOfZone.FindZones(layout).Select(Lose)]);

        MarginOfZone Lose(string zone)
        {
            bool[] remaining = [.. layout.Drives.Select((drive, number) => works[number] && drive.Zone != zone)];
            return new MarginOfZone(
                zone, count.Compute(remaining, reads) is not null, count.Compute(remaining, writes) is not null);
        }
    }

    /// <summary>
    /// Computes the margins that the layout will have when its moves and its change of code have ended.
    /// </summary>
    public static MarginsOfLayout ComputeTarget(StoreLayout layout, DriveConditions? drives = null)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return ComputePresent(GetTarget(layout), drives);
    }

    /// <summary>Returns the layout as it will be when its change has ended. It serves only for counting.</summary>
    internal static StoreLayout GetTarget(StoreLayout layout)
    {
        ushort[] table = layout.Progress.Target.IsEmpty ? layout.TableAhead() : layout.Progress.Target.ToArray();
        LayoutDrive[] drives =
        [
            .. layout.Drives.Select((drive, number) =>
                drive.Duty == LayoutDuty.Active || table.Contains((ushort)number)
                    ? drive
                    : drive with { Duty = LayoutDuty.Left }),
        ];
        return new StoreLayout(layout.Epoch, drives, layout.Width, layout.StandardParity, layout.ReducedParity, table);
    }
}
