namespace Cairn.Objects.Records;

/// <summary>Why a write is in the conflict log. On disk: never renumber.</summary>
public enum ConflictReason : byte
{
    /// <summary>It is not there.</summary>
    None = 0,

    /// <summary>Another site wrote the key without knowing of it, and that write is shown.</summary>
    Concurrent = 1,

    /// <summary>Another site removed the version while it was locked here.</summary>
    Locked = 2,

    /// <summary>It came back with a backup of this site, and the other sites do not have it.</summary>
    Restored = 3,

    /// <summary>The site that was writing it is gone for good, and the others could not finish it. Its client was not answered.</summary>
    Unfinished = 4,
}
