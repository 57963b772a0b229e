using Cairn.Objects.Layout;

namespace Cairn.Objects.Safety;

/// <summary>Finds the zones that limit the capacity of a store, because they fill up before the others.</summary>
/// <remarks>
/// Purpose: shards are spread evenly over the zones whatever their sizes, so the space of a larger zone cannot all be
/// used. This class is pure.
/// </remarks>
public static class ZoneCapacity
{
    /// <summary>Zones that fill up within this factor of each other count as equal, since shares are rounded.</summary>
    private const double Tolerance = 1.05;

    /// <summary>
    /// Returns the limiting zones of the present table. There are none if all zones fill up together.
    /// </summary>
    /// <param name="layout">The layout.</param>
    /// <param name="sizeOf">The size of a drive in bytes, or null. If a size is unknown, the weights are used.</param>
    public static IReadOnlyList<string> FindPresentLimits(StoreLayout layout, Func<LayoutDrive, long?> sizeOf)
    {
        ArgumentNullException.ThrowIfNull(layout);
        (LayoutDrive Drive, int Positions)[] holders =
        [
            .. layout.TableAhead().CountBy(number => number).Select(held => (layout.Drives[held.Key], held.Value)),
        ];
        bool hasSizes = holders.All(holder => sizeOf(holder.Drive) > 0);
        Dictionary<string, double> spacePerPosition = holders.GroupBy(holder => holder.Drive.Zone).ToDictionary(
            zone => zone.Key,
            zone => zone.Sum(holder => (double)(hasSizes ? sizeOf(holder.Drive)!.Value : holder.Drive.Weight))
                / zone.Sum(holder => holder.Positions));
        double limit = spacePerPosition.Values.Min() * Tolerance;
        string[] limiting = [.. spacePerPosition.Where(zone => zone.Value <= limit).Select(zone => zone.Key)];
        return limiting.Length == spacePerPosition.Count ? [] : [.. limiting.Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the limiting zones of the table that the layout will have when its change has ended.</summary>
    public static IReadOnlyList<string> FindTargetLimits(StoreLayout layout, Func<LayoutDrive, long?> sizeOf)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return FindPresentLimits(MarginsOfLayout.GetTarget(layout), sizeOf);
    }
}
