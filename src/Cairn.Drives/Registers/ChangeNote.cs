using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>
/// A change that a drive has committed and that the change log may lack. Its ballot identifies it uniquely.
/// </summary>
public readonly record struct ChangeNote(RegisterKey Key, VersionId Slot, Ballot Ballot, ChangeKind Kind)
{
    /// <summary>The ID by which clients know a version from another store. It is empty for all other versions.</summary>
    public Guid Origin { get; init; }

    public bool HasOrigin => Origin != Guid.Empty;
}
