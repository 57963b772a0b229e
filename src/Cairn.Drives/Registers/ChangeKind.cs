namespace Cairn.Drives.Registers;

/// <summary>What a change did, for followers of the change log. On disk and on the wire: never renumber.</summary>
public enum ChangeKind : byte
{
    /// <summary>Nobody wants to know of it.</summary>
    None = 0,

    /// <summary>A version was written, or got other tags or another list.</summary>
    Put = 1,

    /// <summary>A delete marker was put.</summary>
    DeleteMarker = 2,

    /// <summary>A version was removed.</summary>
    Removal = 3,

    /// <summary>A version that was committed earlier got other tags, a lock or the like. In doubt such a change is a Put.</summary>
    Amendment = 4,
}
