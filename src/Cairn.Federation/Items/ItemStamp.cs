namespace Cairn.Federation.Items;

/// <summary>When and where an item was changed. The later change wins on all sites.</summary>
/// <param name="Ticks">Of UTC, and above those of the change before.</param>
/// <param name="Site">Decides between equal times.</param>
internal readonly record struct ItemStamp(long Ticks, ulong Site)
{
    public bool IsAfter(ItemStamp other) => (Ticks, Site).CompareTo((other.Ticks, other.Site)) > 0;
}
