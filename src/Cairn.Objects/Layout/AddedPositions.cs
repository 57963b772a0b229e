namespace Cairn.Objects.Layout;

/// <summary>Adds the positions of a wider erasure code to a partition table. This class is pure.</summary>
/// <remarks>
/// Invariants: a drive that stays in a partition keeps its position, and arranging never changes which drives hold a
/// partition.
/// </remarks>
internal static class AddedPositions
{
    /// <summary>Returns the table with vacant positions behind those of each partition, up to the width.</summary>
    public static ushort[] Widen(ushort[] table, int width)
    {
        int oldWidth = table.Length / StoreLayout.PartitionCount;
        ushort[] widened = new ushort[StoreLayout.PartitionCount * width];
        Array.Fill(widened, ShareBalance.Vacant);
        for (int partition = 0; partition < StoreLayout.PartitionCount; partition++)
        {
            table.AsSpan(partition * oldWidth, oldWidth).CopyTo(widened.AsSpan(partition * width));
        }

        return widened;
    }

    /// <summary>Decides which of the drives that are new to a partition takes which position.</summary>
    /// <remarks>
    /// The old positions alone protect the data until it is re-encoded, so they get the drives that spread them best.
    /// Apart from that, each drive comes at each position about equally often, because reads prefer the first ones.
    /// </remarks>
    /// <param name="present">The widened table before any move.</param>
    /// <param name="target">The drives that are to hold each partition.</param>
    /// <param name="drives">The drives that the tables refer to.</param>
    public static ushort[] Arrange(ushort[] present, ushort[] target, IReadOnlyList<LayoutDrive> drives)
    {
        int width = target.Length / StoreLayout.PartitionCount;
        ushort[] arranged = [.. target];
        int[,] timesAtPosition = new int[drives.Count, width];
        for (int first = 0; first < target.Length; first += width)
        {
            ILookup<bool, int> byKept =
                Enumerable.Range(first, width).ToLookup(index => present[index] == target[index]);
            List<LayoutDrive> oldHolders = [.. byKept[true].Select(index => drives[target[index]])];
            List<ushort> arriving = [.. byKept[false].Select(index => target[index])];
            foreach (int index in byKept[false])
            {
                bool isOld = present[index] != ShareBalance.Vacant;
                int position = index - first;
                ushort chosen = arriving.MinBy(drive => (
                    isOld ? oldHolders.Count(holder => holder.Zone == drives[drive].Zone) : 0,
                    isOld ? oldHolders.Count(holder => holder.Node == drives[drive].Node) : 0,
                    timesAtPosition[drive, position]));
                arriving.Remove(chosen);
                arranged[index] = chosen;
                timesAtPosition[chosen, position]++;
                if (isOld)
                {
                    oldHolders.Add(drives[chosen]);
                }
            }
        }

        return arranged;
    }
}
