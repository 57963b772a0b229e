namespace Cairn.Objects.Healing;

/// <summary>Why a version cannot be read.</summary>
public enum LossKind
{
    /// <summary>Too few of its shards are left.</summary>
    Lost,

    /// <summary>Its write was interrupted. It may have been acknowledged, but it has too few shards.</summary>
    Undecided,

    /// <summary>Too few drives respond to read it.</summary>
    Unreachable,

    /// <summary>Its record is malformed, or a newer release wrote it.</summary>
    Unparsable,

    /// <summary>Its record may have been lost with part of a drive's index, and no other drive has it.</summary>
    Damaged,

    /// <summary>Its shards contradict each other or its record, and no repair has succeeded.</summary>
    Corrupt,
}
