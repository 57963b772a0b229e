using Cairn.Primitives.Ids;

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
    /// <param name="drives">By default, they are ideal. Unavailable and full drives count as failed.</param>
    public static FailureUnit Compute(StoreLayout layout, DriveConditions? drives = null)
    {
        ArgumentNullException.ThrowIfNull(layout);
        drives ??= DriveConditions.Ideal;
        ushort[] target = MarginsOfLayout.GetTarget(layout).Table.ToArray();
        FailureUnit moving = Compute(layout, [layout.Table.ToArray(), layout.TableAhead(), target], drives);
        if (layout.CodeChange is not { } change)
        {
            return moving;
        }

        LayoutProgress joint = new() { CodeChange = change with { Stage = CodeChangeStage.Joint } };
        FailureUnit recoding = Compute(layout.Next(layout.Drives, target, joint), [target], drives);
        return recoding < moving ? recoding : moving;
    }

    private static FailureUnit Compute(StoreLayout layout, ushort[][] tables, DriveConditions drives)
    {
        MarginNeed[] needs =
        [
            .. MarginNeeds.ToRead(layout, StorageClasses.Standard)
                .Union(MarginNeeds.ToWrite(layout, StorageClasses.Standard))
                .GroupBy(need => need.Among, (_, alike) => alike.MaxBy(need => need.Count)),
        ];
        HashSet<DriveId> failed = [.. drives.Unavailable, .. drives.Full];
        int[] disks = drives.NumberDisks(layout);
        if (!Survives(drive => disks[drive]))
        {
            return FailureUnit.Nothing;
        }

        if (!Survives(drive => layout.Drives[drive].Node))
        {
            return FailureUnit.Drive;
        }

        bool hasZones = layout.Drives.All(drive => drive.Duty == LayoutDuty.Left || drive.Zone.Length > 0);
        return hasZones && Survives(drive => layout.Drives[drive].Zone) ? FailureUnit.Zone : FailureUnit.Node;

        bool Survives<TUnit>(Func<int, TUnit> unitOf)
            where TUnit : notnull =>
            needs.All(need => Enumerable.Range(0, StoreLayout.PartitionCount).All(partition =>
            {
                int[] working = [.. Enumerable.Range(partition * layout.Width, need.Among).Where(Works)];
                int spare = working.Length - need.Count;
                return spare > 0 && working.SelectMany(index => tables.Select(table => unitOf(table[index])).Distinct())
                    .CountBy(unit => unit)
                    .All(unit => unit.Value <= spare);
            }));

        bool Works(int index) => !tables.Any(table => failed.Contains(layout.Drives[table[index]].Id));
    }
}
