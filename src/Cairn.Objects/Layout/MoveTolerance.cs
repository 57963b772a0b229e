namespace Cairn.Objects.Layout;

/// <summary>Says what may fail while partitions move or the erasure code changes.</summary>
/// <remarks>
/// Positions move in any order, and a joint position needs both of its drives. So a failure counts against every
/// position that is on one of the failed drives at any time of the move. The later stages of a code change begin after
/// the moves, and the joint stage needs everything that the others need.
/// </remarks>
public static class MoveTolerance
{
    /// <summary>Returns the largest unit of which any one may fail while reads and writes continue.</summary>
    /// <param name="layout">With the target of the change.</param>
    public static FailureUnit Compute(StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        ushort[] target = MarginsOfLayout.GetTarget(layout).Table.ToArray();
        FailureUnit moving = Compute(layout, [layout.Table.ToArray(), layout.TableAhead(), target]);
        if (layout.CodeChange is not { } change)
        {
            return moving;
        }

        LayoutProgress joint = new() { CodeChange = change with { Stage = CodeChangeStage.Joint } };
        FailureUnit recoding = Compute(layout.Next(layout.Drives, target, joint), [target]);
        return recoding < moving ? recoding : moving;
    }

    private static FailureUnit Compute(StoreLayout layout, ushort[][] tables)
    {
        MarginNeed[] needs =
        [
            .. MarginNeeds.ToRead(layout, StorageClasses.Standard)
                .Union(MarginNeeds.ToWrite(layout, StorageClasses.Standard))
                .GroupBy(need => need.Among, (_, alike) => alike.MaxBy(need => need.Count)),
        ];
        if (needs.Any(need => need.Count == need.Among))
        {
            return FailureUnit.Nothing;
        }

        if (!needs.All(need => Survives(need, drive => drive.Node)))
        {
            return FailureUnit.Drive;
        }

        bool hasZones = layout.Drives.All(drive => drive.Duty == LayoutDuty.Left || drive.Zone.Length > 0);
        return hasZones && needs.All(need => Survives(need, drive => drive.Zone)) ? FailureUnit.Zone : FailureUnit.Node;

        bool Survives(MarginNeed need, Func<LayoutDrive, string> unitOf) =>
            Enumerable.Range(0, StoreLayout.PartitionCount).All(partition =>
                Enumerable.Range(partition * layout.Width, need.Among)
                    .SelectMany(index => tables.Select(table => unitOf(layout.Drives[table[index]])).Distinct())
                    .CountBy(unit => unit)
                    .All(unit => unit.Value <= need.Among - need.Count));
    }
}
