namespace Cairn.Objects.Layout;

/// <summary>Computes how many drives, nodes and zones can fail before some partition has too few drives left.</summary>
/// <remarks>
/// Invariants: the result is never too large. A position that is moving needs both of its drives, so it counts against the
/// nodes and zones of both. Drives without a zone count as one zone, because nothing says that they fail separately.
/// </remarks>
internal sealed class MarginCount
{
    /// <summary>Each position has one drive, or two while it moves.</summary>
    private const int MaxMembers = 2 * WidthTable.MaxWidth;

    private readonly int _width;
    private readonly ReadOnlyMemory<ushort> _table;
    private readonly ReadOnlyMemory<ushort> _ahead;
    private readonly int[] _disks;
    private readonly int[] _nodes;
    private readonly int[] _zones;

    private MarginCount(StoreLayout layout, int[]? disks)
    {
        _width = layout.Width;
        _table = layout.Table;
        _ahead = layout.TableAhead();
        _disks = disks ?? [.. Enumerable.Range(0, layout.Drives.Count)];
        _nodes = Number([.. layout.Drives.Select(drive => drive.Node)]);
        _zones = Number([.. layout.Drives.Select(drive => drive.Zone)]);
    }

    /// <summary>Counts the partitions where they are now.</summary>
    /// <param name="layout">The layout.</param>
    /// <param name="disks">The number of each drive's disk. By default, each drive has its own.</param>
    public static MarginCount OfPresent(StoreLayout layout, int[]? disks = null) => new(layout, disks);

    /// <param name="isCounted">By the number of a drive in the layout.</param>
    /// <param name="needs">The counted positions that each partition must keep. It is not empty.</param>
    /// <returns>Null if a partition already has too few.</returns>
    public Margin? Compute(bool[] isCounted, MarginNeed[] needs) =>
        needs.GroupBy(need => need.Among)
            .Select(alike => Compute(isCounted, alike.MaxBy(need => need.Count)))
            .Aggregate(Margin.Min);

    private Margin? Compute(bool[] isCounted, MarginNeed need)
    {
        Span<int> disks = stackalloc int[MaxMembers];
        Span<int> nodes = stackalloc int[MaxMembers];
        Span<int> zones = stackalloc int[MaxMembers];
        Margin? weakest = new(_width, _width, _width);
        for (int first = 0; first < _table.Length; first += _width)
        {
            int spare = -need.Count;
            int diskCount = 0;
            int nodeCount = 0;
            int zoneCount = 0;
            for (int index = first; index < first + need.Among; index++)
            {
                int drive = _table.Span[index];
                int arriving = _ahead.Span[index];
                if (isCounted[drive] && isCounted[arriving])
                {
                    spare++;
                    Append(disks, ref diskCount, _disks[drive], _disks[arriving]);
                    Append(nodes, ref nodeCount, _nodes[drive], _nodes[arriving]);
                    Append(zones, ref zoneCount, _zones[drive], _zones[arriving]);
                }
            }

            if (spare < 0)
            {
                return null;
            }

            Margin margin = new(
                CountSpareUnits(disks[..diskCount], spare),
                CountSpareUnits(nodes[..nodeCount], spare),
                CountSpareUnits(zones[..zoneCount], spare));
            weakest = Margin.Min(weakest, margin);
        }

        return weakest;
    }

    private static void Append(Span<int> units, ref int count, int unit, int arrivingUnit)
    {
        units[count++] = unit;
        if (arrivingUnit != unit)
        {
            units[count++] = arrivingUnit;
        }
    }

    // The worst failure takes the units with the most positions first.
    private static int CountSpareUnits(Span<int> units, int sparePositions)
    {
        Span<int> sizes = stackalloc int[MaxMembers];
        int distinct = 0;
        units.Sort();
        for (int index = 0; index < units.Length; index++)
        {
            if (index == 0 || units[index] != units[index - 1])
            {
                distinct++;
            }

            sizes[distinct - 1]++;
        }

        sizes[..distinct].Sort();
        int failed = 0;
        while (failed < distinct && sizes[distinct - 1 - failed] <= sparePositions)
        {
            sparePositions -= sizes[distinct - 1 - failed];
            failed++;
        }

        return failed;
    }

    private static int[] Number(string[] names) => [.. names.Select(name => Array.IndexOf(names, name))];
}
