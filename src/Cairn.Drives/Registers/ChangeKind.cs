namespace Cairn.Drives.Registers;

/// <summary>
/// The kind of a change, for followers of the change log. The values are stored and sent, so never renumber them.
/// </summary>
public enum ChangeKind : byte
{
    /// <summary>The change is not recorded in the change log.</summary>
    None = 0,

    /// <summary>A version was written, or its tags or ACL changed.</summary>
    Put = 1,

    /// <summary>A delete marker was written.</summary>
    DeleteMarker = 2,

    /// <summary>A version was removed.</summary>
    Removal = 3,

    /// <summary>
    /// The tags, lock or similar metadata of an already committed version changed. If that is not certain, the change
    /// is reported as a Put.
    /// </summary>
    Amendment = 4,
}
