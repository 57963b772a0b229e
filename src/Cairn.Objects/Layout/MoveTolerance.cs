namespace Cairn.Objects.Layout;

/// <summary>Says what may fail while partitions move.</summary>
/// <remarks>
/// Positions move in any order, and a joint position needs both of its drives. So a failure counts against every position that is on
/// one of the failed drives at any time of the move.
/// </remarks>
public static class MoveTolerance
{
    /// <summary>The largest unit of which any one may fail while every partition keeps its write quorum.</summary>
    /// <param name="layout">With the target of the change.</param>
    public static FailureUnit Compute(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        ushort[][] tables = layout.Progress.Target.IsEmpty
            ? [layout.Table.ToArray(), layout.TableAhead()]
            : [layout.Table.ToArray(), layout.TableAhead(), layout.Progress.Target.ToArray()];
        bool hasZones = layout.Drives.All(drive => drive.Duty == LayoutDuty.Left || drive.Zone.Length > 0);
        return layout.Width == layout.WriteQuorum ? FailureUnit.Nothing
            : !Survives(drive => drive.Node) ? FailureUnit.Drive
            : hasZones && Survives(drive => drive.Zone) ? FailureUnit.Zone
            : FailureUnit.Node;

        bool Survives(Func<LayoutDrive, string> unitOf) => Enumerable.Range(0, StoreLayout.PartitionCount).All(partition =>
            Enumerable.Range(partition * layout.Width, layout.Width)
                .SelectMany(index => tables.Select(table => unitOf(layout.Drives[table[index]])).Distinct())
                .CountBy(unit => unit)
                .All(unit => unit.Value <= layout.Width - layout.WriteQuorum));
    }
}
