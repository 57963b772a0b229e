namespace Cairn.FunctionalTests.Damage;

/// <summary>What happens to a file.</summary>
internal enum DamageKind
{
    /// <summary>One bit flips anywhere.</summary>
    Flip,

    /// <summary>One bit flips in the header, or in the first record.</summary>
    FlipFirst,

    /// <summary>One bit flips in the footer, or in the last record.</summary>
    FlipLast,

    /// <summary>One block of the file system reads as zeros.</summary>
    Zero,

    Truncate,

    /// <summary>The file is truncated to nothing.</summary>
    Empty,

    Delete,

    /// <summary>An earlier state of the file, or its predecessor, takes its place.</summary>
    Older,

    /// <summary>A file of the same kind takes its place: that of another drive, or else of the same drive or of another store.</summary>
    Neighbor,
}
