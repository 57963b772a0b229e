namespace Cairn.Objects.Layout;

/// <summary>Chooses the erasure code of a store from its size. This class is pure.</summary>
/// <remarks>
/// Invariants: a code that is chosen for an existing store is never narrower than the present one, and survives every
/// number of drives, nodes and zones that the present one would survive on the same drives.
/// </remarks>
public static class AutomaticCode
{
    /// <summary>Whether the layout allows its code to follow the size of the store.</summary>
    /// <remarks>The first layout does not record who chose its code, but only a person chooses less parity.</remarks>
    /// <param name="layout">The layout.</param>
    /// <param name="paritySetting">The standard parity that this node's settings name, if any.</param>
    public static bool IsAutomatic(StoreLayout layout, int? paritySetting = null)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return paritySetting is null
            && !layout.Progress.IsCodeFixed
            && layout.StandardParity == WidthTable.StandardParityFor(layout.Width);
    }

    /// <summary>Returns the code for the size of the store, or null if the present code is to stay.</summary>
    /// <param name="layout">The layout with the present code.</param>
    /// <param name="drives">The drives that the store is to have. Only the active ones count.</param>
    public static CodeChoice? Find(StoreLayout layout, IReadOnlyList<LayoutDrive> drives)
    {
        ArgumentNullException.ThrowIfNull(layout);
        LayoutDrive[] active = [.. drives.Where(drive => drive.Duty == LayoutDuty.Active)];
        CodeChoice present = CodeChoice.Of(layout);
        int width = CodeWidths.ChooseDefault(active);
        CodeChoice code = present.ChangeTo(width, WidthTable.StandardParityFor(width));
        if (width < present.Width || code == present)
        {
            return null;
        }

        MarginsOfLayout kept = CodeWidths.ComputeMargins(active, present);
        MarginsOfLayout changed = CodeWidths.ComputeMargins(active, code);
        bool isAsSafe = Margin.Min(kept.Reads, changed.Reads) == kept.Reads
            && Margin.Min(kept.Writes, changed.Writes) == kept.Writes;
        return isAsSafe ? code : null;
    }
}
