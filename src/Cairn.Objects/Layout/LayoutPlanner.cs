using System.Buffers.Binary;
using System.IO.Hashing;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Layout;

/// <summary>Computes which drives hold which partition: balanced by weight, spread over zones and nodes.</summary>
/// <remarks>
/// Purpose: pure and deterministic, so that every node and every run comes to the same table. The table is stored in
/// the layout all the same: a better planner must not move data that is already placed.
/// Invariants: the drives of a partition are distinct; two share a node (zone) only when there are fewer nodes (zones)
/// than drives in a partition; every drive comes at every position about equally often, so that data shards, which
/// reads prefer, spread over all drives.
/// </remarks>
public static class LayoutPlanner
{
    /// <summary>
    /// MinIO's default from eight drives on. It applies if the reduced parity exceeds Cairn's default.
    /// </summary>
    private const int MinioStandardParity = 4;

    /// <summary>Plans the first layout of a store.</summary>
    /// <param name="drives">All drives; their order does not matter.</param>
    /// <param name="standardParity">Parity shards of STANDARD (EC:m); null: by the width table.</param>
    /// <param name="reducedParity">
    /// The parity shards of REDUCED_REDUNDANCY. The default is half of STANDARD's, or enough to survive the loss of a
    /// node if the standard parity needs a code that is wider than usual.
    /// </param>
    /// <param name="isNew">The value of <see cref="StoreLayout.IsNew"/>.</param>
    /// <exception cref="ArgumentException">No or repeated drives, or more parity than the drives allow.</exception>
    public static StoreLayout PlanFirst(
        IReadOnlyList<LayoutDrive> drives, int? standardParity = null, int? reducedParity = null, bool isNew = false)
    {
        ArgumentNullException.ThrowIfNull(drives);
        int width = CodeWidths.ChooseDefault(drives);
        int standard = standardParity ?? WidthTable.StandardParityFor(width);
        if (standardParity is null && reducedParity > standard)
        {
            standard = Math.Max(reducedParity.Value, Math.Min(MinioStandardParity, drives.Count / 2));
        }

        int reduced = reducedParity ?? WidthTable.ReducedParityFor(standard);
        CodeChoice code = new(CodeWidths.Choose(drives, standard, minWidth: 1), standard, reduced);
        if (reducedParity is null && code.Width > width)
        {
            code = CodeWidths.RaiseReducedParity(drives, code, new Margin(Drives: 1, Nodes: 1, Zones: 0));
        }

        return PlanFirst(drives, code, isNew);
    }

    /// <summary>Plans the first layout of a store for the given codes, which must fit the drives.</summary>
    public static StoreLayout PlanFirst(IReadOnlyList<LayoutDrive> drives, CodeChoice code, bool isNew = false)
    {
        LayoutDrive[] sorted = [.. drives.OrderBy(drive => drive.Id.Value)];
        return new StoreLayout(
            epoch: 1, sorted, code.Width, code.StandardParity, code.ReducedParity, Assign(sorted, code.Width))
        {
            IsNew = isNew,
        };
    }

    private static ushort[] Assign(LayoutDrive[] drives, int width)
    {
        ushort[] table = new ushort[StoreLayout.PartitionCount * width];
        long[] load = new long[drives.Length];
        int[,] timesAtPosition = new int[drives.Length, width];
        for (int partition = 0; partition < StoreLayout.PartitionCount; partition++)
        {
            List<int> chosen = Choose(drives, width, load, partition);
            for (int position = 0; position < width; position++)
            {
                int drive = chosen.MinBy(index => (timesAtPosition[index, position], Chance(drives[index].Id, partition)));
                chosen.Remove(drive);
                timesAtPosition[drive, position]++;
                table[(partition * width) + position] = (ushort)drive;
            }
        }

        return table;
    }

    /// <summary>Chooses the drives of one partition, and adds the partition to their loads.</summary>
    internal static List<int> Choose(IReadOnlyList<LayoutDrive> drives, int width, long[] load, int partition)
    {
        List<int> chosen = new(width);
        Dictionary<string, int> inZone = new(StringComparer.Ordinal);
        Dictionary<string, int> onNode = new(StringComparer.Ordinal);
        while (chosen.Count < width)
        {
            int best = Enumerable.Range(0, drives.Count).Except(chosen).MinBy(index => (
                inZone.GetValueOrDefault(drives[index].Zone),
                onNode.GetValueOrDefault(drives[index].Node),
                load[index],
                Chance(drives[index].Id, partition)));
            chosen.Add(best);
            inZone[drives[best].Zone] = inZone.GetValueOrDefault(drives[best].Zone) + 1;
            onNode[drives[best].Node] = onNode.GetValueOrDefault(drives[best].Node) + 1;
            load[best] += LoadUnit / drives[best].Weight;
        }

        return chosen;
    }

    /// <summary>Divisible finely enough that weights up to thousands keep their ratio.</summary>
    private const long LoadUnit = 1L << 40;

    private static ulong Chance(DriveId drive, int partition)
    {
        Span<byte> bytes = stackalloc byte[16 + sizeof(int)];
        drive.Value.TryWriteBytes(bytes);
        BinaryPrimitives.WriteInt32BigEndian(bytes[16..], partition);
        return XxHash64.HashToUInt64(bytes);
    }
}
