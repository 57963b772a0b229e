namespace Cairn.Drives.Scrub;

/// <summary>The kind of item that a scrub found damaged.</summary>
public enum ScrubFindingKind
{
    /// <summary>
    /// A register lost its head or a version. The drive has added a line about itself to its journal, and does not vote
    /// on the register until that line is cleared.
    /// </summary>
    Register,

    /// <summary>
    /// A shard, inline or in a file, is corrupt, missing or misplaced. It must be rebuilt from the other drives.
    /// </summary>
    Shard,
}
