namespace Cairn.Objects.Layout;

/// <summary>Chooses the number of shards for a set of drives. This class is pure.</summary>
internal static class CodeWidths
{
    /// <summary>Returns the default width: one shard on each node, or on each drive if there are few nodes.</summary>
    public static int ChooseDefault(IReadOnlyList<LayoutDrive> drives)
    {
        int nodes = drives.DistinctBy(drive => drive.Node).Count();
        return WidthTable.WidthFor(nodes >= WidthTable.MinNodesAsDomains ? nodes : drives.Count);
    }

    /// <summary>Returns the width for a parity that an administrator has named.</summary>
    /// <remarks>
    /// The default width is kept if it allows the parity. Otherwise a node holds several shards, and the result is the
    /// widest code among those that survive the most kinds of single failures. If no width allows the parity, the
    /// result is the greatest width, so that the refusal states the greatest parity.
    /// </remarks>
    /// <param name="drives">The active drives.</param>
    /// <param name="parity">The number of parity shards.</param>
    /// <param name="minWidth">The width that the store already has, or 1.</param>
    public static int Choose(IReadOnlyList<LayoutDrive> drives, int parity, int minWidth)
    {
        int usual = Math.Max(minWidth, ChooseDefault(drives));
        int widest = Math.Max(usual, Math.Min(drives.Count, WidthTable.MaxWidth));
        if (parity <= usual / 2)
        {
            return usual;
        }

        if (parity > widest / 2)
        {
            return widest;
        }

        return Enumerable.Range(2 * parity, widest - (2 * parity) + 1).MaxBy(width =>
        {
            (Margin reads, Margin writes, _) = ComputeMargins(drives, new CodeChoice(width, parity, parity));
            return (reads.Nodes > 0, reads.Zones > 0, writes.Nodes > 0, writes.Zones > 0, width);
        });
    }

    /// <summary>
    /// Raises the reduced parity until it survives the loss of a node or zone, as far as the standard parity does.
    /// </summary>
    /// <param name="drives">The active drives.</param>
    /// <param name="code">The codes with the lowest reduced parity that is acceptable.</param>
    /// <param name="wanted">Only the units for which this margin is not zero count.</param>
    public static CodeChoice RaiseReducedParity(IReadOnlyList<LayoutDrive> drives, CodeChoice code, Margin wanted)
    {
        Margin standard = ComputeMargins(drives, code).Reads;
        int nodes = Math.Min(1, Math.Min(wanted.Nodes, standard.Nodes));
        int zones = Math.Min(1, Math.Min(wanted.Zones, standard.Zones));
        while (code.ReducedParity < code.StandardParity)
        {
            Margin reduced = ComputeReducedReads(drives, code);
            if (reduced.Nodes >= nodes && reduced.Zones >= zones)
            {
                break;
            }

            code = code with { ReducedParity = code.ReducedParity + 1 };
        }

        return code;
    }

    /// <summary>Computes what can fail before data of the class REDUCED_REDUNDANCY cannot be read.</summary>
    public static Margin ComputeReducedReads(IReadOnlyList<LayoutDrive> drives, CodeChoice code) =>
        ComputeMargins(drives, code with { StandardParity = code.ReducedParity }).Reads;

    /// <summary>Computes what a code would survive on the drives, without planning a whole table.</summary>
    /// <remarks>Every partition is spread as well as possible, so one partition stands for all of them.</remarks>
    public static MarginsOfLayout ComputeMargins(IReadOnlyList<LayoutDrive> drives, CodeChoice code)
    {
        List<int> row = LayoutPlanner.Choose(drives, code.Width, new long[drives.Count], partition: 0);
        ushort[] table =
            [.. Enumerable.Range(0, StoreLayout.PartitionCount * code.Width)
                .Select(index => (ushort)row[index % code.Width])];
        return MarginsOfLayout.ComputePresent(
            new StoreLayout(epoch: 1, drives, code.Width, code.StandardParity, code.ReducedParity, table));
    }
}
