namespace Cairn.Federation.Formats;

/// <summary>When and where an item was changed. Each site fetches the changes that are later than its own.</summary>
/// <param name="Ticks">Of UTC, and above those of the change before.</param>
/// <param name="Site">Decides between equal times.</param>
internal readonly record struct ItemStamp(long Ticks, ulong Site)
{
    /// <summary>
    /// The ticks of an item that a store had before it became a site. Any later change wins over it. Between two such items, the
    /// sites' ids decide.
    /// </summary>
    public const long BeforeJoining = 1;

    public bool IsAfter(ItemStamp other) => (Ticks, Site).CompareTo((other.Ticks, other.Site)) > 0;
}
